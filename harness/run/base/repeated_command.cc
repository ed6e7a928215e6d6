#include "harness/run/base/repeated_command.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "harness/base/signals.h"

namespace harness {
namespace {

constexpr size_t kPipeBytes = 1 << 16, kMaxAnswerMb = 16;

std::expected<PipeEnds, std::string> open_polled_pipe() {
  auto pipe = open_pipe();
  if (pipe) ::fcntl(pipe->reader.get(), F_SETFL, O_NONBLOCK);
  return pipe;
}

void append_waiting(const PipeEnds& pipe, std::string& text) {
  char bytes[kPipeBytes];
  for (ssize_t size = 0; (size = ::read(pipe.reader.get(), bytes, sizeof bytes)) > 0;) {
    text.append(bytes, static_cast<size_t>(size));
    if (text.size() > kMaxAnswerMb << 20) return;
  }
}

}  // namespace

RepeatedCommand::RepeatedCommand(Io& io, std::vector<std::string> argv, SteadyClock::time_point deadline, Done done)
    : io_(io), argv_(std::move(argv)), deadline_(deadline), done_(std::move(done)), timer_(io.loop(), [this] {
        look();
      }) {
  timer_.arm({});
}

void RepeatedCommand::ask(const Fd& question, std::string& answer) {
  question_ = &question;
  answer_ = &answer;
  do_not_repeat();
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
  auto pipe = open_polled_pipe(), answer_pipe = answer_ != nullptr ? open_polled_pipe() : PipeEnds();
  if (!pipe || !answer_pipe) return std::unexpected((pipe ? answer_pipe : pipe).error());
  pipe_ = std::move(*pipe);
  answer_pipe_ = std::move(*answer_pipe);
  const Fd nothing = open_to_read("/dev/null");
  auto program = io_.start(argv_, {.input = (question_ != nullptr ? *question_ : nothing).get(),
                                   .output = (answer_ != nullptr ? answer_pipe_ : pipe_).writer.get(),
                                   .errors = pipe_.writer.get()});
  if (!program) return std::unexpected(program.error());
  attempt_ = std::move(*program);
  output_.clear();
  readable_ = io_.watch(pipe_.reader.get(), Io::Ready::kToRead, [this] { read_output(); });
  if (answer_ != nullptr)
    answer_readable_ = io_.watch(answer_pipe_.reader.get(), Io::Ready::kToRead, [this] { read_answer(); });
  return {};
}

void RepeatedCommand::read_output() {
  append_waiting(pipe_, output_);
  if (output_.size() > kPipeBytes) output_.erase(0, output_.size() - kPipeBytes);
  attempt_->wake();
}

void RepeatedCommand::read_answer() {
  append_waiting(answer_pipe_, *answer_);
  attempt_->wake();
  if (answer_->size() <= kMaxAnswerMb << 20) return;
  error_ = fmt::format("the command printed more than {} MiB", kMaxAnswerMb);
  deadline_ = io_.loop().now();
  answer_readable_.reset();
}

std::expected<void, std::string> RepeatedCommand::end_attempt() {
  const Subprocess::End end = attempt_->kill();
  read_output();
  if (answer_readable_) read_answer();
  output_ += attempt_->why_not_executed();
  output_.erase(output_.find_last_not_of('\n') + 1);
  readable_.reset();
  answer_readable_.reset();
  attempt_.reset();
  if (answer_ != nullptr && !error_.empty()) return std::unexpected(error_);
  if (end.code == 0 && end.signal == 0) return {};
  return std::unexpected(fmt::format("{} exited with {} {}: {}",
                                     std::filesystem::path(argv_.front()).filename().string(),
                                     end.signal == 0 ? "code" : "signal", end.signal == 0 ? end.code : end.signal,
                                     output_.empty() ? "no message" : output_));
}

}  // namespace harness
