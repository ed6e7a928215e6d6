#include "workloads/quiet_round.h"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <charconv>
#include <utility>

#include "checkers/common/clocks.h"
#include "checkers/common/deletions.h"
#include "checkers/quiet/quiet_writes.h"
#include "workloads/common.h"
#include "workloads/kind_usage.h"

namespace workloads {
namespace {

using checkers::Contents;
using checkers::Nanos;

// Each key gets these writes: a cart or set two additions, a removal of the second, and that addition again. A
// register is deleted in the third step, if the workload deletes.
constexpr size_t kQuietSteps = 4, kRemovalStep = 2;
// How many busy keys are used if the store may undo writes. In other stores those keys are evidence already.
constexpr size_t kEssentialKeys = 7;
constexpr Nanos kFirstPoll = std::chrono::milliseconds(20);
// Where the round only repeats what the rest of the run has tested, it begins no step after this time.
constexpr Nanos kSpareTime = std::chrono::seconds(2);

int64_t first_unused_number(const checkers::History& history) {
  int32_t highest = 0;
  for (const checkers::Event& event : history.events) {
    for (const std::string* text : {&event.key, &event.value["member"].string()}) {
      int32_t number = 0;
      std::from_chars(text->data() + (text->rfind(':') + 1), text->data() + text->size(), number);
      highest = std::max(highest, number);
    }
  }
  return int64_t{highest} + 1;
}

}  // namespace

QuietRound::QuietRound(const checkers::History& history, QuietClient& client, std::vector<size_t> nodes)
    : client_(client),
      nodes_(std::move(nodes)),
      kind_(data_of(history.test.workload)),
      deletes_(checkers::deletes_keys(history.test)),
      only_grows_(!history.test.drawn_by.empty() && !deletes_),
      is_essential_(checkers::may_undo_writes(history.test)),
      settle_time_(checkers::settle_time(history.test)),
      clock_error_(is_essential_ ? checkers::clock_error(history.test) : Nanos(0)),
      busy_keys_(checkers::settled_keys(checkers::CheckerInput(history), is_essential_ ? kEssentialKeys : 1)),
      unused_number_(first_unused_number(history)) {
  assert(!nodes_.empty());
}

bool QuietRound::run() {
  std::vector<std::string> names = std::exchange(busy_keys_, {});
  // Clock faults may have left timestamps from the future on every busy key.
  if (is_essential_ || names.empty()) names.push_back(fmt::format("{}:{}", name_of(kind_), unused_number_++));
  if (unreliable_.size() == nodes_.size()) unreliable_.clear();
  Keys keys;
  for (std::string& name : names) {
    Key key{std::move(name), keys.size(), nodes_};
    if (read_first(key)) keys.push_back(std::move(key));
  }
  has_result_ |= !write_all(write_all(std::move(keys), false), true).empty();
  return has_result_ || !is_essential_;
}

// Without tags, only the name of an addition tells it from the earlier ones.
bool QuietRound::has_members() const { return usage_of(kind_).has_items && !usage_of(kind_).has_tags; }

// Returns the keys on which a write went wrong. The keys take each step together, so that they share the waits.
QuietRound::Keys QuietRound::write_all(Keys keys, bool with_full_waits) {
  Keys wrong;
  const bool tests_removals = deletes_ || (has_members() && !only_grows_);
  const Nanos last_step =
      is_essential_ || tests_removals || with_full_waits ? Nanos::max() : client_.now() + kSpareTime;
  for (size_t step = 0; step < kQuietSteps && !keys.empty() && client_.now() < last_step; ++step) {
    if (!client_.sleep(clock_error_ + std::chrono::milliseconds(2))) return {};
    std::erase_if(keys, [&](Key& key) { return !write(key, step); });
    std::ranges::move(await(keys, with_full_waits), std::back_inserter(wrong));
  }
  has_result_ |= !keys.empty();
  return wrong;
}

// Takes the keys that do not show what is expected within the settle time out of `keys`, and returns them.
QuietRound::Keys QuietRound::await(Keys& keys, bool with_full_waits) {
  const Nanos deadline = client_.now() + settle_time_;
  Keys waiting = std::exchange(keys, {});
  Nanos pause = with_full_waits ? settle_time_ : Nanos(0);
  for (bool is_last = false; !is_last && !waiting.empty();
       pause = std::clamp(2 * pause, kFirstPoll, settle_time_ / 5)) {
    if (!client_.sleep(std::min(pause, deadline - client_.now()))) break;
    is_last = client_.now() >= deadline;
    for (Key& key : std::exchange(waiting, {})) (shows_expected(key, is_last) ? keys : waiting).push_back(key);
  }
  return waiting;
}

// Finds the nodes that answer for the key, and returns whether they agree.
bool QuietRound::read_first(Key& key) {
  std::vector<Contents> answers;
  std::erase_if(key.readers, [&](size_t node) {
    const auto [outcome, value] = client_.carry_out(read_of(kind_, key.name, false), node);
    if (outcome == checkers::EventType::kOk) answers.push_back(key.shown = Contents::shown_by(value));
    return outcome != checkers::EventType::kOk;
  });
  return !answers.empty() && std::ranges::count(answers, key.shown) == std::ssize(answers);
}

bool QuietRound::shows_expected(Key& key, bool asks_all) {
  bool is_answered = false, is_right = true;
  for (const size_t node : key.readers) {
    const auto [outcome, value] = client_.carry_out(read_of(kind_, key.name, false), node);
    if (outcome != checkers::EventType::kOk) continue;
    is_answered = true;
    key.shown = Contents::shown_by(value);
    is_right = is_right && key.shown == key.expected;
    if (!is_right && !asks_all) break;
  }
  return is_answered && is_right;
}

// A follower may refuse writes. After an unanswered write, the key is never quiet again.
bool QuietRound::write(Key& key, size_t step) {
  const Operation operation = write_of(key, step);
  for (size_t attempt = 0; attempt < nodes_.size(); ++attempt) {
    const size_t node = nodes_[(key.first_writer + step + attempt) % nodes_.size()];
    if (unreliable_.contains(node)) continue;
    const auto [outcome, value] = client_.carry_out(operation, node);
    if (outcome == checkers::EventType::kFail) continue;
    if (outcome == checkers::EventType::kInfo) unreliable_.insert(node);
    key.expected = key.shown.after(operation.f, value);
    return outcome == checkers::EventType::kOk;
  }
  return false;
}

// It removes only what the round has added, because a stand-in may still have a copy of anything older.
Operation QuietRound::write_of(Key& key, size_t step) {
  const bool takes_away = step == kRemovalStep && !only_grows_;
  Operation operation;
  operation.kind = kind_;
  operation.key = key.name;
  if (has_members() && (step < kRemovalStep || only_grows_)) key.last_added = std::to_string(unused_number_++);
  usage_of(kind_).write_quietly({step, takes_away, deletes_, key.last_added}, operation);
  return operation;
}

}  // namespace workloads
