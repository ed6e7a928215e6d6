#include "checkers/judge/other_readings.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "checkers/base/spelling.h"
#include "checkers/explain.h"
#include "checkers/input.h"
#include "checkers/linear/fields.h"
#include "checkers/packed_history.h"

namespace checkers {
namespace {

using ReadingDoubts = std::vector<const ReadingDoubt*>;
constexpr const char* kReadingPromise = "the verdict is the same for every plausible interpretation of the file";
constexpr size_t kMaxTries = 12;  // of each sort
constexpr std::string_view kFieldsThatCheckersRead = " version offset observed rebalancelog ";
constexpr size_t kMaxChoices = 4;  // all their combinations are tried

ReadingFlags flags_of(const ReadingDoubts& doubts, ReadingFlags ReadingDoubt::*side) {
  ReadingFlags flags;
  for (const ReadingDoubt* doubt : doubts) {
    for (const ReadingFlag& flag : doubt->*side) {
      if (std::ranges::count(flags, flag) == 0) flags.push_back(flag);
    }
  }
  return flags;
}

// Readings are compared by what they show about the store, even if under one of them some kind of operation never
// succeeded.
Verdict verdict_on_data(const Draft& draft) {
  Draft rest;
  for (const Result& result : draft.results) {
    if (result.checker != "stats" || result.verdict != Verdict::kUnknown)
      rest.results.emplace_back().verdict = result.verdict;
  }
  return rest.overall();
}

class OtherReadings {
 public:
  struct Other {
    ReadingDoubts doubts;
    Draft draft = {};
    Verdict verdict = verdict_on_data(draft);
  };

  OtherReadings(const RowAccount& account, const Reading& reading, const CheckOptions& how, Verdict verdict)
      : account_(account), reading_(reading), how_(how), verdict_(verdict), deadline_(how.now() + how.time_budget) {}

  // Returns a reading with another verdict. Doubts that all push the verdict the same way are tried at once: if that
  // changes nothing, no part of them does.
  std::optional<Other> find() {
    using enum ReadingDoubt::Effect;
    const bool valid = verdict_ == Verdict::kValid;
    ReadingDoubts together, choices, rescues;
    for (const ReadingDoubt& doubt : account_.doubts) {
      if (doubt.effect == (valid ? kStricter : kLaxer) && !is_initial(doubt)) together.push_back(&doubt);
      if (doubt.effect == kEither || (doubt.effect == kSuccess && valid)) choices.push_back(&doubt);
      if (doubt.effect == kRescue && !valid && rescues.size() < kMaxTries) rescues.push_back(&doubt);
    }
    // The first rule that fits a row counts, and an answer "no" is stricter than a failure.
    std::ranges::stable_partition(together, [](const ReadingDoubt* each) { return each->other[0].name != "failed"; });
    if (!together.empty()) extreme = judged(together);
    if (!extreme || extreme->verdict != verdict_) {
      for (size_t i = 0; together.size() > 1 && i < std::min(together.size(), kMaxTries); ++i) {
        auto one = judged({together[i]});
        if (one && (extreme ? one->verdict == extreme->verdict : one->verdict != verdict_)) return one;
      }
      if (extreme) return extreme;
      together.clear();
    }
    if (choices.size() > kMaxChoices) return Other{choices};
    for (unsigned chosen = 1; chosen < 1U << choices.size(); ++chosen) {
      ReadingDoubts doubts = together;
      for (size_t i = 0; i < choices.size(); ++i) {
        if ((chosen >> i & 1) != 0) choose(choices[i], doubts);
      }
      if (auto one = judged(doubts); one && one->verdict != verdict_) return one;
    }
    for (const ReadingDoubt* rescue : rescues) {
      ReadingDoubts doubts = together;
      choose(rescue, doubts);
      if (auto one = judged(doubts); one && one->verdict == Verdict::kValid) return one;
    }
    return std::nullopt;
  }

  std::optional<Other> extreme;  // the strictest reading of a valid history, or the laxest of an invalid one

 private:
  // Adds `choice` in place of the other doubts about the same thing.
  static void choose(const ReadingDoubt* choice, ReadingDoubts& doubts) {
    std::erase_if(doubts,
                  [&](const ReadingDoubt* each) { return as_typed(each->as_read) == as_typed(choice->as_read); });
    doubts.push_back(choice);
  }

  // With --initial, the user has said what a key shows before its first write.
  bool is_initial(const ReadingDoubt& doubt) const {
    return how_.initial && doubt.other[0].name == "absent" && doubt.as_read[0].name == "ok";
  }

