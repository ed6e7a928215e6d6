#include "harness/hosts/agent/agent_machine.h"

#include <signal.h>

#include <cstdlib>
#include <sstream>

#include "harness/base/subprocess.h"

namespace harness {
namespace {

Message followed_by(Message message, const Machine::Words& words) {
  message.insert(message.end(), words.begin(), words.end());
  return message;
}

int int_in(const std::string& text) { return std::atoi(text.c_str()); }
void drop_value(const std::string& /*value*/) {}

}  // namespace

Machine::Result<std::string> AgentLink::request(const Message& message, std::chrono::milliseconds takes) {
  const std::lock_guard lock(speaking_);
  if (std::string why = why_lost(); !why.empty()) return std::unexpected(std::move(why));
  if (message[0] == "start") machine_of_[message[2]] = message[1];
  if (const auto sent = channel_.send(message, timeout_); !sent) return lose(sent.error());
  while (true) {
    auto answer = channel_.receive(timeout_ ? Channel::Timeout(*timeout_ + takes) : std::nullopt);
    if (!answer) return lose(answer.error());
    if (took_end(*answer)) continue;
    if (answer->size() != 2) return lose(Channel::Failure::kGarbled);
    if (answer->front() != "ok") return std::unexpected(std::move(answer->back()));
    return std::move(answer->back());
  }
}

std::vector<ProcessEnd> AgentLink::take_ends(const std::string& machine) {
  if (const std::unique_lock idle(speaking_, std::try_to_lock); idle) {
    while (why_lost().empty() && channel_.readable()) {
      const auto message = channel_.receive(timeout_);
      if (!message || !took_end(*message)) lose(message ? Channel::Failure::kGarbled : message.error());
    }
  }
  const std::lock_guard lock(state_);
  return std::exchange(ends_[machine], {});
}

std::string AgentLink::why_lost() const {
  const std::lock_guard lock(state_);
  return why_lost_;
}

bool AgentLink::took_end(const Message& message) {
  if (message.size() != 6 || message[0] != "ended") return false;
  const std::lock_guard lock(state_);
  ends_[machine_of_[message[1]]].push_back({.host = message[1],
                                            .code = int_in(message[2]),
                                            .signal = int_in(message[3]),
                                            .expected = message[4] == "1",
                                            .why = message[5]});
  return true;
}

std::unexpected<std::string> AgentLink::lose(Channel::Failure failure) {
  std::string why = explain_(failure);
  const std::lock_guard lock(state_);
  why_lost_ = why;
  return std::unexpected(std::move(why));
}

Machine::Result<void> AgentMachine::start(const std::string& process, const Words& argv) {
  if (argv.empty()) return std::unexpected(process + ": no command to start");
  return link_->request(followed_by({"start", name_, process}, argv)).transform(drop_value);
}

Machine::Result<uint64_t> AgentMachine::signal(const std::string& process, Signal signal) {
  return link_->request({"signal", name_, process, std::to_string(static_cast<int>(signal))}, Subprocess::kSignalLimit)
      .transform([](const std::string& count) { return static_cast<uint64_t>(int_in(count)); });
}

Machine::Result<void> AgentMachine::finish(const std::string& process, std::chrono::milliseconds grace) {
  return link_->request({"finish", name_, process, std::to_string(grace.count())}, grace + Subprocess::kSignalLimit)
      .transform(drop_value);
}

Machine::Result<pid_t> AgentMachine::pid(const std::string& process) {
  return link_->request({"pid", name_, process}).transform(int_in);
}

std::vector<ProcessEnd> AgentMachine::reap() {
  std::vector<ProcessEnd> ends = link_->take_ends(name_);
  if (const std::string why = link_->why_lost(); !why.empty()) {
    std::call_once(loss_reported_,
                   [&] { ends.push_back({.host = name_, .signal = SIGKILL, .why = why, .lost = true}); });
  }
  return ends;
}

Machine::Result<std::string> AgentMachine::run(const Words& argv, const std::string& input) {
  return link_->request(followed_by({"run", name_, input}, argv), kRunLimit);
}

Machine::Result<void> AgentMachine::put(const std::string& path, const std::string& content, bool executable) {
  const std::string mode = std::to_string(executable ? 0755 : 0644);
  size_t offset = 0;
  do {
    const auto written =
        link_->request({"put", name_, path, std::to_string(offset), mode, content.substr(offset, kLargestPiece)});
    if (!written) return std::unexpected(written.error());
    offset += kLargestPiece;
  } while (offset < content.size());
  return {};
}

Machine::Result<std::string> AgentMachine::fetch(const std::string& path, uint64_t offset) {
  return link_->request({"fetch", name_, path, std::to_string(offset)});
}

Machine::Result<Machine::Listener> AgentMachine::listener(const std::string& ip, uint16_t port) {
  return link_->request({"listener", name_, ip, std::to_string(port)}).transform([](const std::string& answer) {
    return static_cast<Listener>(int_in(answer));
  });
}

Machine::Result<std::vector<int>> AgentMachine::try_routes(const Routes& routes, uint16_t port,
                                                           std::chrono::milliseconds limit) {
  Message request = {"connect", name_, std::to_string(port), std::to_string(limit.count())};
  for (const auto& [from, to] : routes) request.insert(request.end(), {from, to});
  return link_->request(request, limit).transform([&routes](const std::string& answer) {
    std::istringstream words(answer);
    std::vector<int> errors(routes.size());
    for (int& error : errors) words >> error;
    return errors;
  });
}

}  // namespace harness
