// What the seeds of a search have tested. A search without failures says nothing about a guarantee for which no seed
// had evidence.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "checkers/verdict.h"
#include "harness/search/fuzz/seed_set.h"

namespace harness {

// What one checker judges in one workload.
struct Guarantee {
  std::string workload;
  std::string checker;
  friend auto operator<=>(const Guarantee&, const Guarantee&) = default;
};

// Counts only the seeds whose settings promise the guarantee.
struct GuaranteeEvidence {
  int64_t tested = 0;   // how many seeds could have refuted it
  SeedSet untested;     // the seeds that could not
  std::string promise;  // its wording in the lowest of these
  std::string why;      // the checker's summary of that seed

  uint64_t example() const { return untested.ranges().begin()->first; }  // `untested` must not be empty
  bool is_mostly_untested() const { return untested.size() > tested; }
  bool is_never_tested() const { return tested == 0 && !untested.empty(); }
  // Adds the untested seeds of `other`, and takes its texts if it has the lowest one.
  void add_untested(const GuaranteeEvidence& other);
};
using SearchEvidence = std::map<Guarantee, GuaranteeEvidence>;

// The results of a run that are about something that it promised, or that every valid run needs, such as faults that
// have an effect. Of an invalid run only the decided ones: a failure often takes the evidence of other checkers.
std::vector<const checkers::Result*> results_that_count(const checkers::TestInfo& test,
                                                        const checkers::Judgement& judgement);

}  // namespace harness
