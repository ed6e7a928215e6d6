#include "harness/search/fuzz/children.h"

#include <poll.h>
#include <string.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <stdexcept>

namespace harness {

void ParentPipe::write_line(const std::string& line) const {
  const std::string text = line + "\n";
  for (size_t at = 0; at < text.size();) {
    const ssize_t written = write(fd_, text.data() + at, text.size() - at);
    if (written < 0 && errno != EINTR) _exit(1);  // the parent has closed the pipe
    if (written > 0) at += static_cast<size_t>(written);
  }
}

size_t Children::start(const std::function<void(const ParentPipe&)>& work) {
  auto pipe = open_pipe();
  if (!pipe) throw std::runtime_error(pipe.error());
  const auto in_child = [&] {
    pipe->reader.close();
    work(ParentPipe(pipe->writer.get()));
    return 0;
  };
  auto process = Subprocess::start_copy(in_child, {});
  if (!process) throw std::runtime_error(process.error());
  if (const auto started = process->started(); !started) throw std::runtime_error(started.error().text);
  children_.emplace_back(Child{std::move(*process), LineReader(std::move(pipe->reader))});
  return children_.size() - 1;
}

bool Children::any_running() const {
  return std::any_of(children_.begin(), children_.end(), [](const auto& child) { return child.has_value(); });
}

std::vector<Children::Event> Children::poll(std::chrono::milliseconds timeout) {
  std::vector<pollfd> pipes;
  std::vector<size_t> workers;
  for (size_t i = 0; i < children_.size(); ++i) {
    if (!children_[i]) continue;
    pipes.push_back({children_[i]->lines.fd(), POLLIN, 0});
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
  std::optional<Child>& child = children_[worker];
  std::vector<std::string> lines;
  child->lines.read(lines);
  for (std::string& line : lines) events.push_back({worker, std::move(line), false, 0});
  if (!child->lines.closed()) return;
  events.push_back({worker, "", true, child->process.wait().signal});
  child.reset();
}

void Children::kill_all() {
  for (std::optional<Child>& child : children_) child.reset();
}

}  // namespace harness
