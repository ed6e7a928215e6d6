#include "harness/simulation/maelstrom/step.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <sstream>

#include "checkers/formats/syntax/json.h"
#include "harness/base/line_program.h"

namespace harness::maelstrom {

std::string Step::state() const {
  if (log.empty()) return "null";
  checkers::Value state;
  std::istringstream lines(log);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("state {")) state = checkers::parse_json(line.substr(line.find('{'))).value_or(state);
  }
  return checkers::to_json(state);
}

std::string Step::to_json(std::chrono::nanoseconds time) const {
  return fmt::format(R"({{"type":"step","time":{},"node":"{}","received":[{}],"sent":[{}],"state":{}}})", time.count(),
                     node, fmt::join(received, ","), fmt::join(sent, ","), state());
}

std::string Step::cause() const {
  constexpr size_t kQuotedBytes = 300;
  const checkers::Value message =
      received.empty() ? checkers::Value() : checkers::parse_json(received.back()).value_or(checkers::Value());
  if (message.is_null() || message["src"].string() == "clock") return fmt::format("a timer of {} fired", node);
  return fmt::format("{} received {} from {}", node, abbreviated(checkers::to_json(message["body"]), kQuotedBytes),
                     message["src"].string());
}

}  // namespace harness::maelstrom
