// How a search generates, interprets and shrinks the runs of one kind of store. A command calls search_strategy()
// once, and nothing else in a search asks for the kind. The defaults of the optional functions fit programs that the
// harness cannot look into.
#pragma once

#include <cstdint>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/search/fuzz/known.h"
#include "harness/search/fuzz/play.h"
#include "harness/search/fuzz/swarm.h"
#include "harness/search/shrink/shrink.h"

namespace harness {

struct ChildResult;
struct SeedReport;

class SearchStrategy {
 public:
  explicit SearchStrategy(const System& system) : system_(system) {}
  virtual ~SearchStrategy() = default;
  const System& system() const { return system_; }

  // ---- Before the search

  // Returns the store's usual run with all that `frame` fixes, for the caller to validate, or why the frame does not
  // fit this kind of store. `typed` holds the user's flags that settings_of() has to see.
  virtual std::expected<RunSettings, std::string> sample(const SwarmFrame& frame, TypedFlags typed) const = 0;
  // What the user should know about this machine, or "".
  virtual std::string warning() const { return ""; }
  // The value for SwarmFrame::pace.
  virtual Pace pace(const SwarmFrame& /*frame*/) const { return {}; }
  // What the seeds should reach (coverage.h), as far as that is known before they run.
  virtual std::vector<std::string> goals(const SwarmFrame& /*frame*/) const { return {}; }

  // What no seed tests, although other flags would.
  virtual std::vector<std::string> left_out(const SwarmFrame& /*frame*/) const { return {}; }
  // Whether seeds continue earlier ones (memory.h). That is worth its cost only where a run takes long.
  virtual bool learns() const { return false; }
  // Whether replays name the failures of every seed (causes.h). Otherwise no verdict depends on the faults that they
  // need, and only the shrunk run of each finding is named.
  bool names_each_seed(const KnownFindings& known) const { return learns() || known.names_faults(); }

  // ---- Generating a run: the two steps of draw_swarm()

  // Chooses settings at random. They may contradict each other; it is then called again.
  virtual RunSettings candidate(const SwarmFrame& frame, uint64_t seed, workloads::Random& random) const = 0;
  // The changes that are then tried on a valid candidate, in this order. A new one belongs at the end, where it does
  // not change a seed's other choices.
  virtual std::vector<Variation> variations(const SwarmFrame& /*frame*/) const { return {}; }

  // ---- Interpreting a run

  // Whether this result leaves a guarantee untested.
  virtual bool lacks_evidence(const checkers::Result& result, const RunSettings& settings) const;
  // Adds to `report` what only this kind of store shows.
  virtual void observe(const Played& played, SeedReport& report) const;
  // The failure of the store that may have ended a worker process in the middle of a run, if there is one.
  virtual std::optional<FailureClass> failure_of(const ChildResult& /*worker*/) const { return std::nullopt; }
  // Lines for the user about a failure that repeats.
  virtual std::vector<std::string> remarks(const FailureClass& /*found*/, const SwarmFrame& /*frame*/) const {
    return {};
  }

  // ---- Shrinking a run

  // The limits that the store sets to shrinking. The caller adds the time, and what the checker has cited.
  virtual ShrinkOptions shrink_options(const RunSettings& failing) const;
  // The default time for shrinking simulated runs.
  virtual Millis shrink_time() const { return std::chrono::seconds(30); }
  // Whether the failure of a real run is worth trying in the simulated world first.
  virtual bool simulates_real_failures() const { return true; }

 protected:
  // The parts of sample() that all kinds share.
  std::expected<RunSettings, std::string> fixed_by(const SwarmFrame& frame, const TypedFlags& typed) const;
  static std::unexpected<std::string> mode_has_no_effect(const SwarmFrame& frame);

  const System& system_;
};

// Adds the flags of `frame` from which settings_of() derives quorums and guarantees.
TypedFlags with_cluster_flags(TypedFlags typed, const SwarmFrame& frame);

// `system` must outlive the result.
std::unique_ptr<SearchStrategy> search_strategy(const System& system);

// The kinds, each in a file of that name.
std::unique_ptr<SearchStrategy> built_in_strategy(const System& system);
std::unique_ptr<SearchStrategy> maelstrom_strategy(const System& system);
std::unique_ptr<SearchStrategy> server_strategy(const System& system);

}  // namespace harness
