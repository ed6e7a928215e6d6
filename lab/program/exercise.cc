#include "lab/program/exercise.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>

#include "harness/base/shell.h"
#include "harness/systems/program/toml_fields.h"
#include "lab/program/costs.h"

namespace harness::lab {

namespace fs = std::filesystem;

namespace {

constexpr const char* kDescription = "exercise.toml";
constexpr int kMinCheckSeconds = 5, kMaxCheckSeconds = 3600;
constexpr int kMostPoints = 1000;
constexpr int kMostRuns = 1'000'000;
constexpr int kMostCost = 1'000'000'000;

bool is_lab(const fs::path& folder) {
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(folder, ignored)) {
    if (fs::exists(entry.path() / kDescription, ignored)) return true;
  }
  return false;
}

// `command` and `common_flags` are what all scenarios of the exercise share.
std::string read_scenarios(Fields& of_step, const std::string& command, const std::string& common_flags, Step& step) {
  for (const toml::table* each : of_step.sections("scenarios")) {
    Fields fields(*each, "step.scenarios.");
    StepScenario& scenario = step.scenarios.emplace_back();
    std::string arguments, flags;
    fields.text("run", arguments);
    fields.text("tries", scenario.tries);
    fields.text("flags", flags);
    fields.number("seeds", 1, kMostRuns, scenario.seeds);
    if (std::string error = fields.error(); !error.empty()) return error;
    if (command.empty())
      return "a step has scenarios, so the exercise must name their program: scenarios = \"COMMAND\"";
    if (scenario.tries.empty())
      return fmt::format("line {}: step.scenarios.tries is missing", each->source().begin.line);
    scenario.flags = words_of(fmt::format("{} {}", common_flags, flags));
    scenario.flags.insert(scenario.flags.end(), {"--scenario", fmt::format("{} {}", command, arguments)});
  }
  return "";
}

std::string read(const toml::table& table, Exercise& exercise) {
  Fields fields(table, "");
  for (const auto& [name, text] : {std::pair("title", &exercise.title), std::pair("promise", &exercise.promise),
                                   std::pair("paper", &exercise.paper), std::pair("hours", &exercise.hours),
                                   std::pair("predict", &exercise.predict)}) {
    fields.text(name, *text);
    if (text->empty() && fields.error_so_far().empty()) return fmt::format("{} is missing", name);
  }
  fields.one_of("kind", {"node", "merge", "placement", "plugin", "schedules", "answers"}, exercise.kind);
  if (exercise.kind == "plugin") fields.one_of("role", kRoles, exercise.role);
  if (exercise.kind == "answers") fields.text("schedule", exercise.schedule);
  fields.text("essay", exercise.essay);
  fields.text("source", exercise.source);
  if (exercise.source.find('/') != std::string::npos)
    fields.refuse("source", "must be the name of an exercise's folder in this lab");
  std::string scenario_flags;
  if (exercise.kind == "node") {
    fields.text("invariants", exercise.invariants);
    fields.text("scenarios", exercise.scenarios);
    fields.text("scenario-flags", scenario_flags);
  }
  fields.number("check-seconds", kMinCheckSeconds, kMaxCheckSeconds, exercise.check_seconds);
  fields.number("any-language", 1, 99, exercise.any_language);
  fields.words("hints", exercise.hints);
  fields.section("solutions");  // only the project's tests read this section
  std::vector<std::string> costs;
  for (const Cost& cost : all_costs()) costs.emplace_back(cost.name);
  for (const toml::table* each : fields.sections("step")) {
    Fields of_step(*each, "step.");
    Step& step = exercise.steps.emplace_back();
    std::string flags;
    of_step.text("promise", step.promise);
    of_step.number("points", 0, kMostPoints, step.points);
    of_step.number("runs", exercise.kind == "node" ? 0 : 1, kMostRuns, step.runs);
    of_step.number("check-runs", 1, kMostRuns, step.check_runs);
    of_step.text("flags", flags);
    step.flags = words_of(flags);
    if (exercise.kind == "plugin" || exercise.kind == "node") {
      of_step.words("schedules", step.schedules);
      of_step.text("checker", step.checker);
    }
    if (exercise.kind == "node") of_step.words("repeats", step.repeats);
    if (exercise.kind == "plugin") {
      of_step.one_of("cost", costs, step.cost);
      of_step.number("at-most", 0, kMostCost, step.at_most);
    }
    if (std::string error = read_scenarios(of_step, exercise.scenarios, scenario_flags, step); !error.empty())
      return error;
    if (std::string error = of_step.error(); !error.empty()) return error;
    if (step.runs == 0 && step.schedules.empty() && step.scenarios.empty() && step.repeats.empty())
      return "a step with runs = 0 needs schedules or scenarios";
  }
  if (std::string error = fields.error(); !error.empty()) return error;
  if (exercise.kind.empty()) return "kind is missing";
  return exercise.steps.empty() ? "there is no [[step]]" : "";
}

// Call this for later exercises first, or they would get twice what an earlier one repeats.
std::expected<void, std::string> add_repeats(Exercise& exercise, const std::vector<Exercise>& all) {
  for (Step& step : exercise.steps) {
    for (const std::string& name : step.repeats) {
      const auto earlier = std::ranges::find(all, name, &Exercise::name);
      if (earlier == all.end() || earlier->number >= exercise.number) {
        return std::unexpected(fmt::format("{}: step.repeats names {}, which is no earlier exercise of this lab",
                                           (exercise.folder / kDescription).string(), name));
      }
      for (const Step& repeated : earlier->steps) {
        step.schedules.insert(step.schedules.end(), repeated.schedules.begin(), repeated.schedules.end());
        for (const StepScenario& each : repeated.scenarios)
          step.scenarios.push_back({each.flags, fmt::format("{}, as in exercise {}", each.tries, earlier->number)});
      }
    }
  }
  return {};
}

}  // namespace

