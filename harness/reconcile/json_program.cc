#include "harness/reconcile/json_program.h"

#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include <nlohmann/json.hpp>

namespace harness {

using nlohmann::json;

namespace {

constexpr size_t kLongestAnswer = 16u << 20;
constexpr size_t kLongestQuote = 400;  // bytes of a request or an answer

std::string quoted(const std::string& text) {
  if (text.size() <= kLongestQuote) return text;
  size_t end = kLongestQuote;
  while (end > 0 && (text[end] & 0xC0) == 0x80) --end;  // not within a character
  return text.substr(0, end) + "…";
}

}  // namespace

tl::expected<std::unique_ptr<JsonProgram>, std::string> JsonProgram::start(const std::vector<std::string>& argv,
                                                                           std::chrono::milliseconds patience) {
  signal(SIGPIPE, SIG_IGN);  // a program that has ended is an error of its own, not our end
  const auto failed = [&argv](const std::string& why) {
    return tl::unexpected(fmt::format("cannot start {}: {}", argv[0], why));
  };
  auto to = open_pipe();
  if (!to) return failed(to.error());
  auto from = open_pipe();
  if (!from) return failed(from.error());
  // Not Options::search_path: that would hand a script without a first line "#!" to the shell.
  std::vector<std::string> command = argv;
  if (argv[0].find('/') == std::string::npos) command[0] = find_program(argv[0]);
  auto program = Subprocess::start(command, {.input = to->reader.get(), .output = from->writer.get()});
  if (!program) return failed(program.error());
  if (const auto started = program->started(); !started) return failed(strerror(started.error().number));
  return std::unique_ptr<JsonProgram>(
      new JsonProgram(argv[0], std::move(*program), std::move(to->writer), std::move(from->reader), patience));
}

JsonProgram::JsonProgram(std::string name, Subprocess program, Fd in, Fd out, std::chrono::milliseconds patience)
    : name_(std::move(name)),
      program_(std::move(program)),
      in_(std::move(in)),
      out_(std::move(out)),
      patience_(patience) {}

std::string JsonProgram::complaint(const json& answer, const json& request, const std::string& why) const {
  return fmt::format("{} answered {} to {}: {}", name_, quoted(answer.dump()), quoted(request.dump()), why);
}

// After this there is no use in asking it anything more: a search would wait for each case that it tries.
tl::unexpected<std::string> JsonProgram::given_up(const std::string& why) {
  given_up_ = name_ + " " + why;
  return tl::unexpected(given_up_);
}

tl::expected<json, std::string> JsonProgram::ask(const json& request) {
  if (!given_up_.empty()) return tl::unexpected(given_up_);
  const std::string line = request.dump() + "\n";
  for (size_t at = 0; at < line.size();) {
    const ssize_t written = ::write(in_.get(), line.data() + at, line.size() - at);
    if (written < 0 && errno != EINTR) return given_up(std::string("takes no requests any more: ") + strerror(errno));
    if (written > 0) at += static_cast<size_t>(written);
  }
  while (lines_.empty()) {
    pollfd waited{out_.fd(), POLLIN, 0};
    if (poll(&waited, 1, static_cast<int>(patience_.count())) == 0) {
      return given_up(fmt::format("did not answer within {} s; does it flush what it writes? It was asked {}",
                                  static_cast<double>(patience_.count()) / 1000, quoted(request.dump())));
    }
    out_.read(lines_);
    if (out_.closed()) return given_up("ended instead of answering " + quoted(request.dump()));
    if (out_.unfinished() > kLongestAnswer) return given_up("answers without end");
  }
  const std::string text = std::move(lines_.front());
  lines_.erase(lines_.begin());
  json answer = json::parse(text, nullptr, false);
  if (answer.is_object()) return answer;
  return tl::unexpected(
      fmt::format("{} answered \"{}\" to {}: that is no JSON object", name_, quoted(text), quoted(request.dump())));
}

}  // namespace harness
