#include "node/coordinator/request.h"

#include <algorithm>
#include <cassert>

#include "node/base/contains.h"
#include "node/replica/operations.h"

namespace node {

std::string in_form_for(const Asker& asker, std::string reply) {
  if (asker.resp3 && asker.meta) {
    reply = resp::to_resp3_with_meta(std::move(reply), asker.types);
  } else if (asker.resp3) {
    reply = resp::to_resp3(std::move(reply), asker.types);
  }
  if (asker.in_exec) reply.insert(0, "*1\r\n");
  return reply;
}

bool Request::asked_node(NodeIndex node) const { return contains(asked, node); }

bool Request::answered_by(NodeIndex node) const { return std::ranges::count(answers, node, &Answer::node) > 0; }

bool Request::has_copy_for(NodeIndex home) const { return std::ranges::count(copies, home, &Copy::home) > 0; }

bool Request::has_acknowledged(NodeIndex home) const {
  return std::any_of(copies.begin(), copies.end(),
                     [&](const Copy& copy) { return copy.home == home && copy.acknowledged; });
}

std::vector<NodeIndex> Request::unacknowledged_homes() const {
  std::vector<NodeIndex> homes;
  for (const Copy& copy : copies) {
    if (!contains(homes, copy.home) && !has_acknowledged(copy.home)) homes.push_back(copy.home);
  }
  return homes;
}

bool Request::holds_copy(NodeIndex node) const { return std::ranges::count(copies, node, &Copy::holder) > 0; }

template <typename Counts>
size_t Request::holders(Counts for_home) const {
  const auto counts = [&](const Copy& copy) {
    return copy.acknowledged && (quorum.mode == Mode::kSloppy || copy.holder == copy.home) && for_home(copy.home);
  };
  size_t holders = 0;
  for (auto copy = copies.begin(); copy != copies.end(); ++copy) {
    // Count each node once, even if it keeps hints for two replicas: one crash would lose both hints.
    const auto same = [&](const Copy& before) { return before.holder == copy->holder && counts(before); };
    holders += counts(*copy) && std::none_of(copies.begin(), copy, same);
  }
  hooks.recount(copies, counts, holders);
  return holders;
}

size_t Request::acknowledgements() const {
  return holders([](NodeIndex) { return true; });
}

template <typename Counts>
bool Request::has_read_quorum(const Placement& placement, Counts counts) const {
  for (size_t set = 0; set < placement.owners.size(); ++set) {
    const auto count = std::count_if(answers.begin(), answers.end(), [&](const Answer& answer) {
      const bool stands_in = !down.empty() && !placement.is_home(answer.node);
      return counts(answer.node) && (stands_in || contains(placement.owners[set], answer.node));
    });
    if (static_cast<size_t>(count) < placement.needed(set, quorum.r, false)) return false;
  }
  return true;
}

bool Request::enough_answers(const Placement& placement) const {
  return has_read_quorum(placement, [](NodeIndex) { return true; });
}

bool Request::enough_repaired(const Placement& placement) const {
  return has_read_quorum(placement, [this](NodeIndex node) { return !has_copy_for(node) || has_acknowledged(node); });
}

bool Request::enough_acknowledgements(const Placement& placement, size_t needed) const {
  for (size_t set = 0; set < placement.owners.size(); ++set) {
    const size_t count = holders([&](NodeIndex home) { return contains(placement.owners[set], home); });
    if (count < placement.needed(set, needed, true)) return false;
  }
  return true;
}

bool Request::take(NodeIndex node, std::string record) {
  assert(!answered_by(node) && "a node counts only once towards R");
  // Usually all answers are equal, so only the first has to be decoded.
  const bool known = !answers.empty() && answers.front().record == record;
  if (command.kind == Command::Kind::kSismember && agreed && !known) {
    // One member is enough for the reply, but a merge with a different answer needs them all.
    merged = answers.empty() ? decode_for(command, record, Merge::kObservedRemove) : Record::decoded(answers[0].record);
  }
  if (!known && !record.empty() && (merged.empty() || !answers.empty())) {
    Record decoded;
    if (!Record::decode(record, decoded)) return false;
    if (merged.empty()) {
      merged = std::move(decoded);
    } else {
      merged.merge(decoded);
    }
  }
  agreed = agreed && (known || answers.empty());
  answers.push_back({node, std::move(record)});
  return true;
}

}  // namespace node