int Exercise::points() const {
  int all = 1;
  for (const Step& step : steps) all += step.points;
  return all;
}

bool Exercise::derived() const {
  std::error_code ignored;
  return !source.empty() && !fs::exists(folder / "start", ignored);
}

bool Exercise::has_solutions() const {
  std::error_code ignored;
  return fs::exists(derived() ? starters_folder() : folder / "solutions", ignored);
}

fs::path Exercise::starters_folder() const {
  return derived() ? folder.parent_path() / source / "solutions" : folder / "start";
}

std::vector<std::string> Exercise::languages() const {
  // The other entries of a source's solutions/ are not for students.
  constexpr std::string_view kDerived[] = {"c++", "go", "javascript", "python"};
  std::vector<std::string> names;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(starters_folder(), ignored)) {
    const std::string name = entry.path().filename();
    if (!derived() || std::ranges::count(kDerived, name) > 0) names.push_back(name);
  }
  std::sort(names.begin(), names.end());
  return names;
}

std::expected<fs::path, std::string> find_lab(const std::string& given) {
  if (!given.empty()) {
    if (is_lab(given)) return fs::absolute(given);
    return std::unexpected(fmt::format("{} contains no exercise: no NN-name/{} was found", given, kDescription));
  }
  if (const char* named = std::getenv("DYNAMOCS_LAB"); named != nullptr && *named != 0) return find_lab(named);
  std::error_code ignored;
  const fs::path program = fs::read_symlink("/proc/self/exe", ignored).parent_path();
  // The lab is searched for in this order: the working directory, an installed lab, an exported lab, the source tree.
  for (const fs::path& folder : {fs::path("."), fs::path("lab"), program / "../share/dynamocs/lab", program / "../lab",
                                 program / "../../../lab"}) {
    if (is_lab(folder)) return fs::canonical(folder);
  }
  return std::unexpected(std::string("there are no exercises here: change to the lab's folder, or pass it with --lab"));
}

std::expected<std::vector<Exercise>, std::string> read_exercises(const fs::path& lab) {
  std::vector<Exercise> all;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(lab, ignored)) {
    const fs::path file = entry.path() / kDescription;
    if (!fs::exists(file, ignored)) continue;
    Exercise exercise;
    exercise.folder = entry.path();
    const std::string name = exercise.name();
    const auto [rest, error] = std::from_chars(name.data(), name.data() + name.size(), exercise.number);
    if (error != std::errc() || *rest != '-') {
      return std::unexpected(fmt::format("{}: the folder's name must have the form NN-name, as in 02-unique-names",
                                         entry.path().string()));
    }
    const auto done = read_toml(file, [&exercise](const toml::table& table) { return read(table, exercise); });
    if (!done) return std::unexpected(done.error());
    all.push_back(std::move(exercise));
  }
  std::sort(all.begin(), all.end(), [](const Exercise& a, const Exercise& b) { return a.number < b.number; });
  for (auto exercise = all.rbegin(); exercise != all.rend(); ++exercise) {
    if (const auto added = add_repeats(*exercise, all); !added) return std::unexpected(added.error());
  }
  return all;
}

}  // namespace harness::lab
