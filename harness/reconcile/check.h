// The library dynamocs::reconcile: tests a CRDT in this process, as `harness fuzz reconcile` tests a program.
//
//   const Result result = check(adapter);
//   if (!result) std::cerr << result.text;
//
// gtest.h has an assertion for GoogleTest.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/reconcile/adapter.h"

namespace harness::reconcile {

// The defaults of the first three come from RapidCheck, and so from the variable RC_PARAMS, unless `seed` is set.
struct Options {
  std::optional<uint64_t> seed = {};                          // default: RapidCheck's `seed`, which is random
  std::optional<int> histories = {};                          // default: ten times `max_success`, which makes 1,000
  std::optional<std::chrono::milliseconds> shrink_time = {};  // for each finding; default: 10 s, or 0 with `noshrink`
  int replicas = 3;
  bool removals = true;
  bool crashes = true;
  bool large_histories = true;  // with hundreds of updates; they take half of the time
  bool rising_times = false;
  bool first_only = false;              // whether the first finding ends the search
  std::vector<std::string> known = {};  // names of findings that do not count, in which * stands for any text
  std::string replay = {};              // one of Result::Found::history, which is replayed in place of a search
};

struct Result {
  enum class Status {
    kValid,
    kInvalid,
    kUnknown,  // no update had an effect, or the saved history could not be replayed
    kRefused,  // the adapter or the options are wrong
  };
  struct Found {
    std::string name;     // "add-wins-set: missing value after a merge"
    std::string history;  // the smallest one, as the command saves it
  };

  Status status = Status::kRefused;
  std::string text = {};             // the report, for people
  std::vector<Found> findings = {};  // without the known ones
  int histories = 0;                 // how many were tried

  explicit operator bool() const { return status == Status::kValid; }
};

// The reconciler must describe itself, with one kind.
Result check(Reconciler& reconciler, const Options& options = {});

template <typename Type, typename Delta>
Result check(const Adapter<Type, Delta>& adapter, const Options& options = {}) {
  Adapted<Type, Delta> reconciler(adapter);
  const std::string error = reconciler.error();
  return error.empty() ? check(reconciler, options) : Result{.text = error + "\n"};
}

}  // namespace harness::reconcile
