#include "harness/report/story/contradiction.h"

#include <algorithm>
#include <functional>
#include <optional>

#include "harness/report/story/trace.h"

namespace harness {
namespace {

using checkers::Operation;
using Clash = Contradiction::Kind;

// The operations that ended, the latest first.
std::vector<const Operation*> latest_first(std::vector<const Operation*> operations) {
  std::erase_if(operations, [](const Operation* each) { return each->completion == nullptr; });
  std::ranges::sort(operations, std::greater(), [](const Operation* each) { return each->completion->index; });
  return operations;
}

// A register need not show a write if it shows another one that may have come later. Nor need a set reflect a removal
// that names no tags, if the member may have been added again.
bool may_be_replaced(const Operation& write, const Operation& read, const Selection& selection) {
  const bool is_blind_removal = access_of(write) == Access::kRemove && tags_of(write).empty();
  return (value_written(write) || is_blind_removal) &&
         std::ranges::any_of(selection.writes, [&](const Operation* other) {
           return other->returned > write.invoked && other->invoked < read.returned && !other->failed() &&
                  item_of(*other) == item_of(write) && reflects(read, *other) == true;
         });
}

// Where concurrent values are kept as siblings, only a write that was based on something can rightly replace a value.
bool may_be_superseded(const Operation& write, const Operation& read, const Selection& selection) {
  return std::ranges::any_of(selection.writes, [&](const Operation* other) {
    const checkers::Value& parents = other->field("parents");
    return other != &write && !other->failed() && other->returned > write.invoked && other->invoked < read.returned &&
           (!parents.is_list() || std::ranges::count(parents.list(), *value_written(write)) > 0);
  });
}

std::optional<Contradiction> by_writes(const Operation& read, const Subject& subject, const Selection& selection) {
  std::optional<Contradiction> missing;
  for (const Operation* write : latest_first(selection.chosen)) {
    const Trace trace(*write);
    if (is_read(*write) || write == &read || !trace.shows_in(read)) continue;
    const bool shown = trace.in(read), before = write->ok() && write->returned < read.invoked;
    if (write->failed() && shown && subject.is(Family::kFailedWrite))
      return Contradiction{Clash::kFailedSeen, &read, write};
    if (before && trace.removal() && shown && !may_be_replaced(*write, read, selection))
      return Contradiction{Clash::kBack, &read, write};
    if (missing || !before || trace.removal() || shown) continue;
    if (subject.misses_a_write() || !may_be_replaced(*write, read, selection))
      missing = {Clash::kMissing, &read, write};
  }
  return missing;
}

// True if `read` shows a write to the register that began after `write`.
bool shows_a_later_write(const Operation& write, const Operation& read, const Selection& selection) {
  return value_written(write) && std::ranges::any_of(selection.chosen, [&](const Operation* other) {
           return other->invoked > write.invoked && !is_read(*other) && Trace(*other).in(read);
         });
}

std::optional<Contradiction> by_reads(const Operation& read, const std::vector<const Operation*>& reads,
                                      const Selection& selection) {
  for (const Operation* earlier : reads) {
    if (earlier->returned > read.invoked) continue;
    for (const Operation* write : selection.chosen) {
      const Trace trace(*write);
      if (is_read(*write) || trace.removal() || !trace.shows_in(read) || !trace.shows_in(*earlier)) continue;
      if (trace.in(*earlier) && !trace.in(read) && !shows_a_later_write(*write, read, selection))
        return Contradiction{Clash::kWentBack, &read, write, earlier};
    }
  }
  return {};
}

}  // namespace

Contradiction contradiction_of(const Subject& subject, const Selection& selection) {
  if (!subject.found || !subject.cycle().empty()) return {};
  const std::vector<const Operation*> cited = latest_first(selection.cited);
  if (subject.is(Anomaly::kDeletedValue) && !subject.allowed) {
    const auto latest = [&cited](checkers::Op op) {
      const auto found = std::ranges::find(cited, op, &Operation::op);
      return found == cited.end() ? nullptr : *found;
    };
    const Contradiction clash{Clash::kUndeleted, latest(checkers::Op::kRead), latest(checkers::Op::kWrite),
                              latest(checkers::Op::kDelete)};
    if (clash.read != nullptr && clash.write != nullptr && clash.earlier != nullptr) return clash;
  }
  // A gist may begin with the operation that the proof blames. Others may overlap that, or follow it as evidence.
  const checkers::Text& gist = subject.found->proof.gist;
  const auto blamed = std::ranges::find(cited, gist.empty() ? -1 : gist.parts.front().event, &Operation::invoked);
  if (blamed != cited.end() && (subject.is(Anomaly::kNoOrder) || !has_seen_state(**blamed)))
    return {Clash::kOther, *blamed};
  std::vector<const Operation*> earlier = cited;
  std::erase_if(earlier, [](const Operation* each) { return !has_seen_state(*each); });
  const std::vector<const Operation*> reads = blamed != cited.end() ? std::vector{*blamed} : earlier;
  for (const Operation* read : reads) {
    if (selection.wrong.contains(read) || selection.missed_increment != nullptr)
      return {Clash::kSum, read, selection.missed_increment};
  }
  for (const Operation* read : reads) {
    if (const auto found = by_writes(*read, subject, selection)) return *found;
  }
  for (const Operation* read : reads) {
    if (const auto found = by_reads(*read, earlier, selection)) return *found;
  }
  const Operation* read = reads.empty() ? nullptr : reads.front();
  if (!selection.sides.empty()) return {Clash::kDiverged, read, selection.sides.back().write};
  if (cited.size() == 1 && read == nullptr && subject.is(Family::kLoss))
    return access_of(*cited.front()) == Access::kOffer ? Contradiction{Clash::kMissing, nullptr, cited.front()}
                                                       : Contradiction{};
  if (read == nullptr && !subject.of_replicas() && !cited.empty()) read = cited.front();
  return {Clash::kOther, read};
}

void find_turning_point(const Contradiction& clash, Selection& selection, const Subject& subject,
                        const checkers::Promises& promises) {
  if (clash.kind != Clash::kSum || subject.allowed) selection.turn = {};
  const bool failed = clash.kind == Clash::kFailedSeen;
  const bool is_of_a_write =
      failed || clash.kind == Clash::kMissing || clash.kind == Clash::kBack || clash.kind == Clash::kUndeleted;
  if (is_of_a_write && clash.read != nullptr && !subject.allowed && !subject.of_replicas()) {
    const Operation& write = clash.kind == Clash::kUndeleted ? *clash.earlier : *clash.write;
    const auto may_differ = promises.contexts && value_written(write) ? may_be_superseded : may_be_replaced;
    const auto is_right = [&](const Operation& read) -> std::optional<bool> {
      if (read.invoked < write.returned) return std::nullopt;
      if (clash.kind == Clash::kUndeleted) return !Trace(*clash.write).in(read);
      const std::optional<bool> shown = reflects(read, write);
      if (failed) return shown == true ? std::optional(false) : std::nullopt;  // it may have been applied, and unread
      return shown == false && may_differ(write, read, selection) ? std::nullopt : shown;
    };
    // A read that may be stale counts only if its node had been right before.
    const bool fresh = promises.quorum_reads.status == checkers::Promise::Status::kPromised;
    selection.turn = turning_point_before(
        *clash.read, selection.reads, is_right, [&](const Operation& read, const Operation* right) {
          return failed || (fresh && quorums_overlap(read, write, promises.replicas)) ||
                 (right != nullptr && right->node() == read.node());
        });
  }
  for (const Operation* read : {selection.turn.right, selection.turn.wrong}) {
    if (read != nullptr && read != clash.read) selection.rivals.insert(read);
  }
}

}  // namespace harness
