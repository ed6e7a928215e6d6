#include "checkers/judge/other_readings.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "checkers/explain.h"
#include "checkers/input.h"
#include "checkers/packed_history.h"

namespace checkers {
namespace {

using ReadingDoubts = std::vector<const ReadingDoubt*>;
constexpr const char* kReadingPromise = "the verdict is the same for every plausible interpretation of the file";
constexpr size_t kMaxTries = 12;  // of each sort

ReadingFlags flags_of(const ReadingDoubts& doubts, ReadingFlags ReadingDoubt::*side) {
  ReadingFlags flags;
  for (const ReadingDoubt* doubt : doubts) flags.insert(flags.end(), (doubt->*side).begin(), (doubt->*side).end());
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
    ReadingDoubts together, alone;
    for (const ReadingDoubt& doubt : account_.doubts) {
      if (doubt.effect == (valid ? kStricter : kLaxer) && !is_initial(doubt)) together.push_back(&doubt);
      if (doubt.effect == kEither) alone.insert(alone.begin(), &doubt);
      if (doubt.effect == kRescue && !valid) alone.push_back(&doubt);
    }
    if (!together.empty()) extreme = judged(together);
    if (extreme && extreme->verdict != verdict_) {
      for (size_t i = 0; together.size() > 1 && i < std::min(together.size(), kMaxTries); ++i) {
        if (auto one = judged({together[i]}); one && one->verdict == extreme->verdict) return one;
      }
      return extreme;
    }
    for (size_t i = 0; i < std::min(alone.size(), kMaxTries); ++i) {
      ReadingDoubts doubts = together;
      std::erase_if(doubts,
                    [&](const ReadingDoubt* each) { return as_typed(each->as_read) == as_typed(alone[i]->as_read); });
      doubts.push_back(alone[i]);
      auto one = judged(doubts);
      if (one && (alone[i]->effect == kRescue ? one->verdict == Verdict::kValid : one->verdict != verdict_)) return one;
    }
    return std::nullopt;
  }

  std::optional<Other> extreme;  // the strictest reading of a valid history, or the laxest of an invalid one

 private:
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
        "specify what the operations mean, for example with {}; check in the program that wrote the history whether "
        "each is get, put, append, delete or cas (--skip NAME leaves one out)",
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
  const auto stricter = std::ranges::find(account.doubts, ReadingDoubt::Effect::kStricter, &ReadingDoubt::effect);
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

void withhold_verdict(const OtherReadings::Other& other, Draft& draft) {
  std::vector<std::string> reasons;
  for (const ReadingDoubt* doubt : other.doubts) reasons.push_back(doubt->why);
  const std::string flags = as_typed(flags_of(other.doubts, &ReadingDoubt::as_read));
  const std::string other_flags = as_typed(flags_of(other.doubts, &ReadingDoubt::other));
  const std::string_view verdict = to_string(draft.overall()), other_verdict = to_string(other.draft.overall());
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
      other_flags, flags);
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
  if (std::ranges::count(flags, "times", &ReadingFlag::name) > 0 ||
      ends_of_proofs(laxest.draft) == ends_of_proofs(draft))
    return;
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
    if (const auto other = others.find()) return withhold_verdict(*other, draft);
    if (others.extreme && verdict == Verdict::kInvalid) prefer_proofs_of(std::move(*others.extreme), draft);
  }
  if (draft.overall() == Verdict::kUnknown) advise(account, draft);
}

}  // namespace checkers
