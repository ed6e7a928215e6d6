#include "harness/run/phases/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <optional>
#include <ranges>
#include <set>

#include "checkers/common/looks.h"
#include "checkers/explain.h"
#include "checkers/formats/syntax/json.h"
#include "harness/base/command.h"
#include "harness/base/printable.h"
#include "harness/run/base/recorder.h"
#include "harness/run/base/repeated_command.h"

namespace harness {
namespace {

constexpr size_t kMaxRules = 100, kMaxRuleName = 40;

std::string lines_for_rules(const checkers::Operations& operations) {
  const auto in_seconds = [](checkers::Nanos time) { return std::chrono::duration<double>(time).count(); };
  std::string lines;
  for (const checkers::Operation& each : operations.all()) {
    append_json(lines, checkers::Map{{"id", each.invoked},
                                     {"process", each.invocation->process},
                                     {"node", each.node()},
                                     {"f", each.f()},
                                     {"key", each.key()},
                                     {"input", each.argument()},
                                     {"type", each.ok()       ? "ok"
                                              : each.failed() ? "fail"
                                                              : "info"},
                                     {"output", each.result()},
                                     {"error", each.field("error")},
                                     {"final", each.final()},
                                     {"start", in_seconds(each.start())},
                                     {"end", in_seconds(each.end())}});
    lines += '\n';
  }
  return lines;
}

bool is_name_of_rule(const std::string& name) {
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_'; };
  return !name.empty() && name.size() <= kMaxRuleName && std::ranges::all_of(name, is_plain);
}

// What is wrong with a field of an answer, or "".
std::string mistake_in_field(const std::string& name, const checkers::Value& value,
                             const std::vector<checkers::Operation>& operations) {
  const auto is_id = [&operations](const checkers::Value& id) {
    return id.is_int() && std::ranges::binary_search(operations, id.integer(), {}, &checkers::Operation::invoked);
  };
  if (name == "examined")
    return value.is_int() && value.integer() >= 0 && value.integer() <= INT32_MAX ? "" : "examined must be a count";
  if (name == "broken" || name == "unknown") return value.string().empty() ? name + " must be a sentence" : "";
  if (name == "operations")
    return value.is_list() && std::ranges::all_of(value.list(), is_id) ? "" : "operations must list ids of the input";
  return name == "rule" ? "" : "its fields may be rule, examined, broken, operations and unknown";
}

// Returns the value of the line's record. Fields that are null are left out.
std::expected<checkers::Value, std::string> answer_in(std::string_view line,
                                                      const std::vector<checkers::Operation>& operations) {
  const checkers::Value parsed = checkers::parse_json(line).value_or(checkers::Value());
  if (!parsed.is_map()) return std::unexpected("each line must be a JSON object, and logs belong on standard error");
  if (!is_name_of_rule(parsed["rule"].string()))
    return std::unexpected(fmt::format("rule must be a name of up to {} letters, digits, - and _", kMaxRuleName));
  checkers::Value answer;
  for (const auto& [name, value] : parsed.map()) {
    if (value.is_null()) continue;
    if (std::string mistake = mistake_in_field(name, value, operations); !mistake.empty())
      return std::unexpected(std::move(mistake));
    answer.set(name, value.is_string() ? checkers::Value(on_one_line(value.string())) : value);
  }
  if (answer["examined"].is_null() && answer["broken"].is_null() && answer["unknown"].is_null())
    return std::unexpected("it needs one of the fields examined, broken and unknown");
  return answer;
}

// Appends what the command prints to `output`.
Status run_rules(Io& io, const std::vector<std::string>& argv, Millis time, const std::string& input,
                 std::string& output) {
  const auto file = input_file("rules", input);
  if (!file) return std::unexpected(file.error());
  std::optional<Status> ended;
  RepeatedCommand command(io, argv, io.loop().now() + time, [&ended](const Status& status) { ended = status; });
  command.ask(*file, output);
  io.loop().run_until([&ended] { return ended.has_value(); });
  return *ended;
}

}  // namespace

std::vector<checkers::Event> ask_rules(const Environment& environment, const System& system,
                                       const ClusterSettings& settings, const checkers::History& history) {
  const checkers::Operations operations(history);
  std::string output;
  Status outcome = run_rules(*environment.io, system.launch(settings, environment.hosts.hosts(), 0).rules,
                             system.traits().starts_within, lines_for_rules(operations), output);
  const auto fail = [&outcome](std::string why) { outcome = outcome ? std::unexpected(std::move(why)) : outcome; };
  std::vector<checkers::Event> records;
  std::set<std::string> rules;
  for (const auto part : std::views::split(output, '\n')) {
    const std::string line(std::from_range, part);
    if (line.find_first_not_of(" \t\r") == std::string::npos) continue;
    auto answer = answer_in(line, operations.all());
    if (answer && rules.insert((*answer)["rule"].string()).second && rules.size() > kMaxRules)
      answer = std::unexpected(fmt::format("there may be at most {} rules", kMaxRules));
    if (!answer) {
      fail(fmt::format("their command printed \"{}\": {}", checkers::excerpt(line), answer.error()));
      break;
    }
    records.push_back(nemesis_record(checkers::kRuleRecord, std::move(*answer)));
  }
  if (records.empty()) fail("their command printed no rule");
  if (!outcome) {
    constexpr size_t kStart = 100, kEnd = 400;  // the last lines of a traceback have its message
    std::string error = outcome.error();
    if (error.size() > kStart + kEnd) error.replace(kStart, error.size() - kStart - kEnd, " … ");
    records.push_back(nemesis_record(checkers::kRuleRecord, checkers::Map{{"error", on_one_line(error)}}));
  }
  return records;
}

}  // namespace harness
