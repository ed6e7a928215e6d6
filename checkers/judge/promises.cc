#include "checkers/promises.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "checkers/common/effects.h"
#include "checkers/durability/durability.h"
#include "checkers/durability/recovery.h"
#include "checkers/explain.h"
#include "checkers/judge/checker.h"
#include "checkers/judge/coverage.h"
#include "checkers/quiet/quiet_writes.h"
#include "checkers/semantics/kind_rules.h"
#include "checkers/verdict.h"

namespace checkers {
namespace {

using Status = Promise::Status;

bool has_faults(const TestInfo& test) {
  return std::any_of(test.nemesis.begin(), test.nemesis.end(), [](const std::string& name) { return name != "none"; });
}

int nodes_of(const TestInfo& test) { return static_cast<int>(test.nodes.size()); }
int replicas_of(const TestInfo& test) {
  return test.nodes.empty() ? test.replicas : std::min(test.replicas, nodes_of(test));
}

double in_seconds(Nanos time) { return std::chrono::duration<double>(time).count(); }

// The guarantees that follow from Dynamo's settings. Older histories describe other stores by such settings, too.
Guarantees derived_guarantees(const TestInfo& test) {
  using enum Guarantees::Order;
  const StoreModel store(test);
  const bool strict = store.mode == StoreModel::Mode::kStrict, lin = store.mode == StoreModel::Mode::kLin;
  const bool overlap = strict && test.read_quorum + test.write_quorum > replicas_of(test);
  return {
      .order = lin       ? kLinearizable
               : overlap ? kReadAfterWrite
                         : kEventual,
      .survives_kill = store.storage != StoreModel::Storage::kMemory,
      .survives_lost_disks = std::max(1, test.write_quorum) - 1,
      .last_write_wins = test.has("sloppy") && !test.has("contexts") && !lin && !(strict && test.has("ordered-writes")),
      .converges = !(test.has("standard-streams") && rules_of(test).transactions)};
}

Promise convergence_row(const TestInfo& test, const Promises& promises) {
  if (!promises.dumps && test.nodes.size() <= 1) {
    return {"convergence", Status::kNotJudged, "there is only one node, so there are no replicas to compare"};
  }
  if (!promises.dumps) {
    return {"convergence", Status::kPromised,
            "at the end of the run, final reads return the same value from every node that answers"};
  }
  if (test.guarantees) {
    const std::optional<int> copies = test.guarantees->copies;
    return {"convergence", Status::kPromised,
            fmt::format("within {:.3g} s after the workload and any faults have ended, {} hold identical copies of "
                        "every written key, and final reads agree",
                        in_seconds(test.convergence_limit), copies ? count(*copies, "node") : "all nodes")};
  }
  if (!test.experiment.empty()) {
    return {"convergence", Status::kExpected,
            "replicas differ until a write reaches all of them, because non-expanding quorums contact no other node; "
            "versions that nobody wrote are still a violation"};
  }
  if (!promises.mended) {
    return {"convergence", Status::kExpected,
            "anti-entropy is off, so a replica that missed an update stays stale until the key is read; versions that "
            "nobody wrote are still a violation"};
  }
  return {"convergence", Status::kPromised,
          fmt::format("{:.3g} s after the workload and any faults have ended, every written key has {} identical "
                      "replicas, and no other node holds an update that these replicas lack",
                      in_seconds(test.convergence_limit), promises.replicas)};
}

Promise power_cycle_row(const TestInfo& test, const Promises& promises) {
  if (!promises.dumps)
    return {"convergence", Status::kNotJudged,
            "whether data survives a restart of all nodes: the store cannot dump its replicas"};
  if (test.guarantees)
    return {
        "convergence", Status::kNotJudged,
        "whether data survives a restart of all nodes: for this store, that is tested only if a nemesis restarts them"};
  if (promises.store.storage == StoreModel::Storage::kMemory) {
    return {"convergence", Status::kNotJudged,
            "whether data survives a restart of all nodes: memory storage does not persist anything"};
  }
  if (promises.store.storage == StoreModel::Storage::kRedisEverySecond) {
    return {"convergence", Status::kNotJudged,
            "whether data survives a restart of all nodes: with appendfsync everysec, each node's Redis may lose two "
            "seconds of writes"};
  }
  return {"convergence", Status::kPromised,
          std::string("after all nodes") +
              (promises.store.storage == StoreModel::Storage::kRedis ? " and their Redis servers" : "") +
              " are killed at once (kill -9) and restarted, every replica has the same data as before"};
}

Promise quorum_reads_row(const TestInfo& test, const Promises& promises, const std::string& reduced) {
  const int r = test.read_quorum, w = test.write_quorum, n = promises.replicas;
  if (!promises.strict && promises.store.is_external()) {
    return {"quorum-reads", Status::kExpected,
            "stale reads are only reported: the store promises only eventual consistency"};
  }
  if (!promises.strict) {
    return {"quorum-reads", Status::kExpected,
            "with sloppy quorums, a read may be stale only if homes were down, or too few of them had the write"};
  }
  if (promises.store.has_target_file() && promises.guarantees.linearizable())
    return {"quorum-reads", Status::kPromised,
            "a read reflects every write acknowledged before it began, because the store promises to be linearizable" +
                reduced};
  if (promises.by_clock && promises.fresh_but_for_clocks()) {
    return {
        "quorum-reads", Status::kPromised,
        "a read reflects every write acknowledged before it began, unless the store's clocks let an earlier write win" +
            reduced};
  }
  // If conflicts are resolved by timestamps, stale reads are expected. Concurrent SETs leave siblings, and GET returns
  // the sibling with the latest timestamp, which need not be the latest write.
  if (promises.by_clock) {
    return {"quorum-reads", Status::kExpected,
            "stale reads are only reported: conflicting writes of plain values are resolved by timestamp"};
  }
  if (promises.store.is_external() && promises.guarantees.order == Guarantees::Order::kEventual)
    return {"quorum-reads", Status::kExpected,
            "stale reads are only reported: the store is allowed to return old values"};
  if (promises.store.is_external())
    return {"quorum-reads", Status::kPromised, "a read reflects every write acknowledged before it began" + reduced};
  if (r + w <= n) {
    return {"quorum-reads", Status::kExpected,
            fmt::format("stale reads are only reported: R+W = {}+{} does not exceed N = {}", r, w, n)};
  }
  return {"quorum-reads", Status::kPromised,
          fmt::format("with strict quorums, a read reflects every write acknowledged before it began, since R+W = "
                      "{}+{} exceeds N = {}{}",
                      r, w, n, reduced)};
}

Promise availability_row(const TestInfo& test) {
  // Only the built-in store guarantees availability after the faults. For any other store, the harness does not know
  // which nodes should accept a write.
  if (!test.require_availability && !test.guarantees && test.has("sloppy") && test.has("dump")) {
    return {"availability", Status::kPromised,
            "at the end of the run, every node serves reads and writes (to require availability during faults too, use "
            "--require-availability)"};
  }
  if (!test.require_availability) {
    return {"availability", Status::kNotJudged,
            "the share of answered operations is only reported (set a minimum with --require-availability)"};
  }
  return {"availability", Status::kPromised,
          fmt::format("at least {:.4g} % of operations are answered, not counting those sent to a paused node",
                      *test.require_availability * 100)};
}

// Returns the clause that limits a guarantee about individual writes, such as ", until a node is killed: …". Returns an
// empty string if the run's faults cannot destroy data.
std::string limit_of_writes(const TestInfo& test, const Promises& promises) {
  constexpr const char* kUntilAKill = ", until a node is killed, which loses its data";
  const bool kills = promises.kill_loses_disk && expects(test, Effect::kDown);
  if (promises.store.has_target_file() && promises.kill_loses_disk && promises.spare_disks == 0)
    return kills ? kUntilAKill : "";
  if (!kills && !expects(test, Effect::kDiskLost)) return "";
  const int64_t survived = promises.guarantees.spare_disks(nodes_of(test));
  if (promises.store.is_external() && kills && survived == 0) return kUntilAKill;
  if (const std::optional<Nanos> time = promises.guarantees.may_lose)
    return fmt::format(" (a {} may undo the writes of the last {:g} s)",
                       promises.guarantees.may_lose_at_kill ? "crash" : "power cut",
                       std::chrono::duration<double>(*time).count());
  if (promises.store.is_external()) {
    return fmt::format(" (this holds while fewer than {} have {})", count(survived + 1, "node"),
                       kills                                     ? "been killed, since nodes keep nothing on disk"
                       : promises.guarantees.survives_power_loss ? "lost their disks"
                                                                 : "lost power or their data");
  }
  return fmt::format(". A write may be lost if more than W-1 = {} of the nodes that acknowledged it {}", survived,
                     kills ? "are killed afterwards (with memory storage, a killed node loses its data)"
                           : "lose their disks or are removed afterwards");
}

// Returns the clause that limits a guarantee about the whole history, such as linearizability.
std::string limit_of_history(const Promises& promises) {
  const bool one = promises.spare_disks <= 1;
  const char* what = promises.store.is_external() && promises.kill_loses_disk ? (one ? "is killed" : "are killed")
                     : !promises.guarantees.survives_power_loss ? (one ? "loses any writes" : "lose any writes")
                                                                : (one ? "loses its disk" : "lose their disks");
  return fmt::format(", as long as {} {}",
                     promises.spare_disks == 0 ? "no node" : "at most " + count(promises.spare_disks, "node"), what);
}

PromiseLimits limits_of(const TestInfo& test, const Promises& promises) {
  return {
      limit_of_writes(test, promises), limit_of_history(promises),
      promises.store.is_external()
          ? "nodes that missed a write may stay stale"
          : fmt::format("replicas that missed a write stay stale, because {}, and R+W = {}+{} does not exceed N = {}",
                        test.experiment.empty() ? "anti-entropy is off" : "quorums do not expand", test.read_quorum,
                        test.write_quorum, promises.replicas)};
}

// The guarantees of a kind of data for which they depend on no setting, such as unique ids.
std::vector<Promise> promises_of_checkers(const KindRules& rules) {
  std::vector<Promise> promises;
  for (const Checker& checker : table_of_checkers()) {
    // The guarantees of the checker `durability` depend on the settings.
    if (checker.info.name != "durability" && std::ranges::count(rules.checkers, checker.info.name) > 0)
      promises.push_back({std::string(checker.info.name), Status::kPromised, std::string(checker.info.promise)});
  }
  return promises;
}

}  // namespace

StoreModel::StoreModel(const TestInfo& test) : mode(mode_named(test.mode)), states_guarantees(test.guarantees) {
  const bool is_program = test.has("standard-streams") || test.guarantees;
  kind = test.has("black-box") ? Kind::kTargetFile : is_program ? Kind::kProgram : Kind::kDynamo;
  const std::string& rule = test.guarantees ? test.guarantees->merge : test.merge;
  merge = rule == "union" ? Merge::kUnion : rule == "last-write-wins" ? Merge::kLastWriteWins : Merge::kObservedRemove;
  storage = test.storage == "memory"           ? Storage::kMemory
            : test.storage == "redis"          ? Storage::kRedis
            : test.storage == "redis-everysec" ? Storage::kRedisEverySecond
                                               : Storage::kDisk;
  shows_ids = kind == Kind::kDynamo && test.has("dump");
}

Promises::Promises(const TestInfo& test)
    : guarantees(test.guarantees ? *test.guarantees : derived_guarantees(test)),
      store(test),
      replicas(replicas_of(test)),
      merge(test.guarantees ? test.guarantees->merge : test.merge),
      strict(Defaults(test).strict),
      dumps(test.has("dump")),
      contexts(test.has("contexts")),
      by_clock(guarantees.last_write_wins),
      identified(test.has("operation-ids")),
      kill_loses_disk(!guarantees.survives_kill),
      mended(test.guarantees || (test.experiment.empty() && (test.anti_entropy || !has_faults(test)))),
      finals_complete(mended || guarantees.linearizable() || test.read_quorum + test.write_quorum > replicas),
      spare_disks(replicas / 2) {
  if (test.guarantees || (store.has_target_file() && kill_loses_disk)) {
    replicas = 1;  // how the store replicates is unknown
    spare_disks = test.guarantees ? guarantees.spare_disks(nodes_of(test)) : 0;
  }
  const PromiseLimits limits = limits_of(test, *this);
  convergence = convergence_row(test, *this);
  power_cycle = power_cycle_row(test, *this);
  quorum_reads = quorum_reads_row(test, *this, limits.of_writes);
  availability = availability_row(test);
  crashes = {
      "crashes", Status::kPromised,
      std::string("no node exits unexpectedly, or reports a memory error, a failed assertion or a broken invariant") +
          (test.guarantees ? "" : " (a node may exit if its disk is full or failing)")};
  for (const DataKind kind : all_kinds()) {
    if (const auto define = rules_of(kind).define_promises) define(test, limits, *this);
  }
  if (const auto adapt = rules_of(test).adapt_promises) adapt(test, limits, *this);
}

std::vector<Promise> derive_promises(const TestInfo& test) {
  const Promises promises(test);
  const KindRules& rules = rules_of(test);
  const bool replicated = test.workload.empty() || rules.replicated;
  std::vector<Promise> table;
  if (replicated) table = {promises.convergence, promises.power_cycle};
  // What is not judged would tell the user of another store nothing.
  if (promises.store.is_external())
    std::erase_if(table, [](const Promise& row) { return row.status == Status::kNotJudged; });
  std::ranges::move(rules.promises != nullptr ? rules.promises(test, promises, limits_of(test, promises))
                                              : promises_of_checkers(rules),
                    std::back_inserter(table));
  if (replicated) table.push_back(promises.quorum_reads);
  for (Promise& row : durability_promises(test, promises)) table.push_back(std::move(row));
  if (test.has(kQuietRound) && may_undo_writes(test))
    table.push_back({"quiet-writes", Status::kPromised, std::string(kQuietWritesPromise)});
  table.insert(table.end(), {recovery_promise(), promises.availability, promises.crashes});
  if (std::erase_if(table, [&test](const Promise& row) { return is_left_out(test, row.checker); }) > 0) {
    table.push_back({"durability", Status::kNotJudged,
                     "durability and recovery: as in Maelstrom, this workload has no final reads"});
  }
  return table;
}

}  // namespace checkers
