#include "harness/run/base/last_words.h"

#include <fnmatch.h>

#include <algorithm>
#include <csignal>
#include <span>
#include <sstream>

#include "checkers/formats/syntax/json.h"
#include "harness/base/printable.h"

namespace harness {
namespace {

using OutputLines = std::vector<std::string>;

// These are patterns of fnmatch(3) for whole lines.
constexpr const char* kRustPanic = "thread '*' *panicked at *:";  // the message has a line of its own
// Lines of a stack that are not indented may follow these.
constexpr const char* kPanics[] = {"panic: *", "fatal error: *", "SIGSEGV: *", "thread '*' *panicked at *",
                                   "Exception in thread *"};
constexpr const char* kAfterMessage[] = {"", "[ \t}]*", "Node.js v*", "Aborted*", "*: line *: * Aborted *"};
constexpr const char* kRuntimeErrors[] = {"panic: runtime error: *",
                                          "SIGSEGV: *",
                                          "Exception in thread * java.lang.NullPointerException*",
                                          "TypeError: Cannot * of undefined*",
                                          "TypeError: Cannot * of null*",
                                          "*Error: 'NoneType' object *"};
// Lines that state an error, in any case of letters. The first group is preferred.
constexpr const char* kFatalLines[] = {"*fatal*", "*panic*", "*assert*", "*critical*"};
constexpr const char* kErrorLines[] = {"*error*",     "*exception*", "*cannot*",  "*can't*",   "*could not*",
                                       "*unable to*", "*failed*",    "*corrupt*", "*invalid*", "*mismatch*"};
constexpr const char* kExitNotices[] = {"* Exiting JVM with code *"};  // ZooKeeper logs this after every fatal error
constexpr const char* kBanners[] = {"=== * BUG REPORT START*"};        // of Redis and its forks
constexpr const char* kErrorsUnderBanner[] = {"* ==> *", "*Guru Meditation: *"};
constexpr const char* kFramesOfRuntime[] = {"", "panic", "runtime.*", "*log.*", "go.uber.org/zap*", "__*"};

bool fits_any(const std::string& line, std::span<const char* const> patterns, int flags = 0) {
  return std::ranges::any_of(patterns, [&](const char* each) { return ::fnmatch(each, line.c_str(), flags) == 0; });
}

OutputLines output_lines(const std::string& text) {
  OutputLines lines;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return lines;
}

// The function that this line of a stack names, or "".
std::string function_in(const OutputLines& lines, size_t i) {
  std::string first, second, third, fourth;
  std::istringstream(lines[i]) >> first >> second >> third >> fourth;
  if (first == "at") return second.substr(0, second.find('('));                            // Java, Node.js
  if (first.starts_with('#') && third == "in") return fourth.substr(0, fourth.find('('));  // sanitizers
  const bool is_go = lines[i].ends_with(')') && i + 1 < lines.size() && lines[i + 1].starts_with('\t');
  return is_go ? lines[i].substr(0, lines[i].rfind('(')) : "";
}

std::string top_frame(const OutputLines& lines, size_t message) {
  for (size_t i = message; i-- > 0 && lines[i].starts_with("  ");) {  // Python's stack comes first
    if (const size_t in = lines[i].rfind(", in "); lines[i].starts_with("  File ") && in != std::string::npos)
      return lines[i].substr(in + 5);
  }
  for (size_t i = message + 1; i < lines.size(); ++i) {
    if (std::string function = function_in(lines, i); !fits_any(function, kFramesOfRuntime)) return function;
  }
  return "";
}

LastWords words_in_line(const OutputLines& lines, size_t i) {
  constexpr size_t kMaxLength = 400;
  std::string message = lines[i];
  if (fits_any(message, {&kRustPanic, 1}) && i + 1 < lines.size()) message += " " + lines[i + 1];
  const checkers::Value fields = checkers::parse_json(message).value_or(checkers::Value());
  for (const char* name : {"msg", "message"}) {
    if (fields[name].is_string()) message = fields[name].string();
  }
  const std::string frame = top_frame(lines, i).substr(0, kMaxLength);
  return {"", on_one_line(message.substr(0, kMaxLength) + (frame.empty() ? "" : ", in " + frame)),
          fits_any(lines[i], kRuntimeErrors)};
}

bool is_banner(const std::string& line) { return fits_any(line, kBanners); }

// Redis names a failed assertion under its banner, or else the instruction: "EIP:", then "redis-server(f+0x1a)[0x55]".
// The first of them counts, because the code that prints the report may crash too.
std::string error_under_banner(const OutputLines& lines) {
  const auto banner = std::ranges::find_if(lines, is_banner);
  for (auto i = static_cast<size_t>(banner - lines.begin()) + 1; i < lines.size(); ++i) {
    if (fits_any(lines[i], kErrorsUnderBanner)) return words_in_line(lines, i).message;
    const size_t begin = lines[i].rfind('(') + 1, end = lines[i].rfind('+');
    if (lines[i - 1] == "EIP:" && begin > 0 && end != std::string::npos && begin < end)
      return on_one_line("a fault in " + lines[i].substr(begin, end - begin));
  }
  return "";
}

// A store may log its error, then a stack of any length, and then some lines about shutting down.
std::string error_near_the_end(const OutputLines& lines) {
  constexpr size_t kMessages = 10;
  if (std::ranges::any_of(lines, [](const std::string& each) { return fits_any(each, kPanics); })) return "";
  std::vector<size_t> latest_first;
  for (size_t i = lines.size(); i-- > 0 && latest_first.size() < kMessages;) {
    if (!fits_any(lines[i], kAfterMessage) && !fits_any(lines[i], kExitNotices)) latest_first.push_back(i);
  }
  for (const auto patterns : {std::span<const char* const>(kFatalLines), std::span<const char* const>(kErrorLines)}) {
    for (const size_t i : latest_first) {
      if (fits_any(lines[i], patterns, FNM_CASEFOLD)) return words_in_line(lines, i).message;
    }
  }
  return "";
}

}  // namespace

LastWords words_of_crash(std::string report, std::string output, const ProcessEnd& end) {
  // Redis also prints its banner for a plain abort(), as of a module whose disk is full. The reason then precedes it.
  if (const OutputLines all = output_lines(output); end.signal == SIGABRT && error_under_banner(all).empty()) {
    if (const auto banner = std::ranges::find_if(all, is_banner); banner != all.end()) {
      output.resize(output.find(*banner));
      if (report.starts_with(*banner)) report.clear();
    }
  }
  const LastWords reported = words_of_report(std::move(report)), last = words_at_the_end(output, end);
  LastWords words = last.message.starts_with(reported.message) ? last : reported;  // Python's stack precedes its report
  words.report = reported.report;
  const OutputLines lines = output_lines(words.report.empty() ? output : words.report);
  const bool is_by_signal = end.signal != 0 && end.signal != SIGABRT;
  words.error = error_under_banner(lines);
  if (words.error.empty() && words.report.empty() && !is_by_signal) words.error = error_near_the_end(lines);
  if (is_by_signal && words.error.empty()) words.error = last.message;
  if (words.error == words.message) words.error.clear();
  return words;
}

LastWords words_of_report(std::string report) {
  if (report.empty()) return {};
  LastWords words = words_in_line(output_lines(report), 0);
  words.report = std::move(report);
  return words;
}

LastWords words_at_the_end(const std::string& output, const ProcessEnd& end) {
  // What a process has printed before such a signal is not about it.
  if (end.signal != 0 && end.signal != SIGABRT)
    return {"", end.function.empty() ? "" : on_one_line("a fault in " + end.function)};
  const OutputLines lines = output_lines(output);
  for (size_t i = lines.size(); i-- > 0;) {
    if (fits_any(lines[i], kPanics)) return words_in_line(lines, i);
  }
  for (size_t i = lines.size(); i-- > 0;) {
    if (!fits_any(lines[i], kAfterMessage)) return words_in_line(lines, i);
  }
  return {};
}

}  // namespace harness
