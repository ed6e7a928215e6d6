#include "harness/reconcile/search/advice.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "harness/reconcile/base/text.h"
#include "harness/reconcile/models/edit_model.h"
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

  std::expected<Answer, NoAnswer> ask(const Request& request) override {
    Request renamed = request;
    renamed.kind = kind_;
    return inner_.ask(renamed);
  }
  Json describe() override { return inner_.describe(); }
  void begin_history() override { inner_.begin_history(); }
  std::expected<void, NoAnswer> end_history() override { return inner_.end_history(); }
  std::string show_state(const std::string& state) const override { return inner_.show_state(state); }
  std::string show_delta(const std::string& delta) const override { return inner_.show_delta(delta); }
  bool rehearse(const std::function<void()>& work) override { return inner_.rehearse(work); }

 private:
  Reconciler& inner_;
  const std::string& kind_;
};

std::string declaring(const char* field, const std::string& value, bool in_library) {
  return in_library ? fmt::format(R"(add {{"{}", {}}} to the adapter's `description`)", field, value)
                    : fmt::format(R"(declare "{}": {})", field, value);
}

bool passes_with(Reconciler& reconciler, Rules rules, const Features& features, const Outcome& smallest) {
  rules.features = features;
  return !replay(reconciler, rules, steps_of(smallest)).failure;
}

std::string advice_on_undo(Reconciler& reconciler, const Rules& rules, const Outcome& smallest, bool in_library) {
  const size_t length = smallest.steps.size();
  const bool has_no_effect = length > 1 && smallest.steps.back().step.operation == Json{{"op", "undo"}} &&
                             smallest.steps.back().shows == smallest.steps[length - 2].shows;
  if (!has_no_effect || smallest.failure->cause != Failure::Cause::kWrongValue) return "";
  Features shallow = rules.features;
  for (shallow.undo_depth = length / 2; shallow.undo_depth > 0; --shallow.undo_depth) {
    if (!passes_with(reconciler, rules, shallow, smallest)) continue;
    return fmt::format("This history passes if only the last {} can be undone. If that is intended, {}.",
                       counted(static_cast<int64_t>(shallow.undo_depth), "edit"),
                       declaring("undo_depth", std::to_string(shallow.undo_depth), in_library));
  }
  return "";
}

// An edit of a container that has just vanished may crash. Read after each edit, the same history shows the cause.
std::string advice_on_empty(Reconciler& reconciler, const Rules& rules, const Outcome& smallest, bool in_library) {
  const auto lacks_empty = [](const Outcome& outcome) {
    return outcome.failure && outcome.failure->expected.is_object() &&
           differ_only_in_empty(outcome.failure->expected, outcome.failure->shown);
  };
  std::vector<Step> singles = steps_of(smallest);
  for (Step& step : singles) step.joined = step.unread = false;
  Features vanishing = rules.features;
  if (std::exchange(vanishing.empty_vanish, true)) return "";
  if (!lacks_empty(smallest) && !lacks_empty(replay(reconciler, rules, singles))) return "";
  if (!passes_with(reconciler, rules, vanishing, smallest)) return "";
  return fmt::format("This history passes if empty maps, lists and texts need not be shown. If that is intended, {}.",
                     declaring("empty_containers", R"("vanish")", in_library));
}

class Suspicions {
 public:
  Suspicions(const Rules& rules, const Outcome& smallest, bool in_library)
      : rules_(rules), smallest_(smallest), in_library_(in_library) {}

  std::vector<Suspicion> all;

  void add_semantics(bool wants_contexts) {
    constexpr int64_t kLargeAmount = 1000;
    if (!rules_.local && !wants_contexts) {
      add("if an update acts on its replica's current state, as in most CRDT libraries, and not on what its client had "
          "read, as in Dynamo. If that is intended, " +
          declare("local", "true") + (in_library_ ? "." : ", or add --local."))
          .local = true;
    }
    if (is_laws(rules_.kind)) return;
    if (rules_.amounts.empty() &&
        any([](const Json& op) { return std::abs(op.value("amount", int64_t{0})) > kLargeAmount; })) {
      add("with small amounts. If it is not meant for large ones, " +
          (in_library_ ? declare("amounts", "{1, 2, -1}") + "." : R"(declare "amounts", or add --amounts 1,2,-1.)"))
          .amounts = {1, 2, -1};
    }
    if (any([](const Json& op) { return op.value("ticks", 1) <= 0; })) {
      add(fmt::format("if each timestamp is later than all that its replica has seen. If yours always are, {}.",
                      in_library_ ? "set the option `.rising_times = true`" : "add --rising-times"))
          .rising_times = true;
    }
    if (rules_.kind == "map:lww-register" && any([](const Json& op) { return op["op"] == "delete"; }))
      add(fmt::format("if timestamps decide between a delete and a write. If that is intended, use {}.",
                      in_library_ ? R"(`.kind = "lww-map"`)" : "--kind lww-map"))
          .kind = "lww-map";
    if (rules_.kind != "text" && rules_.kind != "document") return;
    using enum Features::TextUnit;
    for (const auto& [unit, name] : {std::pair(kCodePoints, "code-points"), {kUtf16, "utf-16"}, {kUtf8, "utf-8"}}) {
      if (unit == rules_.features.text_unit) continue;
      add(fmt::format("with another unit for indexes. If that is the right one, {}.",
                      declare("text_unit", Json(name).dump())))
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

  std::string declare(const char* field, const std::string& value) const {
    return declaring(field, value, in_library_);
  }
  Rules& add(std::string advice) { return all.emplace_back(Suspicion{rules_, std::move(advice)}).rules; }

  void add_limit(const Json& limit) {
    Json merged = to_json(rules_.limits);
    merged.update(limit);
    const auto limits = parse_limits(merged);
    if (!limits) return;
    const std::string how =
        in_library_ ? declare("limits", fmt::format(R"({{{{"{}", {}}}}})", limit.begin().key(), limit.front().dump()))
                    : R"(add that to its "limits")";
    add(fmt::format("within the limit {}. If it is not meant for more, {}.", limit.dump(), how)).limits = *limits;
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
  const bool in_library_;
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
  // A library may need both declarations, or have a bug besides. So these are tested only on the finding's own history.
  for (const auto advise : {advice_on_undo, advice_on_empty}) {
    std::string advice =
        rules.kind == "document" ? advise(reconciler, rules, finding.smallest, options.in_library) : "";
    if (!advice.empty()) return advice;
  }
  Suspicions suspicions(rules, finding.smallest, options.in_library);
  suspicions.add_semantics(options.wants_contexts);
  if (finding.shrunk) suspicions.add_limits();
  UnderOldName program(reconciler, rules.kind);
  for (const Suspicion& each : suspicions.all) {
    if (passes(program, each.rules, drawing, finding.smallest, options.stop))
      return fmt::format("The {} passes this history and {} others {}", options.in_library ? "type" : "program",
                         kHistoriesForAdvice, each.advice);
  }
  return "";
}

}  // namespace harness::reconcile
