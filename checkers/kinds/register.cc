// Registers: a write replaces the value of a key. Imported histories may also append to it.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/base/spelling.h"
#include "checkers/common/deletions.h"
#include "checkers/durability/tally.h"
#include "checkers/kinds/key_writes.h"
#include "checkers/kinds/shared.h"
#include "checkers/quorum_reads/quorum_reads.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers::kinds {
namespace {

// True if both are lists, both are maps, or both are scalars. Null matches anything.
bool has_same_shape(const Value& a, const Value& b) {
  return a.is_null() || b.is_null() || (a.is_list() == b.is_list() && a.is_map() == b.is_map());
}

// Looks only at the first value of each kind of operation, because the history may be a sample that holds no more (see
// judge_packed()).
Recognition with_register_values(Recognition found, const Samples& samples, std::string_view read,
                                 std::string_view write) {
  const Value &written = samples.argument(write), &shown = samples.answered(read);
  if (!written.is_null() && !written.is_list() && shown.is_list()) {
    found.misfit =
        "reads return lists, but writes do not write lists; pass --checker set-full to check them as a set of all "
        "writes";
  } else if (read == "read" ? !samples.asked(read).is_null() : asks_for_something(samples.asked(read))) {
    return with_unexpected_argument(found, "; pass --per-key to treat it as a key, or --model register to ignore it");
  } else if (!has_same_shape(written, shown)) {
    found.misfit = fmt::format(
        "reads return a different type of value ({}) than writes write ({}); pass --model register to check them "
        "anyway",
        in_words(shown), in_words(written));
  }
  return found;
}

std::optional<Recognition> recognise_register(const Samples& samples) {
  if (samples.has_only({"read", "write", "cas"}) && !samples.has_only({"read"}))
    return with_register_values({Recognition::kNames, samples.has("cas") ? "cas-register" : "register"}, samples,
                                "read", "write");
  const auto is_verb = [](std::string_view f) { return key_value_verb(f).has_value(); };
  const auto writes = [](std::string_view f) { return key_value_verb(f) != KeyValueVerb::kGet; };
  const bool is_exact = samples.has_only({"get", "put", "append"});
  if (!is_exact && !(std::ranges::all_of(samples.names, is_verb) && std::ranges::any_of(samples.names, writes)))
    return std::nullopt;
  const Value& put = samples.asked("put");
  // Only the model of key-value stores knows this word for a missing key.
  const bool is_register = samples.answered("get").string() != "ErrNoKey" && samples.has_only({"get", "put"}) &&
                           !put.is_null() && !put.is_string();
  const Recognition found{is_exact ? Recognition::kNames : Recognition::kSimilarNames, is_register ? "register" : "kv"};
  return is_register || asks_for_something(samples.asked("get")) ? with_register_values(found, samples, "get", "put")
                                                                 : found;
}

Promise sessions_row(const Promises& promises, const std::string& reduced) {
  const bool linearizable = promises.guarantees.linearizable();
  const std::string four = "read your writes, monotonic reads, monotonic writes, writes follow reads";
  if (linearizable && reduced.empty()) {
    return {
        "sessions", Promise::Status::kPromised,
        fmt::format("every session has the four session guarantees ({}), because {}", four,
                    promises.store.is_external() ? "the store promises to be linearizable" : "clients use MODE lin")};
  }
  if (promises.store.is_external()) {
    return {"sessions", Promise::Status::kExpected,
            fmt::format("violations of the session guarantees ({}) are only counted: {}", four,
                        linearizable ? "data that a session has seen may be lost with a node's memory or disk"
                                     : "the store does not promise them")};
  }
  return {"sessions", Promise::Status::kExpected,
          "violations of the session guarantees (" + four +
              ") are only counted: without a write-back, reads may return a new value and then an old one" +
              (linearizable ? ", and data that a session has seen may be lost with a disk" : "")};
}

void define_register_promises(const TestInfo& test, const PromiseLimits& limits, Promises& promises) {
  using enum Promise::Status;
  promises.linearizable = linearizable_promise(
      "each operation takes effect atomically between its invocation and its completion, checked per key", test,
      promises, limits);
  if (!promises.contexts) {
    promises.lost_writes = {"siblings", kNotJudged,
                            "the store keeps one value per key, so the durability checker looks for lost writes"};
  } else if (promises.finals_complete) {
    promises.lost_writes = {"siblings", kPromised,
                            "final reads return every acknowledged write, unless a later write replaced it; concurrent "
                            "values (siblings) are all kept" +
                                limits.of_writes};
  } else {
    promises.lost_writes = {
        "siblings", kExpected,
        "final reads may miss acknowledged writes and return the values that those replaced: " + limits.lag};
  }
  promises.honest_values = {
      "siblings", kPromised,
      promises.contexts ? "no read returns a value that nobody wrote, or a value together with one that superseded it"
                        : "no read shows a value that nobody wrote"};
  promises.deleted_values =
      promises.finals_complete
          ? Promise{"deletions", kPromised, "a value that a deletion has surely found stays deleted" + limits.of_writes}
          : Promise{"deletions", kExpected, "final reads may show deleted values: " + limits.lag};
  promises.sessions = sessions_row(promises, limits.of_writes);
}

std::vector<Promise> register_promises(const TestInfo& test, const Promises& promises, const PromiseLimits&) {
  std::vector<Promise> rows;
  if (promises.contexts) rows.push_back(promises.lost_writes);
  // Linearizability already rules out values that nobody wrote, and deleted values that return.
  const bool linearizable = promises.guarantees.linearizable();
  rows.push_back(linearizable ? promises.linearizable : promises.honest_values);
  if (!deletes_keys(test)) rows.push_back(promises.sessions);
  if (deletes_keys(test) && !linearizable) rows.push_back(promises.deleted_values);
  return rows;
}

constexpr ValueForm kOldAndNew = {"[old, new]", [](const Value& value) { return value.list().size() == 2; }};

}  // namespace

KindRules registers() {
  return {
      .name = "register",
      .describe = describe_on_key,
      .checkers = {"siblings", "convergence", "deletions", "sessions", "quorum-reads", "linearizable", "durability",
                   "quiet-writes", "regular", "safe", "staleness"},
      .check_stale_reads = judge_register_reads,
      .durability = DurabilityRule{kRegisterDurability,
                                   [](DurabilityTally& tally) { judge_each_end(tally, judge_register_end, false); }},
      .promises = register_promises,
      .define_promises = define_register_promises,
      .may_undo_writes = [](const Promises& promises) { return promises.by_clock; },
      .recognise = recognise_register,
      .imported =
          {{.name = "register",
            .checkers = {"linearizable"},
            .first_value = FirstValue::kReplaced,
            .packs = true,
            .quorum_reads = true},
           {.name = "cas-register", .checkers = {"linearizable"}, .first_value = FirstValue::kReplaced, .packs = true},
           {.name = "kv", .checkers = {"linearizable"}, .first_value = FirstValue::kAppendedTo, .packs = true}},
      .readers = {"regular", "safe", "staleness", "sessions", "causal", "causal-convergent", "siblings"},
      .shapes = {{" write put delete ", kAnything, kUnread}, {" cas ", kOldAndNew, kUnread}, {" read get "}},
      .replicated = true,
      .overwrites = true,
      .siblings = true};
}

}  // namespace checkers::kinds
