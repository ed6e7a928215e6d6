#include "harness/report/story/counts.h"

#include <algorithm>
#include <map>

#include "harness/report/story/trace.h"

namespace harness {
namespace {

using checkers::Operation;

// Returns the changes at which a coordinator applied an increment to the counter. Changes that only replicate known
// totals from node to node are skipped.
std::vector<Count> growths_of(const KeyLife& life) {
  std::vector<Count> counts;
  std::map<node::Actor, node::Tally> latest;
  const auto value_of = [](const node::Tally& tally) { return static_cast<int64_t>(tally.plus - tally.minus); };
  for (const Change& change : life.changes) {
    Count count{&change};
    for (const node::Tally& tally : change.record.tallies) {
      count.sum += value_of(tally);
      node::Tally& known = latest[tally.actor];
      if (tally.n <= known.n) continue;
      count.amount += value_of(tally) - value_of(known);
      known = tally;
    }
    if (count.amount != 0 && change.cause.kind == node::Cause::Kind::kWrite) counts.push_back(count);
  }
  return counts;
}

// Returns the node to which the client sent the increment.
const std::string& entry_of(const Count& count) {
  return count.change->cause.peer.empty() ? count.change->node : count.change->cause.peer;
}

// Returns how many attempts of the increment `write` went to `node` and have an unknown outcome. A paused node may
// apply such an attempt long after the operation has ended.
int64_t open_attempts(const Operation& write, const std::string& node) {
  const checkers::List& attempts = write.field("attempts").list();
  if (attempts.empty()) return !write.ok() && !write.failed() && write.node() == node;
  return std::count_if(attempts.begin(), attempts.end(), [&](const checkers::Value& attempt) {
    return attempt["node"].string() == node && attempt["outcome"].string() == "info";
  });
}

void claim_acknowledged(const Operation& write, std::vector<Count>& counts) {
  const auto later = std::partition_point(counts.begin(), counts.end(),
                                          [&](const Count& count) { return count.change->time <= write.end(); });
  for (auto count = std::reverse_iterator(later); count != counts.rend() && count->change->time >= write.start();
       ++count) {
    if (count->write != nullptr || count->amount != write.argument().integer()) continue;
    if (entry_of(*count) != write.node() || count->change->node != write.field("coordinator").string()) continue;
    count->write = &write;
    return;
  }
}

}  // namespace

std::vector<Count> counts_of(const KeyLife& life, const std::vector<const Operation*>& writes) {
  std::vector<Count> counts = growths_of(life);
  for (const Operation* write : writes) {
    if (write->ok()) claim_acknowledged(*write, counts);
  }
  // Finds the cause of each counter change that has none yet. The cause is the latest attempt at an increment that had
  // the same amount, went to the same node, and has an unknown outcome. If there is no such attempt, the change is
  // attributed to a duplicated request.
  std::map<std::pair<const Operation*, std::string>, int64_t> claimed;
  for (Count& count : counts) {
    if (count.write != nullptr) continue;
    const checkers::Nanos time = count.change->time;
    const std::string& entry = entry_of(count);
    const auto later = std::partition_point(writes.begin(), writes.end(),
                                            [&](const Operation* write) { return write->start() <= time; });
    for (auto each = std::reverse_iterator(later); each != writes.rend(); ++each) {
      const Operation& write = **each;
      if (write.argument().integer() != count.amount) continue;
      const int64_t open = open_attempts(write, entry);
      if (open > 0 && claimed[{&write, entry}]++ < open) {
        count.write = &write;
        break;
      }
      if (count.write == nullptr && time <= write.end() && (open > 0 || write.node() == entry)) count.write = &write;
    }
  }
  return counts;
}

const Operation* increment_missed_by(const Operation& read, const KeyLife& life,
                                     const std::vector<const Operation*>& writes) {
  const std::vector<std::string> asked = read.acks();
  if (asked.empty()) return nullptr;
  std::map<std::pair<std::string, std::string>, const Change*> states;  // by node and the home of its hint
  for (const Change& change : life.changes) {
    if (change.time <= read.end() && std::ranges::count(asked, change.node) > 0)
      states[{change.node, change.home}] = &change;
  }
  const auto missed = std::find_if(writes.rbegin(), writes.rend(), [&](const Operation* write) {
    const Trace trace(*write);
    const auto has_it = [&trace](const auto& state) { return trace.in(state.second->record, state.second->versions); };
    const bool due = write->ok() && write->returned < read.invoked && write->argument().integer() != 0;
    return due && trace.readable() && std::ranges::none_of(states, has_it);
  });
  return missed == writes.rend() ? nullptr : *missed;
}

}  // namespace harness
