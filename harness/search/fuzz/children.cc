#include "harness/search/fuzz/children.h"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <stdexcept>

namespace harness {

void ParentPipe::write_line(const std::string& line) const {
  const std::string text = line + "\n";
  for (size_t at = 0; at < text.size();) {
    const ssize_t written = write(fd_, text.data() + at, text.size() - at);
    if (written < 0 && errno != EINTR) _exit(1);
    if (written > 0) at += static_cast<size_t>(written);
  }
}

size_t Children::start(const std::function<void(const ParentPipe&)>& work) {
  auto child = LineProgram::start([&work](int /*input*/, int output) {
    const auto in_child = [&] {
      work(ParentPipe(output));
      return 0;
    };
    return Subprocess::start_copy(in_child, {});
  });
  if (!child) throw std::runtime_error(child.error());
  if (const auto started = (*child)->process().started(); !started) throw std::runtime_error(started.error().text);
  (*child)->close_input();
  children_.push_back(std::move(*child));
  return children_.size() - 1;
}

bool Children::any_running() const {
  return std::any_of(children_.begin(), children_.end(), [](const auto& child) { return child != nullptr; });
}

std::vector<Children::Event> Children::poll(std::chrono::milliseconds timeout) {
  std::vector<pollfd> pipes;
  std::vector<size_t> workers;
  for (size_t i = 0; i < children_.size(); ++i) {
    if (!children_[i]) continue;
    pipes.push_back({children_[i]->output(), POLLIN, 0});
    workers.push_back(i);
  }
  std::vector<Event> events;
  if (::poll(pipes.data(), pipes.size(), static_cast<int>(timeout.count())) <= 0) return events;
  for (size_t i = 0; i < pipes.size(); ++i) {
    if (pipes[i].revents != 0) read_from(workers[i], events);
  }
  return events;
}

void Children::read_from(size_t worker, std::vector<Event>& events) {
  std::unique_ptr<LineProgram>& child = children_[worker];
  std::vector<std::string> lines;
  child->read(lines);
  for (std::string& line : lines) events.push_back({worker, std::move(line), false, 0});
  if (!child->closed()) return;
  events.push_back({worker, "", true, child->process().wait().signal});
  child.reset();
}

void Children::kill_all() {
  for (std::unique_ptr<LineProgram>& child : children_) child.reset();
}

}  // namespace harness
