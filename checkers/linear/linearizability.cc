// Splits a history by key, judges each key with the algorithm that fits it, and combines the answers.
#include "checkers/linear/linearizability.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <optional>

#include "checkers/linear/log_register.h"
#include "checkers/linear/search_finding.h"
#include "checkers/linear/zones.h"

namespace checkers::linear {
namespace {

using Positions = std::span<const uint32_t>;

// Operations that must be judged together: those of one key, or of several keys that transactions tie together.
struct Part {
  int32_t key = 0;  // the lowest key in this group of operations
  Positions positions;
  unsigned kinds = 0;  // one bit for each Kind that occurs

  bool has(Kind kind) const { return (kinds >> static_cast<unsigned>(kind) & 1u) != 0; }
};

struct Judged {
  bool by_zones = false;
  uint64_t configurations = 0;
  std::optional<Finding> finding;
  std::optional<Undecided> undecided;
};

// Groups the keys that share a transaction (union-find). Without transactions, every key is its own group.
class Ties {
 public:
  explicit Ties(const History& history) : history_(history) {
    for (const Operation& operation : history.operations) {
      if (operation.kind != Kind::kTransaction) continue;
      for (Value i = 1; i < operation.expected; ++i) {
        const int32_t a = root(step(operation, 0).key), b = root(step(operation, i).key);
        if (a != b) above_[std::max(a, b)] = std::min(a, b);
      }
    }
  }

  int32_t key_of(const Operation& operation) {
    if (operation.kind == Kind::kTransaction && operation.expected > 0) return root(step(operation, 0).key);
    return above_.empty() ? operation.key : root(operation.key);
  }

 private:
  const Step& step(const Operation& operation, Value i) const {
    return history_.steps[static_cast<size_t>(operation.value + i)];
  }
  int32_t root(int32_t key) {
    for (auto found = above_.find(key); found != above_.end(); found = above_.find(key)) key = found->second;
    return key;
  }

  const History& history_;
  std::map<int32_t, int32_t> above_;
};

// Splits the operations into groups that can be checked independently (see Part). Within a group, the operations are in
// order of `called`.
class Parts {
 public:
  explicit Parts(const History& history) {
    const std::vector<Operation>& operations = history.operations;
    Ties ties(history);
    std::vector<Key> keys;
    for (const Operation& operation : operations) {
      const auto number = static_cast<size_t>(ties.key_of(operation));
      if (number >= keys.size()) keys.resize(number + 1);
      Key& key = keys[number];
      ++key.size;
      key.kinds |= 1u << static_cast<unsigned>(operation.kind);
      key.sorted = key.sorted && key.last_called <= operation.called;
      key.last_called = operation.called;
    }
    uint32_t end = 0;
    for (Key& key : keys) {
      key.next = end;
      end += key.size;
    }
    positions_.resize(operations.size());
    for (uint32_t i = 0; i < operations.size(); ++i) {
      positions_[keys[static_cast<size_t>(ties.key_of(operations[i]))].next++] = i;
    }
    const auto earlier = [&](uint32_t a, uint32_t b) { return operations[a].called < operations[b].called; };
    for (size_t number = 0; number < keys.size(); ++number) {
      const Key& key = keys[number];
      if (key.size == 0) continue;
      const auto last = positions_.begin() + key.next, first = last - key.size;
      if (!key.sorted) std::stable_sort(first, last, earlier);
      parts_.push_back({static_cast<int32_t>(number), Positions(first, last), key.kinds});
    }
  }

  const std::vector<Part>& all() const { return parts_; }

 private:
  struct Key {
    uint32_t size = 0, next = 0;
    unsigned kinds = 0;
    bool sorted = true;
    int64_t last_called = std::numeric_limits<int64_t>::min();
  };

