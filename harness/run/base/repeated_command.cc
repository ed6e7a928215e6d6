#include "harness/run/base/repeated_command.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "harness/base/signals.h"

namespace harness {

RepeatedCommand::RepeatedCommand(Io& io, std::vector<std::string> argv, SteadyClock::time_point deadline, Done done)
    : io_(io), argv_(std::move(argv)), deadline_(deadline), done_(std::move(done)), timer_(io.loop(), [this] {
        look();
      }) {
  timer_.arm({});
}

void RepeatedCommand::start_over() {
  if (attempt_ && !attempt_->has_ended()) (void)end_attempt();
}

void RepeatedCommand::look() {
  constexpr std::chrono::milliseconds kLookAgain{10}, kLongestPause{250};
  if (argv_.empty()) return std::exchange(done_, nullptr)({});
  if (attempt_ && attempt_->has_ended()) {
    last_end_ = attempt_->kill();
    const auto ended = end_attempt();
    if (ended || !repeats_) return std::exchange(done_, nullptr)(ended);
    error_ = ended.error();
    pause_ = std::min(2 * pause_, kLongestPause);
    return timer_.arm(pause_);
  }
  if (Signals::interrupted() || io_.loop().now() >= deadline_) {
    if (attempt_) (void)end_attempt();
    if (error_.empty()) error_ = "the command did not finish" + (output_.empty() ? "" : ": " + output_);
    return std::exchange(done_, nullptr)(std::unexpected(Signals::interrupted() ? "the run was interrupted" : error_));
  }
  if (!attempt_) {
    if (const auto started = start(); !started) return std::exchange(done_, nullptr)(started);
  }
  timer_.arm(kLookAgain);
}

std::expected<void, std::string> RepeatedCommand::start() {
  auto pipe = open_pipe();
  if (!pipe) return std::unexpected(pipe.error());
  pipe_ = std::move(*pipe);
  ::fcntl(pipe_.reader.get(), F_SETFL, O_NONBLOCK);
  const Fd nothing = open_to_read("/dev/null");
  auto program = io_.start(argv_, {.input = nothing.get(), .output = pipe_.writer.get(), .errors = pipe_.writer.get()});
  if (!program) return std::unexpected(program.error());
  attempt_ = std::move(*program);
  output_.clear();
  readable_ = io_.watch(pipe_.reader.get(), Io::Ready::kToRead, [this] { read_output(); });
  return {};
}

void RepeatedCommand::read_output() {
  char bytes[1 << 16];  // all that the pipe holds, and all that is kept
  output_.append(bytes, static_cast<size_t>(std::max<ssize_t>(0, ::read(pipe_.reader.get(), bytes, sizeof bytes))));
  if (output_.size() > sizeof bytes) output_.erase(0, output_.size() - sizeof bytes);
  attempt_->wake();
}

std::expected<void, std::string> RepeatedCommand::end_attempt() {
  const Subprocess::End end = attempt_->kill();
  read_output();
  output_ += attempt_->why_not_executed();
  output_.erase(output_.find_last_not_of('\n') + 1);
  readable_.reset();
  attempt_.reset();
  if (end.code == 0 && end.signal == 0) return {};
  return std::unexpected(fmt::format("{} exited with {} {}: {}",
                                     std::filesystem::path(argv_.front()).filename().string(),
                                     end.signal == 0 ? "code" : "signal", end.signal == 0 ? end.code : end.signal,
                                     output_.empty() ? "no message" : output_));
}

}  // namespace harness
