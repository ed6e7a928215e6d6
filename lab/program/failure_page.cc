#include "lab/program/failure_page.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "checkers/formats/syntax/json.h"
#include "harness/base/printable.h"
#include "harness/pages/page.h"
#include "harness/report/page/node_logs.h"
#include "harness/report/story/node_states.h"
#include "harness/report/story/subject.h"
#include "harness/report/terminal.h"

namespace harness::lab {

using checkers::List;
using checkers::Map;
using checkers::Value;

namespace {

// Keeps the beginning and the end of what a program has printed.
Value shortened(std::vector<Value> prints) {
  constexpr std::ptrdiff_t kMaxPrints = 1000;
  if (const std::ptrdiff_t extra = std::ssize(prints) - kMaxPrints; extra > 0) {
    const auto gap = prints.erase(prints.begin() + kMaxPrints / 2, prints.end() - kMaxPrints / 2);
    prints.insert(gap, Map{{"text", fmt::format("… {} lines are left out", extra)}});
  }
  return prints;
}

}  // namespace

Value prints_in_run(const std::filesystem::path& run) {
  std::vector<Value> prints;
  const Value logs = read_log_lines(run, stored_run(run).zero);
  for (const Value& log : logs.list()) {
    for (const Value& line : log["lines"].list()) {
      const Value &time = line.list()[0], &text = line.list()[1];
      if (state_in_line(text.string()).is_null())  // the stepper has those
        prints.emplace_back(Map{{"node", log["name"]}, {"microseconds", time}, {"text", text}});
    }
  }
  std::ranges::stable_sort(prints, {}, [](const Value& each) {
    return each["microseconds"].is_null() ? INT64_MAX : each["microseconds"].integer();
  });
  return shortened(std::move(prints));
}

Value prints_in_text(const std::string& errors) {
  std::vector<Value> prints;
  std::istringstream lines(defused(errors));
  for (std::string line; std::getline(lines, line);)
    prints.emplace_back(Map{{"text", clip(line, static_cast<int>(kMaxLogLineBytes))}});
  return shortened(std::move(prints));
}

std::string failure_page(const Step& step, const Attempt& attempt) {
  Value data = attempt.exhibits;
  data.set("promise", step.promise);
  data.set("purpose", attempt.purpose);
  data.set("schedule", defused(attempt.schedule));
  data.set("why", defused(attempt.why));
  return web::page(step.promise, "failure", checkers::to_json(data));
}

}  // namespace harness::lab
