// Formats operations, times and percentages for the checkers' reports, so that all checkers word them alike.
#pragma once

#include <string>
#include <vector>

#include "checkers/operations.h"
#include "checkers/verdict.h"

namespace checkers {

std::string seconds(Nanos time);   // formats a time since the start of the run, as in "1.304 s"
std::string duration(Nanos time);  // formats with three digits and a fitting unit, as in "12.5 ms"
std::string percent(int64_t part, int64_t whole);
std::string count(int64_t n, std::string_view noun);  // returns, for example, "1 read" or "2 reads"
// Returns a sentence such as "2 of 340 additions were lost".
std::string lost_of(int64_t lost, int64_t all, std::string_view noun);
// Adds a clause to a summary. Bad news goes `first` if the summary has none so far.
void add_clause(std::string& summary, const std::string& clause, bool first);
std::string join(const std::vector<std::string>& words, std::string_view separator = ", ");
// The maximum length of a list in a result's details.
inline constexpr size_t kListed = 100;
// Cuts `text` to at most 200 characters.
std::string excerpt(std::string text);
// Leaves out what differs between two messages from one place in a program: folders, and words with digits, such as
// times and addresses.
std::string stable_words(const std::string& message);

// Describes an operation, for example `process 3's add of {"item":"milk",…} to "cart:17" (events 12 and 15, 1.204 s to
// 1.310 s)`.
std::string describe(const Operation& operation);
// Like describe(), followed by the outcome: `…, acknowledged by n1, n2`, `…, which returned [..]` or `…, outcome
// unknown`.
std::string describe_with_end(const Operation& operation);
// Says why one operation happened before another, for example `A returned at event 15 and B began at event 20`.
std::string before(std::string_view a, const Operation& first, std::string_view b, const Operation& second);

// The same three, with references in place of numbers.
Text mention(const Operation& operation);
Text with_outcome(const Operation& operation);
Text precedes(const Text& a, const Operation& first, const Text& b, const Operation& second);
Text owner_of(const Operation& operation);        // "process 3's"
std::string through(const Operation& operation);  // " through n1", or "" if it names no node

// What a proof calls by a letter. Unless a text is given, an operation is described by with_outcome().
struct Cited {
  Cited(const Operation* cited, Text description = {}) : operation(cited), text(std::move(description)) {}
  const Operation* operation;  // if it is null and there is no text, the entry gets no letter
  Text text;
};
struct Particulars {
  Text conclusion = {};                     // replaces the sentence in anomalies.def
  Text gist = {};                           // see Proof
  std::optional<std::string> key = {};      // replaces the key of the last operation
  std::vector<const Operation*> also = {};  // operations that have no letter; null is skipped
  std::vector<int64_t> events = {};         // other records of the history
  std::vector<std::string> replicas = {};
  std::string_view suffix = {};  // of the anomaly's name
};
// `steps` calls the operations of `cited` {A}, {B}, {C} …. If there are none, its first step is the conclusion.
Witness prove(Anomaly anomaly, const std::vector<Cited>& cited, const Text& steps, const Particulars& particulars = {});
// For a checker outside this library, which has no row in the table of anomalies.
Witness make_witness(std::string anomaly, const std::vector<const Operation*>& operations, std::string explanation);

// Collects violations. All violations are counted, but the evidence is kept only for the first few.
class Findings {
 public:
  template <typename MakeWitness>
  void add(MakeWitness make_witness) {
    ++count_;
    if (witnesses_.size() < kKept) witnesses_.push_back(make_witness());
  }
  int64_t count() const { return count_; }
  // Adds the violations to `result`. If there are any, the verdict becomes invalid.
  void move_into(Result& result);

 private:
  static constexpr size_t kKept = 5;
  int64_t count_ = 0;
  std::vector<Witness> witnesses_;
};

// The nearest-rank quantile of `sorted`, which must not be empty. For example, `of_a_thousand` = 990 gives p99.
int64_t quantile(const std::vector<int64_t>& sorted, size_t of_a_thousand);

// Returns the exact quantiles {"p50", "p95", "p99", "max"}, or null if there are no samples. Reorders `samples`.
Value quantiles(std::vector<int64_t>& samples);

}  // namespace checkers
