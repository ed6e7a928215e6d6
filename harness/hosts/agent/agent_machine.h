// The harness's end of the channel to an agent (agent.h), and a Machine that forwards its calls over that channel.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "harness/hosts/agent/channel.h"
#include "harness/hosts/machine.h"

namespace harness {

// The connection to an agent. It sends one request at a time, from any thread. After the first failure of the channel,
// the agent counts as lost.
class AgentLink {
 public:
  // Returns the error message for a lost connection to the agent.
  using Explain = std::function<std::string(Channel::Failure)>;

  // `timeout` is the timeout for an answer. It is added to the time that the requested operation itself may take.
  AgentLink(Channel channel, Channel::Timeout timeout, Explain explain)
      : channel_(channel), timeout_(timeout), explain_(std::move(explain)) {}

  Machine::Result<std::string> request(const Message& message, std::chrono::milliseconds takes = {});
  // Returns the processes that have ended on `machine` since the last call. Does not block while another thread's
  // request is in progress.
  std::vector<ProcessEnd> take_ends(const std::string& machine);
  std::string why_lost() const;  // empty unless the agent is lost

 private:
  bool took_end(const Message& message);
  std::unexpected<std::string> lose(Channel::Failure failure);

  const Channel channel_;
  const Channel::Timeout timeout_;
  const Explain explain_;
  std::mutex speaking_;                                  // guards the channel and machine_of_
  std::map<std::string, std::string> machine_of_;        // the name of the machine that each process runs on
  mutable std::mutex state_;                             // guards ends_ and why_lost_
  std::map<std::string, std::vector<ProcessEnd>> ends_;  // ended processes, by the name of their machine
  std::string why_lost_;
};

class AgentMachine : public Machine {
 public:
  AgentMachine(std::shared_ptr<AgentLink> link, std::string name, std::string folder)
      : link_(std::move(link)), name_(std::move(name)), folder_(std::move(folder)) {}

  std::string folder() const override { return folder_; }
  Result<void> start(const std::string& process, const Words& argv) override;
  Result<uint64_t> signal(const std::string& process, Signal signal) override;
  Result<void> finish(const std::string& process, std::chrono::milliseconds grace) override;
  Result<pid_t> pid(const std::string& process) override;
  // If the connection to the agent is lost, reap() reports that once, as the exit of a process named after the machine.
  std::vector<ProcessEnd> reap() override;
  Result<std::string> run(const Words& argv, const std::string& input = "") override;
  Result<void> put(const std::string& path, const std::string& content, bool executable = false) override;
  Result<std::string> fetch(const std::string& path, uint64_t offset) override;
  Result<Listener> listener(const std::string& ip, uint16_t port) override;
  Result<std::vector<int>> try_routes(const Routes& routes, uint16_t port, std::chrono::milliseconds limit) override;

 private:
  const std::shared_ptr<AgentLink> link_;
  const std::string name_;
  const std::string folder_;
  std::once_flag loss_reported_;
};

}  // namespace harness
