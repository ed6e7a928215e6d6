// The results of checkers, and judge(), which runs them. This is the entry point of the library.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history.h"
#include "checkers/judging.h"
#include "checkers/subject.h"

namespace checkers {

// kValid: no violation was found, and there was evidence that could have shown one.
// kUnknown: nothing was learnt, because there was no evidence or no final read, or a budget ran out.
// kReported: the checker gives figures but no judgement, because the promise table makes no such promise. This never
// changes the verdict of a run.
enum class Verdict { kValid, kInvalid, kUnknown, kReported };
std::string_view to_string(Verdict verdict);

// A count of the things examined that could have refuted the promise, for example {"reads judged", 1204}.
struct Evidence {
  std::string what;
  int64_t count = 0;
};

// One step of a dependency cycle: an operation that must come before the next one in the cycle.
struct Dependency {
  std::string name;   // the operation's name in the explanation, such as "A"
  int64_t event = 0;  // the index of the operation's invocation
  std::string edge;   // the kind of dependency: ww, wr, rw, process or realtime
};

// One contradiction, small enough to verify by hand.
struct Witness {
  std::string anomaly;  // the kind of violation, such as "lost addition" or "stale read"
  std::string key;
  std::vector<int64_t> events;         // indices of the few events that contradict each other
  std::vector<std::string> replicas;   // nodes concerned, if any
  std::string explanation;             // "Let A = …, B = …. Then A happened before B, because …, yet …"
  std::vector<Dependency> cycle = {};  // empty unless the anomaly is a dependency cycle
};

struct Result {
  std::string checker;
  Verdict verdict = Verdict::kUnknown;
  std::string promise;  // the row of the promise table that this result is about
  std::string summary;  // one line for people
  std::vector<Evidence> evidence;
  std::vector<Witness> witnesses;  // the first few violations; `violations` counts all of them
  int64_t violations = 0;
  Value details;  // figures for results.json: latencies, counts, times
};

struct Judgement {
  // Invalid if any result is invalid. Otherwise unknown if any result is unknown or none is valid. Otherwise valid.
  Verdict verdict = Verdict::kUnknown;
  std::vector<Result> results;
  Subject subject;
};

struct CheckerInfo {
  std::string_view name;
  std::string_view promise;  // one line for `harness list checkers`
};
const std::vector<CheckerInfo>& all_checkers();

// The promise table of a run, derived from the settings alone.
std::vector<Promise> derive_promises(const TestInfo& test);

// Runs the checkers named in `how.only`, or else those that fit the history's workload or subject. The caller must
// reject unknown names.
Judgement judge(const History& history, const Judging& how = {});
// judge_packed() gives the same result as judge(), but needs much less memory. It works only for histories of
// registers, and for checkers that visit each operation once. Otherwise it returns nullopt, and the caller must unpack
// the history and call judge().
struct PackedHistory;
std::optional<Judgement> judge_packed(const PackedHistory& packed, const Judging& how = {});

// Returns the keys whose replicas differ in `dumps`, which are of one stage. The runner calls this while it waits for
// the replicas to converge; the convergence checker uses the same rule.
std::vector<std::string> differing_keys(const History& history, const std::vector<Dump>& dumps);

// Returns the content of results.json.
Value to_value(const Judgement& judgement);

// Exit code of a verdict: 0 valid, 1 invalid, 2 unknown.
int exit_code(Verdict verdict);

}  // namespace checkers
