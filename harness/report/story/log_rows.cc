// The rows of a story for what the nodes of an external store logged, for their exits, and for the changes of its
// leader.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "checkers/cluster/signatures.h"
#include "checkers/explain.h"
#include "harness/report/story/draft.h"
#include "harness/report/terminal.h"

namespace harness {
namespace {

using checkers::Nanos;
using checkers::Operation;
using Novelty = LogLine::Novelty;
using QuotedLines = std::map<const LogLine*, Moment::Weight>;

// Between one beginning or end of a fault and the next, a node gets a few lines of different kinds, the new kinds
// first. A routine line counts only while the node starts.
QuotedLines lines_after_faults(const Draft& draft, Nanos end) {
  constexpr size_t kMaxLines = 4;
  constexpr std::chrono::seconds kTimeOfStart{1};
  std::set<Nanos> limits;
  for (const FaultBand& band : draft.story.bands) {
    for (const checkers::Event* event : {band.from, band.restarted ? band.restarted : band.to})
      limits.insert(event == nullptr ? end : event->time);
  }
  QuotedLines quoted;
  std::map<std::pair<std::string, Nanos>, std::set<std::string>> kinds;
  for (const Novelty novelty : {Novelty::kNew, Novelty::kRare, Novelty::kRoutine}) {
    for (const LogLine& line : draft.background.log_lines) {
      const auto next = limits.upper_bound(line.time);
      if (line.novelty != novelty || line.time > end || next == limits.begin()) continue;
      const bool is_starting = std::ranges::any_of(draft.story.bands, [&](const FaultBand& band) {
        return band.node == line.node && band.restarted != nullptr && band.restarted->time <= line.time &&
               line.time <= band.restarted->time + kTimeOfStart;
      });
      std::set<std::string>& seen = kinds[{line.node, *std::prev(next)}];
      if ((is_starting || novelty != Novelty::kRoutine) && seen.size() < kMaxLines && seen.insert(line.kind).second)
        quoted[&line] = is_starting ? Moment::Weight::kAftermath : Moment::Weight::kCarrier;
    }
  }
  return quoted;
}

std::string acknowledger_of(const Operation& write) {
  const checkers::List& attempts = write.field("attempts").list();
  return attempts.empty() ? write.node() : attempts.back()["node"].string();
}

// Pairs of consecutive writes that different nodes acknowledged. They show a change of leader only if the store
// redirects its clients, and if one node acknowledged all writes until the first fault, which rules out shards.
std::vector<std::pair<const Operation*, const Operation*>> changes_of_leader(const Background& background) {
  std::vector<const Operation*> writes;
  bool redirects = false;
  for (const Operation& each : background.operations.all()) {
    for (const checkers::Value& attempt : each.field("attempts").list()) redirects |= attempt["redirect"].boolean();
    const Access access = access_of(each);  // a custom operation or a transaction may only read
    if (each.ok() && access != Access::kRead && access != Access::kOther && access != Access::kTransaction)
      writes.push_back(&each);
  }
  std::ranges::sort(writes, {}, &Operation::returned);
  std::vector<std::pair<const Operation*, const Operation*>> changes;
  for (const auto [last, next] : writes | std::views::pairwise) {
    if (acknowledger_of(*last) == acknowledger_of(*next)) continue;
    if (!redirects || background.bands.empty() || next->end() < background.bands.front().from->time) return {};
    changes.emplace_back(last, next);
  }
  return changes;
}

// Also quotes the last lines that each of the two nodes logged between the two writes.
void add_change_of_leader(Draft& draft, const Operation& last, const Operation& next, QuotedLines& quoted) {
  constexpr size_t kMaxLines = 3;
  const std::string former = acknowledger_of(last), leader = acknowledger_of(next);
  Moment& row = draft.add(Moment::Weight::kCause, next.end(), Moment::Kind::kState, leader,
                          fmt::format("{} now acts as the leader; {} acknowledged the previous write, at {}", leader,
                                      former, checkers::seconds(last.end())));
  row.event = next.returned;
  row.is_never_folded = draft.shows_schedule;
  std::map<std::string, size_t> room = {{former, kMaxLines}, {leader, kMaxLines}};
  for (const LogLine& line : draft.background.log_lines | std::views::reverse) {
    if (line.time < last.end() || line.time > next.end() || line.novelty == Novelty::kRoutine || room[line.node] == 0)
      continue;
    --room[line.node];
    quoted[&line] = Moment::Weight::kCause;
  }
}

}  // namespace

std::vector<LogLine> lines_since_first_fault(const std::vector<LogExcerpt>& logs, const std::vector<FaultBand>& bands,
                                             const checkers::Operations& operations) {
  constexpr int kMaxWidth = 200;
  const auto served = std::ranges::find_if(operations.all(), &Operation::ok);
  std::vector<LogLine> lines;
  for (const LogExcerpt& log : logs) {
    std::map<std::string, Novelty> kinds;
    for (const auto& [offset, text, time] : log.lines) {
      const std::string kind = time && !bands.empty() ? checkers::stable_words(text) : "";
      if (kind.empty()) continue;
      if (time >= bands.front().from->time) {
        lines.push_back({*time, log.name, clip(text, kMaxWidth), kind, kinds[kind]});
      } else {
        kinds[kind] = served != operations.all().end() && time > served->end() ? Novelty::kRoutine : Novelty::kRare;
      }
    }
  }
  return lines;
}

void add_logs(Draft& draft) {
  if (!draft.background.promises.store.has_target_file() || draft.story.moments.empty()) return;
  const Nanos begin = std::ranges::min(draft.story.moments, {}, &Moment::time).time, end = draft.end_of_rows();
  QuotedLines quoted = lines_after_faults(draft, end);
  for (const auto& [last, next] : changes_of_leader(draft.background)) {
    if (next->end() >= begin && next->end() <= end) add_change_of_leader(draft, *last, *next, quoted);
  }
  for (const checkers::NodeExit& exit : draft.history.exits) {
    if (!exit.expected && exit.time >= begin && exit.time < end)
      draft.add(Moment::Weight::kCause, exit.time, Moment::Kind::kState, "", exit.node + " exits by itself");
  }
  for (const auto& [line, weight] : quoted) {
    if (!std::ranges::contains(draft.background.nodes, line->node)) continue;
    draft
        .add(weight, line->time, Moment::Kind::kState, draft.story.among_clients ? "" : line->node,
             fmt::format("{} logs: {}", line->node, line->text))
        .is_never_folded = draft.shows_schedule && weight == Moment::Weight::kCause;
  }
}

}  // namespace harness
