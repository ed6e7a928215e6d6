// The table of all checkers.
#include "checkers/cluster/assertions.h"
#include "checkers/cluster/checks.h"
#include "checkers/cluster/election.h"
#include "checkers/cluster/fault_effects.h"
#include "checkers/cluster/messages.h"
#include "checkers/collections/checks.h"
#include "checkers/collections/etcd.h"
#include "checkers/collections/kafka.h"
#include "checkers/collections/log.h"
#include "checkers/collections/watch.h"
#include "checkers/common/deletions.h"
#include "checkers/counter/checks.h"
#include "checkers/durability/durability.h"
#include "checkers/durability/recovery.h"
#include "checkers/judge/checker.h"
#include "checkers/judge/rules.h"
#include "checkers/linear/checks.h"
#include "checkers/quiet/quiet_writes.h"
#include "checkers/quorum_reads/checks.h"
#include "checkers/replicas/checks.h"
#include "checkers/sessions/checks.h"
#include "checkers/siblings/checks.h"
#include "checkers/staleness/checks.h"
#include "checkers/transactions/checks.h"

namespace checkers {
namespace {

bool has_patterns(const CheckerInput& input) { return !input.options.log_patterns.empty(); }

bool promises_one_object(const CheckerInput& input) {
  return input.promises.one_object.status == Promise::Status::kPromised;
}

// In a linearizable store, the checker `linearizable` covers deletions.
bool has_weak_deletions(const CheckerInput& input) {
  return deletes_keys(input.history.test) && !input.promises.guarantees.linearizable();
}

// A read of no value does not show which deletion it has seen.
bool has_no_deletions(const CheckerInput& input) { return !deletes_keys(input.history.test); }

}  // namespace

const std::vector<Checker>& table_of_checkers() {
  using enum Checker::Scope;
  static const std::vector<Checker> all = {
      {{"convergence",
        "after the last fault all replicas of every acknowledged key are equal, whether or not the key was read"},
       check_convergence},
      {{"cart",
        "no acknowledged addition is lost, no removed item reappears, no unexpected item appears, and quantities are "
        "correct"},
       check_cart},
      {{"set", "no acknowledged addition is lost, no removed member reappears, and no unexpected member appears"},
       check_set},
      {{"set-full",
        "in a grow-only set, an element that was acknowledged or read appears in all later reads; no unexpected "
        "element appears"},
       check_set_full},
      {.info = {"strong-set", "the reads of a set are linearizable"},
       .check = check_strong_set,
       .has_material = promises_one_object},
      {{"queue", "an element is dequeued only after it was enqueued, and no more often than it was enqueued"},
       check_queue},
      {{"total-queue", "draining the queue returns every acknowledged element, and nothing that was never enqueued"},
       check_total_queue},
      {{"log", kLogPromise}, check_log},
      {{"watch", kWatchPromise}, check_watch},
      {{"kafka", kKafkaPromise}, check_kafka},
      {{"etcd", kEtcdPromise}, check_etcd},
      {{"unique-ids", "no id is generated twice"}, check_unique_ids},
      {{"echo", "each reply equals the message that was sent"}, check_echo},
      {{"election", kElectionPromise}, check_election},
      {{"bank", "every read shows the same total balance, and no account is overdrawn"}, check_bank},
      {{"counter", "every acknowledged increment counts exactly once, the same on every replica"}, check_counter},
      {{"siblings",
        "no acknowledged write is lost unless a later write superseded it, and no superseded value reappears"},
       check_siblings},
      {.info = {"deletions", "a value that a deletion has surely found stays deleted"},
       .check = check_deleted_values,
       .has_material = has_weak_deletions},
      {.info = {"sessions", "read your writes, monotonic reads, monotonic writes, writes follow reads"},
       .check = check_sessions,
       .has_material = has_no_deletions},
      {{"causal",
        "causal consistency (CC) of registers: a client that sees a write also sees the writes that causally precede "
        "it"},
       check_causal},
      {{"causal-convergent",
        "every session sees causes before effects, and all sessions agree on the order of concurrent writes (CCv)"},
       check_causal_convergent},
      {{"quorum-reads",
        "a read reflects every write that was acknowledged before it began, if their quorums had to overlap"},
       check_quorum_reads},
      {.info = {"linearizable",
                "each operation takes effect atomically between its invocation and its completion; each key is checked "
                "separately"},
       .check = check_linearizable,
       .only_linearizable = true,
       .sweeps = true},
      {{"list-append",
        "transactions that append to lists and read them satisfy the consistency model given by --model"},
       check_list_append},
      {{"rw-register", "transactions that read and write registers satisfy the consistency model given by --model"},
       check_rw_register},
      {.info = {"durability", "final reads show every acknowledged write and no failed write, at any isolation level"},
       .check = check_durability,
       .has_material = has_durability_to_judge},
      {.info = {"quiet-writes", kQuietWritesPromise},
       .check = check_quiet_writes,
       .has_material = has_quiet_writes_to_check},
      {.info = {"recovery", "after the last fault, every key can be read from at least one node"},
       .check = check_recovery,
       .scope = kEveryRun,
       .has_material = has_recovery_to_judge},
      {.info = {"regular", "a read shows the last write that completed before it began, or a concurrent write"},
       .check = check_regular,
       .only_by_name = true},
      {.info = {"safe", "a read that is concurrent with no write shows the last write before it"},
       .check = check_safe,
       .only_by_name = true},
      {.info = {"staleness",
                "reports how stale reads are, in versions and in time, next to the prediction of probabilistically "
                "bounded staleness"},
       .check = check_staleness,
       .only_by_name = true},
      {.info = {"holders",
                "the reply to every acknowledged write names W different nodes that store the write; with strict "
                "quorums, all must be replicas of its key"},
       .check = check_holders,
       .scope = kEveryRun,
       .has_material = names_any_holders},
      {.info = {"routing", "nodes in the same epoch have the same routing table"},
       .check = check_routing,
       .scope = kEveryRun,
       .has_material = has_routing_tables},
      {{"availability", "the share of operations that got an answer, for each side of a partition"},
       check_availability,
       kEveryRun},
      {.info = {"answers", "every successful response is well-formed and has the type that the request expects"},
       .check = check_answers,
       .scope = kEveryRun,
       .has_material = has_odd_answers},
      {{"crashes", "no node exits unexpectedly or reports a memory error"}, check_crashes, kEveryRun},
      {.info = {"assertions", "none of the store's own assertions, log patterns and integrity checks fails"},
       .check = check_assertions,
       .scope = kEveryRun,
       .has_material = has_assertions},
      {.info = {kRules, "the rules of a target file hold; each gets a row of its own"},
       .check = check_program_of_rules,
       .scope = kEveryRun,
       .has_material = lacks_answer_of_rules},
      {.info = {"logs", "no line of a node's log matches a pattern given with --log-pattern"},
       .check = check_logs,
       .scope = kEveryHistory,
       .has_material = has_patterns},
      {.info = {"faults", kFaultsPromise},
       .check = check_fault_effects,
       .scope = kEveryRun,
       .has_material = has_measured_faults},
      {.info = {"messages",
                "for Maelstrom nodes: reports messages per operation and the time until a value is visible on all "
                "nodes; flags such as --require-msgs-per-op set limits"},
       .check = check_messages,
       .scope = kEveryRun,
       .has_material = has_counted_messages},
      {{"clock", "reports the offset of each node's clock, for a plot"}, check_clock},
      {.info = {"stats", "reports operation counts by outcome, and exact latency quantiles"},
       .check = check_stats,
       .scope = kEveryHistory,
       .sweeps = true},
  };
  return all;
}

}  // namespace checkers
