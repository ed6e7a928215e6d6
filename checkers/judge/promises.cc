#include "checkers/promises.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "checkers/collections/log.h"
#include "checkers/collections/watch.h"
#include "checkers/common/deletions.h"
#include "checkers/common/effects.h"
#include "checkers/durability/durability.h"
#include "checkers/durability/recovery.h"
#include "checkers/explain.h"
#include "checkers/judge/checker.h"
#include "checkers/judge/coverage.h"
#include "checkers/quiet/quiet_writes.h"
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
  const bool transactions = test.workload == "append" || test.workload == "txn-register";
  return {
      .order = lin       ? kLinearizable
               : overlap ? kReadAfterWrite
                         : kEventual,
      .survives_kill = store.storage != StoreModel::Storage::kMemory,
      .survives_lost_disks = std::max(1, test.write_quorum) - 1,
      .last_write_wins = test.has("sloppy") && !test.has("contexts") && !lin && !(strict && test.has("ordered-writes")),
      .converges = !(test.has("standard-streams") && transactions)};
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
  if ((test.workload == "cart" || test.workload == "set") && promises.store.merges_by_time()) {
    return {"quorum-reads", Status::kExpected,
            "reads may miss acknowledged additions, because last-write-wins discards concurrent writes"};
  }
  if (!promises.strict && promises.store.is_external()) {
    return {"quorum-reads", Status::kExpected,
            "stale reads are only reported: the store promises only eventual consistency"};
  }
  if (!promises.strict) {
    return {"quorum-reads", Status::kExpected,
            "stale reads are only reported: with sloppy quorums, a read quorum and a write quorum may not overlap"};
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

Promise sessions_row(const Promises& promises, const std::string& reduced) {
  const bool linearizable = promises.guarantees.linearizable();
  const std::string four = "read your writes, monotonic reads, monotonic writes, writes follow reads";
  if (linearizable && reduced.empty()) {
    return {
        "sessions", Status::kPromised,
        fmt::format("every session has the four session guarantees ({}), because {}", four,
                    promises.store.is_external() ? "the store promises to be linearizable" : "clients use MODE lin")};
  }
  if (promises.store.is_external()) {
    return {"sessions", Status::kExpected,
            fmt::format("violations of the session guarantees ({}) are only counted: {}", four,
                        linearizable ? "data that a session has seen may be lost with a node's memory or disk"
                                     : "the store does not promise them")};
  }
  return {"sessions", Status::kExpected,
          "violations of the session guarantees (" + four +
              ") are only counted: without a write-back, reads may return a new value and then an old one" +
              (linearizable ? ", and data that a session has seen may be lost with a disk" : "")};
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
  if (promises.store.is_external()) {
    return fmt::format(" (this holds while fewer than {} have {})", count(survived + 1, "node"),
                       kills ? "been killed, since nodes keep nothing on disk" : "lost their disks");
  }
  return fmt::format(". A write may be lost if more than W-1 = {} of the nodes that acknowledged it {}", survived,
                     kills ? "are killed afterwards (with memory storage, a killed node loses its data)"
                           : "lose their disks or are removed afterwards");
}

// Returns the clause that limits a guarantee about the whole history, such as linearizability.
std::string limit_of_history(const Promises& promises) {
  const bool one = promises.spare_disks <= 1;
  const char* what = promises.store.is_external() && promises.kill_loses_disk
                         ? (one ? "is killed" : "are killed")
                         : (one ? "loses its disk" : "lose their disks");
  return fmt::format(", as long as {} {}",
                     promises.spare_disks == 0 ? "no node" : "at most " + count(promises.spare_disks, "node"), what);
}

Promise linearizable_row(const TestInfo& test, const Promises& promises, const std::string& reduced) {
  const std::string text =
      test.workload == "lock"
          ? "a lock has one holder at a time: each acquire and release takes effect atomically between its invocation "
            "and its completion"
          : "each operation takes effect atomically between its invocation and its completion, checked per key";
  const bool linearizable = promises.guarantees.linearizable();
  if (promises.store.has_target_file() && (linearizable || test.workload == "lock"))
    return {"linearizable", Status::kPromised, text + reduced};
  if (linearizable && promises.store.is_external())
    return {"linearizable", Status::kPromised, text + (reduced.empty() ? "" : limit_of_history(promises))};
  if (linearizable) {
    return {"linearizable", Status::kPromised, text + limit_of_history(promises)};
  }
  return {
      "linearizable", Status::kNotJudged,
      test.workload.empty() ? text : text + ": these settings do not promise that, so it is checked only on request"};
}

// Dynamo has no linearizable sets or counters, and older histories did not promise this much.
Promise one_object_row(const TestInfo& test, const std::string& reduced) {
  const Status status = test.guarantees && test.guarantees->linearizable() ? Status::kPromised : Status::kNotJudged;
  if (test.workload == "counter")
    return {"counter", status,
            "a read includes every increment that an earlier read included: the store promises to be linearizable" +
                reduced};
  return {
      "strong-set", status,
      "each addition, removal and read takes effect atomically between its invocation and its completion" + reduced};
}

// Returns the guarantees of a workload for which they depend on no setting, such as unique-ids. They are taken from the
// table of checkers.
std::vector<Promise> promises_of_checkers(const std::string& workload) {
  std::vector<Promise> promises;
  for (const Checker& checker : table_of_checkers()) {
    // The guarantees of the checker `durability` depend on the settings.
    if (checker.check == check_durability) continue;
    if (std::find(checker.workloads.begin(), checker.workloads.end(), workload) != checker.workloads.end())
      promises.push_back({std::string(checker.info.name), Status::kPromised, std::string(checker.info.promise)});
  }
  return promises;
}

void set_rows_of_items(const TestInfo& test, const std::string& reduced, const std::string& behind,
                       Promises& promises) {
  const bool union_merge = promises.store.merges_by_union();
  const bool last_write_wins = promises.store.merges_by_time();
  const std::string bag = test.workload == "set" ? "set" : "cart";
  const std::string item = test.workload == "set" ? "member" : "item";
  promises.lost_additions =
      last_write_wins
          ? Promise{bag, Status::kExpected,
                    "acknowledged additions may be lost: last-write-wins keeps one of two concurrent " + bag +
                        "s; losses are counted, and a loss without a conflicting write is a violation"}
      : !promises.finals_complete
          ? Promise{bag, Status::kExpected, "final reads may miss acknowledged additions: " + behind}
          : Promise{bag, Status::kPromised,
                    (bag == "set"
                         ? "an acknowledged addition is in the final set, unless a client may have removed that member"
                         : "an acknowledged addition is in the final cart unless a client may have removed "
                           "it") +
                        reduced};
  if (union_merge || last_write_wins) {
    promises.returned_items = {
        bag, Status::kExpected,
        "removed " + item + "s may come back: the " +
            (union_merge ? "union of two " + bag + "s still contains what only one of them removed"
                         : bag + " that wins may be the one without the removal") +
            "; such cases are only counted, but coming back for any other reason is a violation"};
  } else if (!promises.finals_complete) {
    promises.returned_items = {bag, Status::kExpected, "final reads may show removed " + item + "s: " + behind};
  } else if (bag == "set" && !promises.store.shows_ids) {
    promises.returned_items = {
        bag, Status::kPromised,
        fmt::format("a removed element stays removed, if {}",
                    promises.strict ? "the store had already acknowledged all additions of that element"
                                    : "its additions had settled, the removal's answer says that it was found, or a "
                                      "settled read has shown it as gone") +
            reduced};
  } else {
    promises.returned_items = {
        bag, Status::kPromised,
        "once a removal is acknowledged, the additions that it removed must not be in the final " + bag + reduced};
  }
  promises.honest_items = {
      bag, Status::kPromised,
      std::string("every read shows only additions that a client attempted, each once and with the correct ") +
          (bag == "set" ? "member" : "quantity")};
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
  const std::string reduced = limit_of_writes(test, *this);
  const std::string behind =
      store.is_external()
          ? "nodes that missed a write may stay stale"
          : fmt::format("replicas that missed a write stay stale, because {}, and R+W = {}+{} does not exceed N = {}",
                        test.experiment.empty() ? "anti-entropy is off" : "quorums do not expand", test.read_quorum,
                        test.write_quorum, replicas);

  convergence = convergence_row(test, *this);
  power_cycle = power_cycle_row(test, *this);
  quorum_reads = quorum_reads_row(test, *this, reduced);
  availability = availability_row(test);
  crashes = {
      "crashes", Status::kPromised,
      std::string("no node exits unexpectedly, or reports a memory error, a failed assertion or a broken invariant") +
          (test.guarantees ? "" : " (a node may exit if its disk is full or failing)")};

  set_rows_of_items(test, reduced, behind, *this);

  const std::string once = identified ? "once" : "once (or once per attempt, if the client retried)";
  counter_total = {"counter", Status::kPromised,
                   finals_complete ? "the final value is the sum of all acknowledged increments and any subset of the "
                                     "indeterminate ones, each counted " +
                                         once + (mended ? "; all nodes return that value" : "") + reduced
                                   : "the final value is the sum of a subset of the increments, each counted " + once +
                                         ". It may miss acknowledged ones: " + behind};
  counter_bounds = {"counter", Status::kPromised,
                    "no read exceeds the sum of the increments that had started when it returned"};

  elements_once = {
      "queue", Status::kPromised,
      "an element is dequeued only after it was enqueued, and no more often than it was enqueued" + reduced};
  elements_kept = {
      "total-queue", Status::kPromised,
      "draining the queue returns every acknowledged element, and nothing that was never enqueued" + reduced};

  linearizable = linearizable_row(test, *this, reduced);
  one_object = one_object_row(test, reduced);
  const std::string until = store.has_target_file() || reduced.empty() ? reduced : limit_of_history(*this);
  isolation = {test.workload == "append" ? "list-append" : "rw-register", Status::kPromised,
               fmt::format("transactions satisfy {}{}", test.isolation, until)};
  lost_writes =
      contexts && !finals_complete
          ? Promise{"siblings", Status::kExpected,
                    "final reads may miss acknowledged writes and return the values that those replaced: " + behind}
      : contexts ? Promise{"siblings", Status::kPromised,
                           "final reads return every acknowledged write, unless a later write replaced it; concurrent "
                           "values (siblings) are all kept" +
                               reduced}
                 : Promise{"siblings", Status::kNotJudged,
                           "the store keeps one value per key, so the durability checker looks for lost writes"};
  honest_values = {"siblings", Status::kPromised,
                   contexts
                       ? "no read returns a value that nobody wrote, or a value together with one that superseded it"
                       : "no read shows a value that nobody wrote"};
  deleted_values =
      finals_complete
          ? Promise{"deletions", Status::kPromised, "a value that a deletion has surely found stays deleted" + reduced}
          : Promise{"deletions", Status::kExpected, "final reads may show deleted values: " + behind};
  sessions = sessions_row(*this, reduced);
}

std::vector<Promise> derive_promises(const TestInfo& test) {
  const Promises promises(test);
  const bool stored = test.workload.empty() || is_stored(test.workload);
  std::vector<Promise> table;
  if (stored) table = {promises.convergence, promises.power_cycle};
  // What is not judged would tell the user of another store nothing.
  if (promises.store.is_external())
    std::erase_if(table, [](const Promise& row) { return row.status == Status::kNotJudged; });
  if (test.workload == "cart" || test.workload == "set") {
    table.insert(table.end(), {promises.lost_additions, promises.returned_items, promises.honest_items});
    if (test.segregated_carts) {
      table.push_back({"cart", Status::kNotJudged,
                       "whether a read returns a consistent snapshot of a cart: each item is a separate key, and is "
                       "read and checked separately"});
    }
  } else if (test.workload == "counter") {
    table.insert(table.end(), {promises.counter_total, promises.counter_bounds});
  } else if (test.workload == "register") {
    if (promises.contexts) table.push_back(promises.lost_writes);
    // In the linearizable mode ("lin"), linearizability already rules out values that nobody wrote.
    const bool linearizable = promises.guarantees.linearizable();
    table.push_back(linearizable ? promises.linearizable : promises.honest_values);
    if (!deletes_keys(test)) table.push_back(promises.sessions);
    if (deletes_keys(test) && !linearizable) table.push_back(promises.deleted_values);
  } else if (test.workload == "lock" || test.workload == "custom") {
    table = {promises.linearizable};
  } else if (test.workload == "append" || test.workload == "txn-register") {
    table = {promises.isolation};
  } else if (test.workload == "queue") {
    table = {promises.elements_once, promises.elements_kept};
  } else if (test.workload == "log") {
    table = log_promises(promises.guarantees, limit_of_writes(test, promises));
  } else if (test.workload == "watch") {
    table = {{"watch", Status::kPromised, std::string(kWatchPromise) + limit_of_writes(test, promises)}};
  } else if (!stored) {
    table = promises_of_checkers(test.workload);
  }
  if ((test.workload == "set" || test.workload == "counter") && promises.one_object.status == Status::kPromised)
    table.push_back(promises.one_object);
  if (stored) table.push_back(promises.quorum_reads);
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
