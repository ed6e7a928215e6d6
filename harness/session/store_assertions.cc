#include "harness/session/store_assertions.h"

#include <fmt/format.h>

#include <fstream>

#include "checkers/common/looks.h"
#include "checkers/explain.h"
#include "checkers/formats/syntax/json.h"
#include "harness/base/printable.h"

namespace harness {
namespace {

using AssertionState = checkers::Assertion::State;

// An SDK first declares an assertion, with `hit` false, and then reports when its condition is first true or false.
std::optional<AssertionState> state_in_sdk(const checkers::Value& report) {
  using enum AssertionState;
  const std::string& type = report["assert_type"].string();
  const bool must_hit = report["must_hit"].boolean();
  if (!report["hit"].boolean()) return must_hit ? std::optional(kAwaited) : std::nullopt;
  if (type == "reachability") return must_hit ? kReached : kFailed;
  return report["condition"].boolean() ? kReached : type == "always" ? kFailed : kAwaited;
}

}  // namespace

StoreAssertions::LogPattern::LogPattern(const std::string& text, bool forbidden)
    : compiled(text),
      is_forbidden(forbidden),
      name(on_one_line(fmt::format("{} log line matches {}", forbidden ? "no" : "a", text))) {}

StoreAssertions::StoreAssertions(Loop& loop, Recorder& recorder, const Testbed& testbed, const Traits& traits)
    : recorder_(recorder), testbed_(testbed), timer_(loop, [this] {
        look();
        timer_.arm(std::chrono::milliseconds(bytes_read_.empty() ? 100 : 10));
      }) {
  for (const std::string& text : traits.never_logged) patterns_.emplace_back(text, true);
  for (const std::string& text : traits.sometimes_logged) patterns_.emplace_back(text, false);
  timer_.arm({});
}

void StoreAssertions::finish() {
  timer_.disarm();
  is_last_look_ = true;
  look();
  for (const LogPattern& pattern : patterns_) {
    if (!pattern.is_forbidden) record({pattern.name});
  }
  std::error_code not_empty;
  std::filesystem::remove(testbed_.assertions(), not_empty);
}

void StoreAssertions::look() {
  std::error_code missing;
  const std::set<std::filesystem::path> files(std::filesystem::directory_iterator(testbed_.assertions(), missing),
                                              std::filesystem::directory_iterator());
  for (const std::filesystem::path& file : files)
    read_new_lines(file, std::bind_front(&StoreAssertions::read_sdk_line, this, file.stem().string()));
  if (patterns_.empty()) return;
  for (const auto& [process, log] : testbed_.logs())
    read_new_lines(log, std::bind_front(&StoreAssertions::read_log_line, this, process));
}

void StoreAssertions::read_new_lines(const std::filesystem::path& file,
                                     const std::function<void(const std::string&)>& take) {
  std::error_code missing;
  const uintmax_t size = std::filesystem::file_size(file, missing);
  uintmax_t& read = bytes_read_[file];
  if (size < read || is_last_look_) read = 0;  // a second process with the same variable empties the file
  if (missing || size == read) return;
  std::ifstream in(file);
  in.seekg(static_cast<std::streamoff>(read));
  for (std::string line; read < size && std::getline(in, line) && (!in.eof() || is_last_look_);) {
    read += line.size() + 1;
    std::erase_if(line, [](char c) { return c == '\0' || c == '\r'; });
    take(line);
  }
}

void StoreAssertions::read_sdk_line(const std::string& process, const std::string& line) {
  const checkers::Value report = checkers::parse_json(line).value_or(checkers::Value())["antithesis_assert"];
  const std::optional<AssertionState> state = state_in_sdk(report);
  if (!state) return;
  const checkers::Value& place = report["location"];
  const std::string details = fmt::format("{} at {}:{}", checkers::excerpt(checkers::to_json(report["details"])),
                                          place["file"].string(), place["begin_line"].integer());
  record({on_one_line(report["message"].string()), *state, process, on_one_line(details)});
}

void StoreAssertions::read_log_line(const std::string& process, const std::string& line) {
  for (const LogPattern& pattern : patterns_) {
    if (pattern.compiled.matches(line))
      record({pattern.name, pattern.is_forbidden ? AssertionState::kFailed : AssertionState::kReached, process,
              on_one_line(checkers::excerpt(line))});
  }
}

// A failure is recorded once for each process, and anything else only once.
void StoreAssertions::record(const checkers::Assertion& assertion) {
  if (recorded_
          .emplace(assertion.name, assertion.state, assertion.state == AssertionState::kFailed ? assertion.process : "")
          .second)
    recorder_.add(nemesis_record(checkers::kAssertionRecord, assertion.to_value()));
}

}  // namespace harness
