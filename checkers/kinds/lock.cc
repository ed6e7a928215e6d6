// Locks: each has one holder at a time.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checkers/formats/events/intervals.h"
#include "checkers/kinds/shared.h"
#include "checkers/semantics/kind_rules.h"
#include "checkers/semantics/semantics.h"

namespace checkers::kinds {
namespace {

struct LockCall : Semantics {
  Text argument(const Operation& each) const override {
    return each.argument().is_null() ? "" : Text(" with owner id {}", each.argument());
  }
  Words request(const Operation& each) const override { return each.f() + "s the lock" + argument(each).str(); }
};

// True if some process acquires a lock that it already holds.
bool taken_again_by_its_owner(const History& history) {
  std::set<std::pair<int64_t, std::string_view>> held;
  for (const Event& event : history.events) {
    if (!is_of_client(event)) continue;
    const bool acquires = event.f == "acquire" || event.f == "lock";
    if (acquires && event.type == EventType::kOk && !held.emplace(event.process, event.key).second) return true;
    if (!acquires && event.type == EventType::kInvoke) held.erase({event.process, event.key});
  }
  return false;
}

// Says why the values do not fit a plain lock, or returns an empty string. In a plain lock, an operation's value is
// empty or is the name of the calling process.
std::string unlike_mutex(const Samples& samples) {
  constexpr std::string_view kHint = "; pass --model mutex to check it as a plain lock";
  // The name under which each process holds the lock. After a process has crashed, another process may take over its
  // name.
  std::map<int64_t, const Value*> name_of;
  for (const Event& event : samples.history.events) {
    if (!is_of_client(event)) continue;
    if (!event.fields[kOwnProcess].is_null())
      return fmt::format("an operation has no process, or overlaps another operation of its process{}", kHint);
    for (const char* field : {"fence", "token", "permits"}) {
      if (!event.fields[field].is_null())
        return fmt::format("the operations have a field {}, like those of a fenced lock or a semaphore{}", field,
                           kHint);
    }
    if (event.type == EventType::kInfo) name_of.erase(event.process);
    if (event.type == EventType::kInfo || event.type == EventType::kFail) continue;
    const auto [own, fresh] = name_of.emplace(event.process, &event.value);
    // The value true only says that the lock was acquired.
    if (event.value.is_null() || event.value.boolean()) continue;
    const auto shares = [&](const auto& other) { return other.first != event.process && *other.second == event.value; };
    const bool is_name = (event.value.is_string() || event.value.is_int()) && *own->second == event.value &&
                         !(fresh && std::any_of(name_of.begin(), name_of.end(), shares));
    if (!is_name) {
      return fmt::format(
          "an operation has the value {}, which does not name the lock's holder, so this may be a fenced lock or a "
          "semaphore{}",
          in_words(event.value), kHint);
    }
  }
  return "";
}

std::optional<Recognition> recognise_lock(const Samples& samples) {
  if (!samples.has_only({"acquire", "release", "lock", "unlock"})) return std::nullopt;
  Recognition found{Recognition::kNames, "mutex", unlike_mutex(samples)};
  if (!found.misfit.empty() || !taken_again_by_its_owner(samples.history)) return found;
  return Recognition{Recognition::kNames, "reentrant-mutex", "",
                     ", and a process acquires a lock that it already holds"};
}

// Whatever else a target file declares, its locks must exclude each other.
void adapt_lock_promises(const TestInfo& test, const PromiseLimits& limits, Promises& promises) {
  const std::string text =
      "a lock has one holder at a time: each acquire and release takes effect atomically between its invocation and "
      "its completion";
  promises.linearizable = promises.store.has_target_file()
                              ? Promise{"linearizable", Promise::Status::kPromised, text + limits.of_writes}
                              : linearizable_promise(text, test, promises, limits);
}

}  // namespace

KindRules lock() {
  return {.name = "lock",
          .describe = describe_as<LockCall, Op::kAcquire, Op::kRelease>,
          .checkers = {"linearizable"},
          .promises = only_linearizable,
          .adapt_promises = adapt_lock_promises,
          .recognise = recognise_lock,
          .imported = {{"mutex", {"linearizable"}}, {"reentrant-mutex", {"linearizable"}}},
          .exclusive = true};
}

}  // namespace checkers::kinds
