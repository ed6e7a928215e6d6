#include "harness/reconcile/replay/story.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/reconcile/base/text.h"

namespace harness::reconcile {

std::string sentence_of(const Rules& rules, const Model& model, const Json& operation, const std::string& actor) {
  if (is_laws(rules.kind)) return fmt::format("{} is done at {}", abbreviated(operation.dump()), actor);
  const std::string op = operation["op"];
  std::vector<std::string> keys = operation.value("path", std::vector<std::string>());
  std::ranges::transform(keys, keys.begin(), printed_name);
  const std::string path = fmt::format("{}", fmt::join(keys, "."));
  const std::string time = operation.contains("time") ? " with time " + operation["time"].dump() : "";
  if (op == "delete") return fmt::format("key {} is deleted at {}{}", path, actor, time);
  const std::string where = fmt::format("{}at {}", path.empty() ? "" : "under " + path + " ", actor);
  const std::string item = printed_name(operation.value("item", ""));
  const bool tagged = model.removes_by_tags();
  if (op == "increment") return fmt::format("the counter is incremented by {} {}", operation["amount"].dump(), where);
  if (op == "add")
    return fmt::format("{} is added {}{}", item, where, tagged ? " with tag " + operation.value("tag", "") : "");
  if (op == "remove" && tagged) {
    const auto tags = operation["observed"].get<std::vector<std::string>>();
    return fmt::format("{} with tags {} is removed {}", item, abbreviated(fmt::format("{}", fmt::join(tags, " "))),
                       where);
  }
  if (op == "remove") return fmt::format("{} is removed {}", item, where);
  if (op != "write") return fmt::format("the flag is {}d {}", op, where);
  return fmt::format("{} is written {}{}", printed_name(operation.value("value", "")), where, time);
}

std::string sentence_of_series(const std::string& first, const std::string& last, int count) {
  if (first == last) return fmt::format("{}, {} times", first, count);
  return fmt::format("{}, and so on until {} ({} updates)", first, last, count);
}

std::string remark_on_answer(const TakenStep& taken, const std::string& reason) {
  if (taken.step.count > 1)
    return taken.refusals == 0 ? "" : fmt::format(", with {}", counted(taken.refusals, "refusal"));
  if (taken.refusals > 0) return ", but it is refused" + (reason.empty() ? "" : ": " + abbreviated(reason));
  if (taken.result.is_null()) return "";
  return ", and returns " + abbreviated(taken.result.dump(-1, ' ', false, Json::error_handler_t::replace));
}

std::span<const TakenStep> steps_to_print(const Outcome& outcome) {
  if (outcome.failure && outcome.failure->cause == Failure::Cause::kTooLarge) return {};
  return outcome.steps;
}

std::string story_of(const Outcome& outcome) {
  std::string story;
  for (const TakenStep& taken : steps_to_print(outcome)) story += taken.text + "\n";
  return outcome.failure ? story + outcome.failure->text + "\n" : story;
}

}  // namespace harness::reconcile
