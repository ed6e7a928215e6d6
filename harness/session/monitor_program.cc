#include "harness/session/monitor_program.h"

#include <fmt/format.h>

#include "checkers/formats/syntax/json.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"

namespace harness {

MonitorProgram::MonitorProgram(std::string flag, const std::string& command, maelstrom::Cluster& cluster)
    : flag_(std::move(flag)), cluster_(cluster) {
  constexpr std::chrono::seconds kTimeToAnswer{10};
  auto started = LineProgram::start(words_of(command), kTimeToAnswer,
                                    {.cancelled = Signals::interrupted, .enclosure = cluster.setup().enclosure});
  if (started) program_ = std::move(*started);
  if (!started) reject(started.error());
}

checkers::Value MonitorProgram::ask(const std::string& line) {
  if (program_ == nullptr) return {};
  const auto answer = program_->exchange(line);
  checkers::Value parsed = checkers::parse_json(answer.value_or("")).value_or(checkers::Value());
  if (parsed.is_map()) return parsed;
  reject(answer ? fmt::format("the answer \"{}\" is not a JSON object", abbreviated(*answer)) : answer.error());
  return {};
}

void MonitorProgram::reject(const std::string& why) {
  program_.reset();
  if (!Signals::interrupted() && cluster_.refusal().empty()) cluster_.refuse(fmt::format("{}: {}", flag_, why));
}

std::string MonitorProgram::greeting(int clients) const {
  const std::vector<std::string>& names = cluster_.setup().names;
  return checkers::to_json(checkers::Map{{"type", "start"},
                                         {"nodes", checkers::List(names.begin(), names.end())},
                                         {"clients", clients},
                                         {"seed", std::to_string(cluster_.setup().seed)}});
}

}  // namespace harness
