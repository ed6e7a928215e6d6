#include "harness/search/reconcile/story.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/search/reconcile/json_program.h"

namespace harness::reconcile {

std::string sentence_of(const Rules& rules, const Model& model, const Json& operation, const std::string& actor) {
  if (is_laws(rules.kind)) return fmt::format("{} is done at {}", abbreviated(operation.dump()), actor);
  const std::string op = operation["op"];
  const std::string path = fmt::format("{}", fmt::join(operation.value("path", std::vector<std::string>()), "."));
  if (op == "delete") return fmt::format("key {} is deleted at {}", path, actor);
  const std::string where = fmt::format("{}at {}", path.empty() ? "" : "under " + path + " ", actor);
  const std::string item = operation.value("item", "");
  const bool tagged = model.removes_by_tags();
  if (op == "increment") return fmt::format("{} is added {}", operation["amount"].dump(), where);
  if (op == "add")
    return fmt::format("{} is added {}{}", item, where, tagged ? " with tag " + operation.value("tag", "") : "");
  if (op == "remove" && tagged) {
    const auto tags = operation["observed"].get<std::vector<std::string>>();
    return fmt::format("{} with tags {} is removed {}", item, fmt::join(tags, " "), where);
  }
  if (op == "remove") return fmt::format("{} is removed {}", item, where);
  if (op != "write") return fmt::format("the flag is {}d {}", op, where);
  return fmt::format("{} is written {}{}", operation.value("value", ""), where,
                     operation.contains("time") ? " with time " + operation["time"].dump() : "");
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
