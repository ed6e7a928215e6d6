#include "checkers/replicas/final_reads.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "checkers/explain.h"
#include "checkers/replicas/convergence_times.h"
#include "checkers/replicas/replicas.h"
#include "checkers/semantics/register_writes.h"

namespace checkers {
namespace {

// True if read `a` or read `b` may show a write whose outcome is unknown. A store may apply that write between the two
// reads, or the first read may spread it by read repair, so the reads may legally differ.
bool may_come_between(const KeyOperations& key, const Operation& a, const Operation& b) {
  return std::any_of(key.operations.begin(), key.operations.end(), [&](const Operation* write) {
    if (write->is(Op::kAdd, Op::kRemove, Op::kDelete)) return write->outcome == Outcome::kInfo;
    const auto shows = [write](const Operation& read) {
      return std::ranges::count(read.values_read(), new_value(*write)) > 0;
    };
    return writes_register(*write) && write->outcome == Outcome::kInfo && (shows(a) || shows(b));
  });
}

// The last write acknowledged before `read` began, or null.
const Operation* last_acknowledged(const KeyOperations& key, const Operation& read) {
  const Operation* last = nullptr;
  for (const Operation* write : key.operations) {
    const bool before = write->ok() && !write->is(Op::kRead) && write->returned < read.invoked;
    if (before && (last == nullptr || write->returned > last->returned)) last = write;
  }
  return last;
}

}  // namespace

Result compare_final_reads(const CheckerInput& input) {
  Result result = result_of("convergence", input.promises.convergence.text);
  Findings differing;
  const bool reads_are_judged = input.promises.linearizable.status == Promise::Status::kPromised ||
                                input.promises.quorum_reads.status == Promise::Status::kPromised;
  int64_t compared = 0, asked_of_several = 0, written = 0, excused = 0, undecided = 0;
  ProgressMeter progress(input.options, "convergence", input.operations.all().size());
  for (const KeyOperations& key : input.operations.by_key()) {
    if (!progress.advance(key.operations.size())) break;
    const Operation* first = nullptr;
    std::set<std::string> asked;
    const auto is_excused = [&](const Operation& read) {
      return input.lost_disks.excuse_difference(*key.operations.front(), read.end());
    };
    for (const Operation* read : key.operations) {
      if (!read->final() || !read->is(Op::kRead)) continue;
      asked.insert(read->node());
      if (!read->ok()) continue;
      if (first == nullptr) {
        first = read;
        continue;
      }
      if (read->node() == first->node()) continue;
      compared += read->answering_node() != first->answering_node() ? 1 : 0;
      const Value &a = first->result(), &b = read->result();
      if (a == b || (a.is_list() && b.is_list() && in_order(a.list()) == in_order(b.list()))) continue;
      if (is_excused(*read)) continue;
      // Maelstrom's workloads demand convergence without reads.
      if ((reads_are_judged || input.promises.store.has_target_file()) && may_come_between(key, *first, *read)) {
        ++undecided;
        continue;
      }
      differing.add([&] {
        Text text = "Both happened at the end of the run, after the last write, yet they returned different values.";
        const Operation* write = last_acknowledged(key, *first);
        if (write != nullptr) text += Text("\nThe last write to be acknowledged was {}.", mention(*write));
        return prove(Anomaly::kFinalReadsDiffer, {first, read}, text, {.also = {write}});
      });
    }
    if (first == nullptr || asked.size() < 2) continue;
    ++asked_of_several;
    if (last_acknowledged(key, *first) != nullptr) ++(is_excused(*first) ? excused : written);
  }
  result.evidence = {{"pairs of final reads compared", compared}, {"keys asked of several nodes", asked_of_several}};
  result.leave_out(Gap::kWipedKeys, excused);
  result.leave_out(Gap::kFinalReadsAroundWrite, undecided);
  // For a valid verdict it is enough that some key was requested from several nodes, even if only one node (such as a
  // leader) answered. The other nodes had the chance to return a different value, and did not.
  const bool promised =
      input.promises.convergence.status == Promise::Status::kPromised && !input.history.test.workload.empty();
  result.conclude({"written keys that were asked of several nodes", written});
  if (!promised || asked_of_several == 0) result.verdict = Verdict::kReported;
  if (const auto heal = input.history.phase_time("heal"))
    result.details.set("time_to_converge_ns", to_value(convergence_times(input, *heal, Nanos::max())));
  result.summary =
      asked_of_several == 0
          ? (input.history.test.nodes.size() == 1 ? "nothing to compare: there is only one node"
                                                  : "nothing to compare: no key was read through several nodes")
      : compared == 0 ? fmt::format("only one node answered for each of {}", count(asked_of_several, "key"))
                      : fmt::format("compared {} of final reads through different nodes; replicas were not dumped",
                                    count(compared, "pair"));
  if (written == 0 && excused > 0) result.summary = "nothing was checked: nodes may have lost the data of every key";
  if (differing.count() == 0) return result;
  result.summary = fmt::format("final reads of the same key through different nodes disagree in {}",
                               count(differing.count(), "case"));
  if (reads_are_judged || !input.starved()) {
    differing.move_into(result);
  } else {
    result.leave_out(Gap::kBehindWhileStarved, differing.count());
    result.doubt();
  }
  return result;
}

}  // namespace checkers
