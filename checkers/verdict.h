// The results of checkers, and judge(), which runs them. This is the entry point of the library.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/anomaly.h"
#include "checkers/check_options.h"
#include "checkers/data_type.h"
#include "checkers/history.h"
#include "checkers/text.h"

namespace checkers {

// kValid: no violation was found, and the history had operations that could have revealed one.
// kUnknown: the checker could not tell. The history had no such operations or no final read, or a time or memory budget
// ran out.
// kReported: the checker only gives figures, because the store does not promise this property under the run's settings.
// This never changes the verdict of a run.
enum class Verdict { kValid, kInvalid, kUnknown, kReported };
std::string_view to_string(Verdict verdict);

// The one rule by which checkers, searches and grades reach a verdict. `examined` counts only what could have been a
// violation.
constexpr Verdict verdict_of(int64_t violations, int64_t examined) {
  return violations > 0 ? Verdict::kInvalid : examined > 0 ? Verdict::kValid : Verdict::kUnknown;
}

// A count that shows how much a checker was able to test, for example {"reads judged", 1204}.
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

struct Proof {
  struct Definition {
    int64_t event = -1;  // the invocation of an operation, or another record
    Text text;
  };
  Text conclusion;                      // one sentence that needs no definitions
  Text gist;                            // such a sentence that has the evidence in it, or empty
  std::vector<Definition> definitions;  // of A, B, C …
  std::vector<Text> steps;

  std::string str(std::string_view between_steps = " ") const;
};

// One example of a violation, small enough to verify by hand.
struct Witness {
  std::string anomaly;  // the name of the kind of violation, such as "lost addition" (anomaly.h)
  std::string key;
  std::vector<int64_t> events;         // indices of the few events that contradict each other
  std::vector<std::string> replicas;   // nodes concerned, if any
  std::string explanation;             // the proof as one paragraph
  std::vector<Dependency> cycle = {};  // empty unless the anomaly is a dependency cycle
  Proof proof = {};                    // if a checker supplies only `explanation`, judge() derives it from that
  std::string signature = {};  // tells apart bugs with the same anomaly, and is the same in every run; may be empty

  Anomaly kind() const { return anomaly_named(anomaly); }
  Family family() const { return family_of(kind()); }
  std::string title() const { return title_of_anomaly(anomaly); }
  // These change both `proof` and `explanation`.
  void add_steps(const Text& steps);
  void edit_texts(const std::function<void(Text&)>& edit);
};

// Anomalies of one kind that the store's declaration allows, because the history has a cause for each of them.
struct Exemption {
  int64_t count = 0;
  int64_t assumed = 0;  // those whose cause is possible, but cannot be seen from outside
  Witness witness;      // one of them, with its cause
};

// Why a checker reached no verdict.
enum class Unknown : uint8_t {
  kTooLittleEvidence,
  kOtherData,       // the checker does not understand these operations
  kUnreadField,     // it would ignore a field that may matter
  kUnreadAnswer,    // it would ignore the answer to a write
  kRepeatedValue,   // it needs each value to be written once
  kUnclearMeaning,  // the verdict depends on how the history is read
  kBudget,          // a limit of time or memory was reached
  kInterrupted,
  kBusyMachine,
  kLostDisks,
  kNotSimulated,
  kUnsettled,  // the store had too little time to settle
  kSetUp,      // a command of the test failed, or the test hindered the store
};
struct Obstacle {
  Unknown kind = Unknown::kTooLittleEvidence;
  Text why = {};           // the passage of Result::summary that explains it, or empty
  std::string field = {};  // for kUnreadField
};

// What a checker did not test.
enum class Gap : uint8_t {
#define GAP(id, ...) id,
#include "checkers/gaps.def"
#undef GAP
  kOther,  // any that a user's checker or a history names by a string
};
struct Untested {
  Gap gap = Gap::kOther;
  std::string detail;  // the fault, the field or the nodes concerned
  int64_t count = 0;
  std::string group() const;  // its name without what varies from run to run
  std::string text() const;
};

struct Frequency {
  int64_t count = 0, of = 0;  // `of` is 0 if nothing was checked
  friend bool operator==(const Frequency&, const Frequency&) = default;
};

struct Result {
  std::string checker;
  Verdict verdict = Verdict::kUnknown;
  std::string promise;  // the guarantee that was checked, as worded by derive_promises()
  std::string summary;  // one line for people
  std::vector<Evidence> evidence;
  std::vector<Witness> witnesses;  // the first few violations; `violations` counts all of them
  int64_t violations = 0;
  Value details;                        // figures for results.json: latencies, counts, times
  Evidence examined = {};               // what could have been a violation
  std::vector<Evidence> left_out = {};  // what was excused or not tested; it is shown beside the verdict
  std::vector<Exemption> exemptions = {};
  std::string advice = {};                       // if the verdict is unknown: what the user can change to get one
  Obstacle obstacle = {};                        // if the verdict is unknown
  bool refused = false;                          // the checker did not examine the history at all
  std::vector<Untested> gaps = {};               // `left_out` has their names
  std::map<Family, Frequency> frequencies = {};  // of anomalies, including those that are allowed

