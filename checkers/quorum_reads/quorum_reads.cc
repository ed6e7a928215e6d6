// The checker `quorum-reads`. A stale read is a violation if the quorums of the read and the missed write overlap, or
// if no replica can have been behind. Other stale reads are exempted, and appear in the statistics.
#include "checkers/quorum_reads/quorum_reads.h"
#include "checkers/quorum_reads/checks.h"
#include "checkers/semantics/kind_rules.h"

#include <fmt/format.h>

#include <algorithm>

namespace checkers {

void Missed::add(const Operation& write, bool judged) {
  ++versions;
  if (oldest == nullptr || write.returned < oldest->returned) oldest = &write;
  if (judged && (must_show == nullptr || write.returned < must_show->returned)) must_show = &write;
}

void QuorumTally::note_answered(const Operation& read) {
  // Do not count the final reads, which are made at the end of the run. A write that they miss is a lost write, and
  // does not make the read stale.
  if (read.final()) return;
  ++reads;
  ++second_of(read).reads;
}

QuorumTally::Share& QuorumTally::second_of(const Operation& read) {
  constexpr size_t kMost = 24 * 3600;
  const auto second = static_cast<size_t>(read.start() / std::chrono::seconds(1));
  if (second >= kMost) return later_;
  if (second >= seconds.size()) seconds.resize(second + 1);
  return seconds[second];
}

void QuorumTally::note_stale(const Operation& read, int64_t versions, Nanos behind) {
  if (read.final()) return;
  ++stale;
  ++second_of(read).stale;
  versions_behind.push_back(versions);
  nanos_behind.push_back(std::max<int64_t>(0, behind.count()));
}

void QuorumTally::note_stale(const Operation& read, const Missed& missed) {
  note_stale(read, missed.versions, read.start() - missed.oldest->end());
}

std::string why_read_must_see(const Operation& read, const Operation& write, const QuorumTally& tally) {
  const CheckerInput& input = tally.lag.input();
  const Promises& promises = input.promises;
  if (std::optional<std::string> why = tally.overlap.why_sloppy(read, write)) return std::move(*why);
  if (!quorums_overlap(read, write, promises.replicas)) {
    if (!promises.store.states_guarantees) return "the store has only one node, so no replica can lag";
    return fmt::format("no fault was active, and the target file allows reads to lag by only {} (settle_seconds)",
                       duration(input.history.test.convergence_limit));
  }
  if (promises.store.has_target_file() && promises.guarantees.linearizable())
    return "the store promises to be linearizable";
  if (promises.store.is_external()) return "the store promises that a read reflects every acknowledged write";
  return fmt::format("both used strict quorums and R+W = {}+{} exceeds N = {}", read.r, write.w, promises.replicas);
}

Result check_quorum_reads(const CheckerInput& input) {
  const Promise& promise = input.promises.quorum_reads;
  Result result = result_of("quorum-reads", promise.text);
  QuorumTally tally(input);
  const bool imported = input.history.test.workload.empty();
  const ImportedModel* model = find_model(input.data_type.name);
  if (imported && (model == nullptr || !model->quorum_reads))
    return result.refuse({Unknown::kOtherData, "the data is neither a register nor a counter; " + input.data_type.why});
  const DataKind kind = imported ? *kind_of_model(model->name) : input.data_type.kind;
  if (const auto check = rules_of(kind).check_stale_reads) check(input, tally);
  const bool quorums_known = !imported || input.options.quorums.has_value();
  if (!quorums_known)
    result.promise = "stale reads are only reported, because N, R and W are unknown (pass --quorums N,R,W)";

  result.evidence = {
      {"reads judged", tally.judged}, {"reads answered before the end", tally.reads}, {"stale reads", tally.stale}};
  result.frequencies[Family::kStaleness] = {tally.stale, tally.reads};
  if (tally.excused > 0) result.evidence.push_back({"missed writes excused by lost disks", tally.excused});
  Value versions = quantiles(tally.versions_behind);
  Value nanos = quantiles(tally.nanos_behind);
  result.conclude({"reads that had to reflect a write", tally.judged});
  if (input.promises.store.is_external() && tally.reads == 0 && tally.findings.count() == 0)
    result.leave_out(Gap::kOnlyFinalReads, tally.judged);
  if (tally.judged > 0) {
    result.summary = fmt::format("{} checked", count(tally.judged, "read"));
  } else if (imported && tally.reads == 0) {
    result.summary = "no read was answered";
  } else if (promise.status == Promise::Status::kPromised && quorums_known) {
    result.summary = "nothing to check: no read was required to see an earlier write";
  } else {
    result.verdict = Verdict::kReported;
    result.summary = fmt::format("{} answered", count(tally.reads, "read"));
  }
  if (const int64_t wrong = tally.findings.count(); wrong > 0) {
    result.summary =
        count(wrong, "read") + (tally.unexplained > 0 ? " returned a sum that the acknowledged updates rule out"
                                                      : " missed a write that had to be visible");
    if (wrong < tally.stale) result.summary += " (other reads were stale too, but were allowed to be)";
  } else if (tally.stale > 0) {  // `stale` does not count final reads
    result.summary +=
        fmt::format(", {} of {} stale ({})", tally.stale,
                    tally.judged == 0 || tally.judged == tally.reads ? "them" : std::to_string(tally.reads),
                    percent(tally.stale, tally.reads));
  } else if (tally.judged + tally.reads > 0) {
    if (tally.judged > 0 || result.verdict == Verdict::kReported) result.summary += ", none stale";
  } else if (result.verdict == Verdict::kReported) {
    result.summary = "no read was answered during the workload";
  }
  if (tally.stale > 0 && tally.unexplained == 0) {
    result.summary += fmt::format("; reads lagged by up to {} and by up to {}",
                                  count(versions["max"].integer(), "version"), duration(Nanos(nanos["max"].integer())));
  }
  if (!quorums_known) result.summary += "; not checked, because N, R and W are unknown (pass --quorums N,R,W)";
  tally.findings.move_into(result);
  // The promise's own text says that stale reads are tolerated. Name the limit that these reads exceeded.
  if (tally.findings.count() > 0 && promise.status != Promise::Status::kPromised) {
    result.promise =
        input.promises.store.is_external()
            ? "a read may be stale only while a fault or replication lag can explain it"
            : "a read reflects an acknowledged write if their quorums overlap, or if no replica can have been behind";
  }
  if (!imported) tally.exemptions.move_into(result);
  result.details.set("pairs looked at one by one", tally.looked_at);
  result.details.set("versions_behind", std::move(versions));
  result.details.set("nanoseconds_behind", std::move(nanos));
  List reads, stale;
  for (const QuorumTally::Share& second : tally.seconds) {
    reads.emplace_back(second.reads);
    stale.emplace_back(second.stale);
  }
  result.details.set("seconds", Map{{"reads", std::move(reads)}, {"stale", std::move(stale)}});
  return result;
}

}  // namespace checkers
