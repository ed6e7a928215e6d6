#include "harness/session/parallel/children.h"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <stdexcept>
#include <utility>

#include "checkers/formats/syntax/json.h"
#include "harness/base/command.h"
#include "harness/base/line_channel.h"
#include "harness/base/signals.h"
#include "harness/session/run_error.h"

namespace harness {

namespace {

void write_report(int pipe, const checkers::Value& report) {
  const std::string line = checkers::to_json(report) + "\n";
  for (size_t at = 0; at < line.size();) {
    const ssize_t written = write(pipe, line.data() + at, line.size() - at);
    if (written < 0 && errno != EINTR) _exit(kHarnessFailed);
    if (written > 0) at += static_cast<size_t>(written);
  }
}

std::optional<checkers::Verdict> verdict_with_code(int exit_code) {
  using enum checkers::Verdict;
  for (const checkers::Verdict verdict : {kValid, kInvalid, kUnknown}) {
    if (checkers::exit_code(verdict) == exit_code) return verdict;
  }
  return std::nullopt;
}

ChildResult::End end_of_child(const Finished& finished) {
  using enum ChildResult::End;
  if (Signals::interrupted()) return kInterrupted;
  if (finished.killed) return kOutOfTime;
  if (finished.signal != 0) return finished.signal == SIGKILL ? kKilled : kCrashed;
  if (verdict_with_code(finished.exit_code)) return kVerdict;
  return finished.exit_code == kBadArguments ? kRefused : kFailed;
}

ChildResult result_of_child(Finished finished, checkers::Value last_report) {
  if (last_report.is_null()) last_report = checkers::parse_json(finished.output).value_or(checkers::Value());
  return {.end = end_of_child(finished),
          .verdict = verdict_with_code(finished.exit_code).value_or(checkers::Verdict::kUnknown),
          .results = std::move(last_report),
          .exit_code = finished.exit_code,
          .signal = finished.signal,
          .output = std::move(finished.output),
          .errors = std::move(finished.errors)};
}

}  // namespace

struct Children::Child {
  Command command;
  LineChannel reports;
  ChildOptions options;
  bool was_interrupted = false;
  checkers::Value last_report = {};
};

Children::Children() = default;
Children::~Children() = default;

size_t Children::start(const ChildWork& work, const ChildOptions& options) {
  auto pipe = open_pipe();
  if (!pipe) throw std::runtime_error(pipe.error());
  const auto in_child = [&] {
    if (options.interrupted_once) setpgid(0, 0);
    const int exit_code = work([&pipe](const checkers::Value& report) { write_report(pipe->writer.get(), report); });
    std::fflush(nullptr);
    return exit_code;
  };
  auto command = Command::start({.function = in_child,
                                 .errors_apart = true,
                                 .most_bytes = options.max_bytes,
                                 .shares_streams = !options.captured});
  if (!command) throw std::runtime_error(command.error());
  if (const auto started = command->started(); !started) throw std::runtime_error(started.error().text);
  children_.emplace_back(new Child{std::move(*command), LineChannel(std::move(pipe->reader)), options});
  return children_.size() - 1;
}

std::vector<Children::Event> Children::poll(std::chrono::milliseconds timeout) {
  std::vector<pollfd> watched;
  for (const std::unique_ptr<Child>& child : children_) {
    if (!child) continue;
    if (!child->reports.closed()) watched.push_back({child->reports.output(), POLLIN, 0});
    for (const int fd : child->command.fds()) watched.push_back({fd, POLLIN, 0});
  }
  std::erase_if(watched, [](const pollfd& each) { return each.fd < 0; });  // they would count against `ulimit -n`
  ::poll(watched.data(), watched.size(), static_cast<int>(timeout.count()));
  std::vector<Event> events;
  for (size_t id = 0; id < children_.size(); ++id) {
    if (children_[id]) attend_to(id, events);
  }
  return events;
}

void Children::attend_to(size_t id, std::vector<Event>& events) {
  Child& child = *children_[id];
  if (std::chrono::steady_clock::now() >= child.options.deadline) child.command.kill();
  std::optional<Finished> finished;
  if (child.command.has_ended()) {
    finished = child.command.wait();
  } else if (child.options.interrupted_once && Signals::interrupted() && !std::exchange(child.was_interrupted, true)) {
    kill(*child.command.started(), SIGINT);
  }
  std::vector<std::string> lines;
  while (child.reports.read(lines) && finished) {  // what it sent before its end
  }
  for (const std::string& line : lines) {
    child.last_report = checkers::parse_json(line).value_or(checkers::Value());
    events.push_back({.child = id, .report = child.last_report});
  }
  if (!finished) return;
  events.push_back({.child = id, .ended = result_of_child(std::move(*finished), std::move(child.last_report))});
  children_[id].reset();
}

bool Children::any_running() const {
  return std::any_of(children_.begin(), children_.end(), [](const auto& child) { return child != nullptr; });
}

void Children::kill_all() {
  for (std::unique_ptr<Child>& child : children_) child.reset();
}

ChildResult run_in_child(const ChildWork& work, const ChildOptions& options) {
  constexpr std::chrono::milliseconds kLookAtClock{50};
  Children children;
  try {
    children.start(work, options);
  } catch (const std::runtime_error& error) {
    return {.exit_code = kHarnessFailed, .errors = error.what()};
  }
  while (true) {
    for (Children::Event& event : children.poll(kLookAtClock)) {
      if (event.ended) return std::move(*event.ended);
    }
  }
}

}  // namespace harness
