#include "harness/reconcile/search/advice.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "harness/reconcile/replay/replay.h"

namespace harness::reconcile {

namespace {

constexpr int kHistoriesForAdvice = 100;

struct Suspicion {
  Rules rules;
  std::string advice;  // continues "The program passes this history and 100 others"
};

// Asks for the kind that failed, whichever model checks the answers.
class UnderOldName : public Reconciler {
 public:
  UnderOldName(Reconciler& inner, const std::string& kind) : inner_(inner), kind_(kind) {}

  tl::expected<Answer, NoAnswer> ask(const Request& request) override {
    Request renamed = request;
    renamed.kind = kind_;
    return inner_.ask(renamed);
  }
  Json describe() override { return inner_.describe(); }
  void begin_history() override { inner_.begin_history(); }

 private:
  Reconciler& inner_;
  const std::string& kind_;
};

class Suspicions {
 public:
  Suspicions(const Rules& rules, const Outcome& smallest) : rules_(rules), smallest_(smallest) {}

  std::vector<Suspicion> all;

  void add_semantics(bool wants_contexts) {
    constexpr int64_t kLargeAmount = 1000;
    if (!rules_.local && !wants_contexts) {
      add("if an update acts on its replica's current state, as in most CRDT libraries, and not on what its client had "
          R"(read, as in Dynamo. If that is intended, declare "local": true, or add --local.)")
          .local = true;
    }
    if (is_laws(rules_.kind)) return;
    if (rules_.amounts.empty() &&
        any([](const Json& op) { return std::abs(op.value("amount", int64_t{0})) > kLargeAmount; })) {
      add(R"(with small amounts. If it is not meant for large ones, declare "amounts", or add --amounts 1,2,-1.)")
          .amounts = {1, 2, -1};
    }
    if (any([](const Json& op) { return op.value("ticks", 1) <= 0; })) {
      add("if each timestamp is later than all that its replica has seen. If yours always are, add --rising-times.")
          .rising_times = true;
    }
    if (rules_.kind == "map:lww-register" && any([](const Json& op) { return op["op"] == "delete"; }))
      add("if timestamps decide between a delete and a write. If that is intended, use --kind lww-map.").kind =
          "lww-map";
    if (rules_.kind != "text" && rules_.kind != "document") return;
    using enum Features::TextUnit;
    for (const auto& [unit, name] : {std::pair(kCodePoints, "code-points"), {kUtf16, "utf-16"}, {kUtf8, "utf-8"}}) {
      if (unit == rules_.features.text_unit) continue;
      add(fmt::format(R"(with another unit for indexes. If that is the right one, declare "text_unit": "{}".)", name))
          .features.text_unit = unit;
    }
  }

  // Only a shrunk history shows what the failure needs.
  void add_limits() {
    constexpr int kLongSeries = 4;  // shrinking turns shorter ones into single steps
    constexpr size_t kLeastTime = 10'000;
    size_t clock = 0;
    bool has_series = false;
    Names names;
    std::map<int, size_t> updates;
    for (const TakenStep& taken : smallest_.steps) {
      clock = std::max(clock, static_cast<size_t>(taken.step.clock));
      has_series |= taken.step.count >= kLongSeries;
      updates[taken.step.replica] += taken.operations.size();
      for (const Json& operation : taken.operations) {
        if (!is_laws(rules_.kind)) names.add(names_in(operation));
      }
    }
    // Shrinking has found that a tenth of the time is not enough.
    if (clock >= 10 * kLeastTime) add_limit({{"max_time", clock / 10}});
    if (clock / 10 > INT32_MAX) add_limit({{"max_time", INT32_MAX}});
    if (std::ranges::any_of(smallest_.steps, [](const TakenStep& taken) { return taken.step.actor > 0; }))
      add_limit({{"max_actor_number", 9}});
    if (!has_series) return add_names(other_than(plain_names(rules_.limits), names));
    if (const size_t items = std::max(names.items.size(), names.keys.size()); items >= kLongSeries)
      add_limit({{"max_items", items - 1}});
    add_limit(
        {{"max_updates", std::ranges::max_element(updates, {}, [](auto each) { return each.second; })->second - 1}});
  }

 private:
  template <typename Predicate>
  bool any(const Predicate& predicate) const {
    return std::ranges::any_of(
        smallest_.steps, [&](const TakenStep& taken) { return std::ranges::any_of(taken.operations, predicate); });
  }

  Rules& add(std::string advice) { return all.emplace_back(Suspicion{rules_, std::move(advice)}).rules; }

  void add_limit(const Json& limit) {
    Json merged = to_json(rules_.limits);
    merged.update(limit);
    const auto limits = parse_limits(merged);
    if (!limits) return;
    add(fmt::format(R"(within the limit {}. If it is not meant for more, add that to its "limits".)", limit.dump()))
        .limits = *limits;
  }

  void add_names(const Names& awkward) {
    constexpr size_t kLongName = 40;
    std::vector<std::string> names;
    for (const Role role : kRoles) names.insert(names.end(), (awkward.*role).begin(), (awkward.*role).end());
    if (names.empty()) return;
    const auto [shortest, longest] = std::ranges::minmax_element(names, {}, &std::string::size);
    if (shortest->empty()) add_limit({{"min_length", 1}});
    if (longest->size() > kLongName) add_limit({{"max_length", longest->size() - 1}});
    if (rules_.limits.alphabet.empty()) add_limit({{"alphabet", "abcdefghijklmnopqrstuvwxyz"}});
  }

  const Rules& rules_;
  const Outcome& smallest_;
};

bool passes(Reconciler& reconciler, const Rules& rules, Drawing drawing, const Outcome& smallest,
            const std::function<bool()>& stop) {
  if (replay(reconciler, rules, steps_of(smallest)).failure) return false;
  drawing.histories = kPlainHistories + kHistoriesForAdvice;
  Coverage coverage;
  for (int index = kPlainHistories; index < drawing.histories; ++index) {
    if (stop() || replay(reconciler, rules, draw_history(rules, drawing, {index}), &coverage).failure) return false;
  }
  return coverage.changes > 0;
}

}  // namespace

std::string advice_on(Reconciler& reconciler, const Rules& rules, const Drawing& drawing, const Finding& finding,
                      const SearchOptions& options) {
  if (finding.smallest.failure->cause == Failure::Cause::kTooLarge) return "";
  Suspicions suspicions(rules, finding.smallest);
  suspicions.add_semantics(options.wants_contexts);
  if (finding.shrunk) suspicions.add_limits();
  UnderOldName program(reconciler, rules.kind);
  for (const Suspicion& each : suspicions.all) {
    if (passes(program, each.rules, drawing, finding.smallest, options.stop))
      return fmt::format("The program passes this history and {} others {}", kHistoriesForAdvice, each.advice);
  }
  return "";
}

}  // namespace harness::reconcile
