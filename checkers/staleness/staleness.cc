// The checker `staleness`, which only measures and never fails a run. It reports how far reads lag behind, in versions
// and in time, and compares that with the prediction of pbs.h. It also counts inversions, in which a read of a new
// value is followed by a read of an older one.
#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "checkers/explain.h"
#include "checkers/linear/from_operations.h"
#include "checkers/staleness/checks.h"
#include "checkers/staleness/delta.h"
#include "checkers/staleness/pbs.h"
#include "checkers/staleness/register_reads.h"

namespace checkers {
namespace {

using Shows = ReadFacts::Shows;

// Returns a table that gives, for several k, the fraction of reads that show one of the last k versions. Also appends
// these figures to `words` as text.
Value versions_table(const std::vector<int64_t>& behind, const TestInfo& test, std::string& words) {
  const bool is_external = StoreModel(test).is_external();
  List table;
  for (const int k : {1, 2, 3, 5, 10}) {
    const auto within = std::count_if(behind.begin(), behind.end(), [k](int64_t versions) { return versions < k; });
    const double share = static_cast<double>(within) / static_cast<double>(behind.size());
    Value row;
    row.set("k", k);
    row.set("within", share);
    words += fmt::format("{}{}: {:.3f}", words.empty() ? "" : ", ", k, share);
    if (!test.nodes.empty() && !test.guarantees) {
      const double expected = within_versions(test.replicas, test.read_quorum, test.write_quorum, k);
      row.set("expected_of_quorums_that_do_not_expand", expected);
      if (!is_external) words += fmt::format(" ({:.3f})", expected);
    }
    table.push_back(std::move(row));
  }
  return Value(std::move(table));
}

// Figures about the keys that are not linearizable.
struct Disorder {
  int64_t keys = 0;
  // Keys on which a read of a new value was followed by a read of an old one, although no read was stale.
  int64_t inversions = 0;
  std::vector<int64_t> deltas;  // per key, its staleness by delta-atomicity (delta.h), in nanoseconds
  int64_t unexplained = 0, undecided = 0;
  bool timed = false;
};

// Returns nullopt if the operations cannot be checked for linearizability.
std::optional<Disorder> disorder_of(const CheckerInput& input, const ObservedReads& reads) {
  const linear::Translation translation = linear::translate(input, {});
  if (!translation.refused.empty()) return {};
  std::vector<std::string> stale_keys;
  for (const ReadFacts& facts : reads.reads) {
    if (facts.shows != Shows::kRegular) stale_keys.push_back(facts.read->key());
  }
  std::sort(stale_keys.begin(), stale_keys.end());
  Disorder disorder;
  std::vector<int32_t> keys;
  for (const linear::Violation& violation : linear::check(translation.history, input.options).violations) {
    const std::string& key = translation.keys[static_cast<size_t>(violation.key)];
    disorder.inversions += !std::binary_search(stale_keys.begin(), stale_keys.end(), key);
    keys.push_back(violation.key);
  }
  disorder.keys = static_cast<int64_t>(keys.size());
  const std::vector<Event>& events = input.history.events;
  disorder.timed = !events.empty() && events.front().time < events.back().time;
  if (!disorder.timed) return disorder;
  for (const Delta& delta : least_deltas(translation, keys, input)) {
    disorder.undecided += !delta.decided;
    disorder.unexplained += delta.decided && !delta.least;
    if (delta.least) disorder.deltas.push_back(delta.least->count());
  }
  return disorder;
}

// Adds each key's staleness (its delta, see delta.h) to `details` as quantiles. Returns text about them for the
// summary.
std::string describe_deltas(Disorder& disorder, Value& details) {
  Value& delta = details.set("delta", Map{});
  delta.set("keys_without_order", disorder.keys);
  delta.set("nanoseconds", quantiles(disorder.deltas));
  delta.set("keys_that_no_delay_explains", disorder.unexplained);
  delta.set("keys_undecided", disorder.undecided);
  if (disorder.keys == 0) return "";
  std::string words;
  if (!disorder.deltas.empty()) {
    words = fmt::format("; {} would be linearizable if reads had begun {} earlier",
                        count(static_cast<int64_t>(disorder.deltas.size()), "key"),
                        duration(Nanos(delta["nanoseconds"]["max"].integer())));
  }
  if (disorder.unexplained > 0) words += fmt::format("; no delay explains {}", count(disorder.unexplained, "key"));
  return words;
}

}  // namespace

Result check_staleness(const CheckerInput& input) {
  Result result = result_of("staleness", "reports how stale reads are; this does not affect the verdict");
  const ObservedReads reads = look_at_reads(input);
  if (!reads.refused.empty()) return result.refuse({Unknown::kOtherData, reads.refused});
  std::vector<int64_t> versions, nanos, nanos_of_stale;
  for (const ReadFacts& facts : reads.reads) {
    // Skip the final reads, which are made at the end of the run: a write that they miss is a lost write, and does not
    // make the read stale. Also skip reads of impossible values, such as values that nobody wrote.
    if (facts.read->final() || (facts.shows != Shows::kRegular && facts.shows != Shows::kStale)) continue;
    versions.push_back(facts.versions_behind);
    nanos.push_back(std::max<int64_t>(0, facts.behind().count()));
    if (facts.shows == Shows::kStale) nanos_of_stale.push_back(nanos.back());
  }
  const auto all = static_cast<int64_t>(versions.size()), stale = static_cast<int64_t>(nanos_of_stale.size());
  std::optional<Disorder> disorder = disorder_of(input, reads);
  result.evidence = {{"reads", all}, {"stale reads", stale}};
  if (disorder) result.evidence.push_back({"keys with inversions and no stale read", disorder->inversions});
  if (all == 0) {
    result.summary = "no read was answered";
    return result;
  }
  result.verdict = Verdict::kReported;
  std::string within;
  result.details.set("within_versions", versions_table(versions, input.history.test, within));
  result.details.set("versions_behind", quantiles(versions));
  result.details.set("nanoseconds_behind", quantiles(nanos));
  result.details.set("nanoseconds_behind_of_stale_reads", quantiles(nanos_of_stale));
  const Value& behind = result.details["nanoseconds_behind_of_stale_reads"];
  result.summary = fmt::format("{} stale of {} ({})", stale, count(all, "read"), percent(stale, all));
  if (stale > 0) {
    result.summary += fmt::format(", behind by {} at the median and {} at most",
                                  duration(Nanos(behind["p50"].integer())), duration(Nanos(behind["max"].integer())));
  }
  result.summary += "; within the last k versions: " + within;
  if (disorder)
    result.summary +=
        fmt::format("; {} with only inversions (a new value, then an old one)", count(disorder->inversions, "key"));
  if (disorder && disorder->timed) result.summary += describe_deltas(*disorder, result.details);
  return result;
}

}  // namespace checkers