  // A reading that makes no history, or none that a checker understands, is not plausible.
  std::optional<Other> judged(const ReadingDoubts& doubts) const {
    RowAccount other;
    other.table = account_.table;
    other.given = account_.given;
    for (const ReadingFlag& flag : flags_of(doubts, &ReadingDoubt::other)) other.given.set(flag);
    auto packed = read_rows(other, reading_);
    if (how_.stopped()) return Other{doubts};
    if (!packed) return std::nullopt;
    CheckOptions how = how_;
    how.time_budget = std::max(deadline_ - how_.now(), how_.time_budget / 100);
    std::optional<Draft> draft = run_checkers(*packed, how);
    if (!draft) draft = run_checkers(unpack(std::move(*packed)), how);
    if (verdict_ == Verdict::kValid && verdict_on_data(*draft) == Verdict::kUnknown &&
        std::ranges::any_of(draft->results, &Result::refused))
      return std::nullopt;
    return Other{doubts, std::move(*draft)};
  }

  const RowAccount& account_;
  const Reading& reading_;
  const CheckOptions& how_;
  const Verdict verdict_;
  const Nanos deadline_;
};

// For a verdict that is unknown anyway: the flags that may help, or "".
std::string advice_on_reading(const RowAccount& account, const Draft& draft) {
  if (draft.data_type.name.empty() && !account.suggested.empty())
    return fmt::format(
        "specify what the operations mean with {}; check in the program that wrote the history whether "
        "each NAME is get, put, append, delete or cas (--skip NAME leaves one out)",
        as_typed(account.suggested));
  for (const auto& [path, rows] : account.ignored) {
    const std::string name = path.substr(path.rfind('.') + 1);
    const auto names_it = [&](const Result& result) {
      return result.obstacle.field == name || result.obstacle.field.ends_with("_" + name);
    };
    const bool may_be_key = !account.fields.has(FieldRole::kKey) && std::cmp_greater_equal(rows, account.pairs.size());
    if (std::ranges::any_of(draft.results, names_it))
      return fmt::format("pass {} if that field does not matter, or give it a role, as in {}",
                         as_typed({{"ignore", path}}), as_typed({{"field", (may_be_key ? "key=" : "output=") + path}}));
  }
  if (account.fields.has(FieldRole::kKey) && draft.data_type.reads_have_argument)
    return "if the store does not use the value that your reads carry, pass " + as_typed({{"ignore", kInputOfReads}});
  const auto lacks_meaning = [](const Result& result) { return result.obstacle.kind == Unknown::kUnreadAnswer; };
  if (std::ranges::any_of(draft.results, lacks_meaning))
    return "specify what that answer means: --refused TEXT if the store rejected the operation, --failed TEXT or "
           "--unknown TEXT for an error (in TEXT, * stands for anything, as in '*conflict*')";
  if (draft.data_type.name.empty() && !account.ignored.empty())
    return "name the fields that are written and read with --field input=PATH and --field output=PATH, and the "
           "operations with --operation NAME=get, put, append, delete or cas; to use your own model, pass --model "
           "./PROGRAM";
  auto stricter = std::ranges::find(account.doubts, ReadingDoubt::Effect::kSuccess, &ReadingDoubt::effect);
  if (stricter == account.doubts.end())
    stricter = std::ranges::find(account.doubts, ReadingDoubt::Effect::kStricter, &ReadingDoubt::effect);
  return stricter == account.doubts.end() ? ""
                                          : fmt::format("{}: if so, pass {}", stricter->why, as_typed(stricter->other));
}

void advise(const RowAccount& account, Draft& draft) {
  const std::string advice = advice_on_reading(account, draft);
  if (advice.empty()) return;
  const auto unknown = std::ranges::find(draft.results, Verdict::kUnknown, &Result::verdict);
  if (unknown != draft.results.end()) {
    const bool replaces = unknown->advice.empty() || unknown->refused;
    unknown->advice = advice + (replaces ? "" : "; or " + unknown->advice);
    return;
  }
  Result& result = draft.results.emplace_back(result_of(kReadingResult, kReadingPromise));
  result.summary =
      "some fields in the history file were not recognised, and may affect the verdict; see the next step below";
  result.doubt(Unknown::kUnreadField, advice);
}

void withhold_verdict(const RowAccount& account, const OtherReadings::Other& other, Draft& draft) {
  std::vector<std::string> reasons;
  for (const ReadingDoubt* doubt : other.doubts) reasons.push_back(doubt->why);
  const std::string flags = as_typed(flags_of(other.doubts, &ReadingDoubt::as_read));
  const std::string other_flags = as_typed(flags_of(other.doubts, &ReadingDoubt::other));
  const std::string_view verdict = to_string(draft.overall()), other_verdict = to_string(other.draft.overall());
  std::string further;  // a word may have more than two meanings
  for (const ReadingDoubt& doubt : account.doubts) {
    if (as_typed(doubt.as_read) == flags && as_typed(doubt.other) != other_flags)
      further += " or " + as_typed(doubt.other);
  }
  for (Result& each : draft.results) {
    if (each.verdict != Verdict::kValid && each.verdict != Verdict::kInvalid) continue;
    each.withdraw(Unknown::kUnclearMeaning, "");
    each.summary =
        "the meaning of a value or field in the file is unclear (see below); with one meaning, " + each.summary;
  }
  Result& result = draft.results.emplace_back(result_of(kReadingResult, kReadingPromise));
  result.summary = fmt::format("{}. The verdict depends on how the file is read: it is {} with {}, and {} with {}",
                               excerpt(join(reasons, "; ")), verdict, flags, other_verdict, other_flags);
  result.advice = fmt::format(
      "the verdict depends on what a value or field in your file means: pass either {} or {}, whichever is true of "
      "your client (harness check --help-all explains these flags)",
      other_flags, flags + further);
  result.obstacle.kind = Unknown::kUnclearMeaning;
  result.details = Map{{"readings", List{Map{{"flags", flags}, {"verdict", verdict}},
                                         Map{{"flags", other_flags}, {"verdict", other_verdict}}}}};
}

std::vector<int64_t> ends_of_proofs(const Draft& draft) {
  std::vector<int64_t> events;
  for (const Result& result : draft.results) {
    for (const Witness& witness : result.witnesses)
      events.push_back(witness.events.empty() ? 0 : witness.events.back());
  }
  return events;
}

// A proof must not rest on a guess either. Those of the laxest reading hold in all, and number their events alike
// unless it has other times.
void prefer_proofs_of(OtherReadings::Other laxest, Draft& draft) {
  const ReadingFlags flags = flags_of(laxest.doubts, &ReadingDoubt::other);
  const auto has = [&flags](std::string_view name) { return std::ranges::count(flags, name, &ReadingFlag::name) > 0; };
  if (has("times") || (!has("values") && ends_of_proofs(laxest.draft) == ends_of_proofs(draft))) return;
  draft = std::move(laxest.draft);
  for (Result& result : draft.results) {
    if (result.verdict == Verdict::kInvalid) result.summary += ", even with " + as_typed(flags);
  }
}

}  // namespace

void confirm_reading(const RowAccount& account, const Reading& reading, const CheckOptions& how, Draft& draft) {
  if (!account.table) return;
  if (const Verdict verdict = verdict_on_data(draft); verdict != Verdict::kUnknown) {
    OtherReadings others(account, reading, how, verdict);
    if (const auto other = others.find()) return withhold_verdict(account, *other, draft);
    if (others.extreme && verdict == Verdict::kInvalid) prefer_proofs_of(std::move(*others.extreme), draft);
  }
  if (draft.overall() == Verdict::kUnknown) advise(account, draft);
}

bool may_stumble_over_fields(const Draft& draft) {
  return draft.overall() == Verdict::kUnknown && std::ranges::any_of(draft.results, [](const Result& result) {
           return result.refused || result.obstacle.kind == Unknown::kUnreadField;
         });
}

void ignore_fields_of_completions(const History& history, const CheckOptions& how, Draft& draft) {
  if (!may_stumble_over_fields(draft) || !history.test.workload.empty() || how.step_model) return;
  History plain = history;
  linear::FieldNames names;
  std::map<std::string, int64_t> ignored;
  std::map<int64_t, const Event*> invocations;  // by process
  for (Event& event : plain.events) {
    if (event.type == EventType::kInvoke) invocations[event.process] = &event;
    if (event.type != EventType::kOk && event.type != EventType::kFail) continue;
    const auto call = invocations.find(event.process);
    Map kept;
    for (const auto& [name, value] : event.fields.map()) {
      const bool is_stray_error = event.type == EventType::kOk && has_word_of(name, " error exception ");
      const bool stays = (names.kind_of(name) == linear::FieldNames::Kind::kBookkeeping && !is_stray_error) ||
                         is_word_of(folded(name), kFieldsThatCheckersRead) ||
                         (call != invocations.end() && call->second->fields[name] == value);
      if (stays) {
        kept.emplace_back(name, value);
      } else {
        ++ignored[name];
      }
    }
    event.fields = kept.empty() ? Value() : Value(std::move(kept));
  }
  if (ignored.empty()) return;
  Draft without = run_checkers(plain, how);
  if (without.overall() != Verdict::kValid) return;
  draft = std::move(without);
  for (const auto& [name, count] : ignored) draft.results.front().leave_out(Gap::kIgnoredField, count, name);
}

}  // namespace checkers
