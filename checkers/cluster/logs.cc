// The checker `logs`. It finds lines in the nodes' logs that match a forbidden pattern. Checkers open no files, so the
// caller supplies the logs and the patterns in the struct CheckOptions.
#include <fmt/format.h>

#include <memory>

#include "checkers/cluster/checks.h"
#include "checkers/cluster/line_pattern.h"
#include "checkers/explain.h"
#include "checkers/input.h"

namespace checkers {

std::string pattern_error(const std::string& pattern) { return CompiledPattern(pattern).error; }

Result check_logs(const CheckerInput& input) {
  const std::vector<std::string>& patterns = input.options.log_patterns;
  Result result =
      result_of("logs", patterns.empty() ? "log lines are not checked, because no --log-pattern was given"
                                         : fmt::format("no line of a node's log matches {}", join(patterns, " or ")));
  std::vector<std::unique_ptr<CompiledPattern>> compiled;
  for (const std::string& text : patterns) {
    compiled.push_back(std::make_unique<CompiledPattern>(text));
    if (compiled.back()->error.empty()) continue;
    result.summary = fmt::format("pattern \"{}\": {}", text, compiled.back()->error);
    return result;
  }
  Findings findings;
  List listed;
  int64_t lines = 0;
  size_t bytes = 0;
  for (const NodeLog& log : input.options.logs) bytes += log.text.size();
  ProgressMeter progress(input.options, "logs", bytes);
  bool going_on = true;
  for (const NodeLog& log : input.options.logs) {
    int64_t number = 0;
    for (size_t begin = 0; begin < log.text.size() && going_on;) {
      const size_t end = std::min(log.text.find('\n', begin), log.text.size());
      const std::string line = log.text.substr(begin, end - begin);
      going_on = progress.advance(end + 1 - begin);
      begin = end + 1;
      ++lines;
      ++number;
      for (size_t p = 0; p < compiled.size(); ++p) {
        if (!compiled[p]->matches(line)) continue;
        if (findings.count() < static_cast<int64_t>(kListed))
          listed.push_back(Map{{"node", log.node}, {"line", number}, {"text", excerpt(line)}});
        findings.add([&] {
          return prove(
              Anomaly::kUnwantedLine, {},
              Text("Line {} of the log of {} matches \"{}\": {}", number, log.node, patterns[p], excerpt(line)),
              {.replicas = {log.node}});
        });
        break;
      }
    }
  }
  result.evidence = {{"lines read", lines}, {"patterns", static_cast<int64_t>(patterns.size())}};
  result.details.set("lines", std::move(listed));
  result.conclude({"lines", patterns.empty() ? 0 : lines});
  result.summary = patterns.empty() ? "no --log-pattern was given"
                   : lines == 0     ? "there are no node logs to check"
                                    : fmt::format("{} of {} in {} {}", findings.count(), count(lines, "line"),
                                                  count(static_cast<int64_t>(input.options.logs.size()), "log"),
                                              findings.count() == 1 ? "matches" : "match");
  findings.move_into(result);
  return result;
}

}  // namespace checkers