  // Sets the verdict by verdict_of(). What the store has not `promised` is reported instead of valid.
  void conclude(Evidence what_was_examined, bool promised = true);
  // These make the verdict unknown, unless there is a violation. The first reason counts.
  void doubt(Unknown why, std::string what_to_change = "");
  void doubt(std::string what_to_change = "") { doubt(Unknown::kTooLittleEvidence, std::move(what_to_change)); }
  void withdraw(Unknown why, std::string what_to_change);  // the violations are not certain after all
  Result& refuse(Obstacle why);
  // These do nothing if `count` is 0.
  void leave_out(Gap gap, int64_t count, std::string detail = "");
  void leave_out(std::string what, int64_t count) { leave_out(Gap::kOther, count, std::move(what)); }
};

struct Judgement {
  // Invalid if any result is invalid. Otherwise unknown if any result is unknown or none is valid. Otherwise valid.
  Verdict verdict = Verdict::kUnknown;
  std::vector<Result> results;
  std::vector<std::string> nemeses_left_out = {};  // as in TestInfo
  DataType data_type = {};
};

struct CheckerInfo {
  std::string_view name;
  std::string_view promise;  // what the checker verifies, in one line for `harness list checkers`
};
const std::vector<CheckerInfo>& all_checkers();

// Returns the guarantees that the store promises under the settings of this run.
std::vector<Promise> derive_promises(const TestInfo& test);

// Runs the checkers named in `how.only`. If it names none, runs those that fit the history's workload or data type. The
// caller must reject unknown names.
Judgement judge(const History& history, const CheckOptions& how = {});
// judge_packed() gives the same result as judge(), but needs much less memory. It supports only histories of registers,
// and only checkers that visit each operation once. In any other case it returns nullopt, and the caller must unpack
// the history and call judge().
struct PackedHistory;
std::optional<Judgement> judge_packed(const PackedHistory& packed, const CheckOptions& how = {});

// Returns the keys whose replicas differ in `dumps`, by the same rule as the checker `convergence`. All dumps must come
// from the same stage of the run. The runner calls this while it waits for the replicas to converge.
std::vector<std::string> differing_keys(const History& history, const std::vector<Dump>& dumps);

// What the results have left out, each once, as in "writes that lost disks may have taken: 12".
std::vector<std::string> not_tested(const Judgement& judgement);

// One line for each kind of exempted anomaly, with its count and one witness.
std::vector<std::string> allowed(const Judgement& judgement);
// If the verdict is unknown: the advice of the unknown results, each once.
std::vector<std::string> advice(const Judgement& judgement);

// Returns the content of results.json.
Value to_value(const Judgement& judgement);

// Exit code of a verdict: 0 valid, 1 invalid, 2 unknown.
int exit_code(Verdict verdict);

}  // namespace checkers