  std::vector<uint32_t> positions_;
  std::vector<Part> parts_;
};

template <typename Model>
Judged judge_by_search(const History& history, const Part& part, Model model, Budget& budget, uint64_t most) {
  constexpr bool kIsRegister = std::is_same_v<Model, RegisterModel>;
  Judged judged;
  const SearchAnswer answer = search(model, budget, most);
  judged.configurations = answer.configurations;
  if (answer.verdict == SearchAnswer::Verdict::kNoOrder) {
    judged.finding = explain_search(history, part.positions, kIsRegister, answer, budget);
  } else if (answer.verdict == SearchAnswer::Verdict::kUndecided) {
    judged.undecided = {part.key, part.positions.size(), history.operations[answer.stuck].returned, answer.passed};
  }
  return judged;
}

// Prefetches a key's operations into the CPU cache. They lie far apart in memory if the history has thousands of keys.
void fetch(const History& history, Positions positions) {
  if (positions.size() > 4096) return;
  for (const uint32_t position : positions) __builtin_prefetch(&history.operations[position]);
}

Judged judge_part(const History& history, const Part& part, Budget& budget, uint64_t most) {
  fetch(history, part.positions);
  if (!part.has(Kind::kAppend) && !part.has(Kind::kTransaction)) {
    ZoneAnswer zones = judge_by_zones(history.operations, part.positions, history.initial);
    if (zones.applies) return {true, 0, std::move(zones.finding), {}};
    RegisterModel model(history.operations, part.positions, history.initial);
    if (const auto reader = model.finds_unwritten()) {
      const int64_t seen_at = history.operations[*reader].returned;
      return {false, 0, unwritten(history.operations, part.positions, *reader, seen_at), {}};
    }
    return judge_by_search(history, part, std::move(model), budget, most);
  }
  if (part.has(Kind::kAppend)) {
    LogRegister translated = as_register(history, part.positions);
    if (translated.finding) return {true, 0, std::move(translated.finding), {}};
    if (translated.applies) {
      std::vector<uint32_t> all(translated.operations.size());
      std::iota(all.begin(), all.end(), 0u);
      ZoneAnswer zones = judge_by_zones(translated.operations, all, translated.initial, kAppended);
      if (zones.finding) {
        for (uint32_t& position : zones.finding->operations) position = part.positions[position];
      }
      return {true, 0, std::move(zones.finding), {}};
    }
  }
  return judge_by_search(history, part, GeneralModel(history, part.positions), budget, most);
}

}  // namespace

Answer check(const History& history, const CheckOptions& how) {
  const Parts parts(history);
  // Check the largest groups of operations first, so that the threads finish at about the same time.
  std::vector<uint32_t> order(parts.all().size());
  std::iota(order.begin(), order.end(), 0u);
  std::stable_sort(order.begin(), order.end(), [&](uint32_t a, uint32_t b) {
    return parts.all()[a].positions.size() > parts.all()[b].positions.size();
  });

  Budget budget(how, history.operations.size());
  std::vector<Judged> judged(order.size());
  // Hard keys wait for a second round. Otherwise they could use up the budget, and hide a plain violation of the next.
  for (const bool last : {order.size() == 1, true}) {
    constexpr uint64_t kEasy = 20'000, kEasyPerOperation = 64;  // configurations
    how.run(order.size(), [&](size_t i) {
      const Part& part = parts.all()[order[i]];
      Judged& key = judged[order[i]];
      if (!budget.spent()) {
        key = judge_part(history, part, budget, last ? kNoLimit : kEasy + kEasyPerOperation * part.positions.size());
      } else if (!key.undecided) {
        key.undecided = {part.key, part.positions.size(), std::numeric_limits<int64_t>::min()};
      }
      if (last || !key.undecided) budget.advance(std::ssize(part.positions));
    });
    std::erase_if(order, [&](uint32_t part) { return !judged[part].undecided; });
    if (last || order.empty()) break;
  }

  Answer answer;
  answer.keys = judged.size();
  for (size_t i = 0; i < judged.size(); ++i) {
    Judged& key = judged[i];
    answer.keys_by_zones += key.by_zones;
    answer.configurations += key.configurations;
    if (key.undecided) answer.undecided.push_back(*key.undecided);
    if (!key.finding) continue;
    answer.violations.push_back({key.finding->anomaly,
                                 parts.all()[i].key,
                                 {key.finding->operations.begin(), key.finding->operations.end()},
                                 std::move(key.finding->because),
                                 key.finding->is_excerpt});
  }
  if (!answer.undecided.empty()) {
    answer.verdict = Answer::Verdict::kUnknown;
    answer.shortage = budget.shortage();
    answer.advice = budget.advice();
  }
  if (!answer.violations.empty()) answer.verdict = Answer::Verdict::kViolated;
  return answer;
}

}  // namespace checkers::linear
