// One ssh connection to a host, made with the OpenSSH client. The agent runs at the other end.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>

#include "harness/base/subprocess.h"
#include "harness/hosts/agent/channel.h"

namespace harness {

// Only one thread at a time may use an SshLogin.
class SshLogin {
 public:
  struct Options {
    std::string destination;
    std::string machine;           // the agent's name for itself
    std::filesystem::path config;  // a configuration file for ssh; empty: ssh's default
    std::filesystem::path agent;   // the program to copy
    bool wants_root = false;       // use sudo, if it works without a password
    std::chrono::milliseconds lease;
    ProcessLimits limits = {};
  };
  // What the host reported about itself during the login.
  struct Facts {
    std::string address;  // the address at which ssh reached the host; may be IPv6
    int ssh_port = 0;
    unsigned user_id = 0;   // the user that the agent runs as
    std::string sudo_said;  // why sudo refused; empty if it did not, or was not asked
    std::string chatter;    // the first unexpected line of the login, such as the output of a .bashrc
  };
  static constexpr std::chrono::seconds kLoginLimit{30};  // how long a host may stay silent during the login

  // Logs in, and starts the agent. The error is one sentence, which does not name the host.
  static std::expected<std::unique_ptr<SshLogin>, std::string> open(const Options& options);
  SshLogin(Options options, Subprocess ssh, Fd socket, Fd errors);

  const Facts& facts() const { return facts_; }
  Channel channel() const { return {socket_.get(), socket_.get()}; }

  // Closes a failed connection, and returns a description of the failure.
  std::string abandon(Channel::Failure failure);
  // Tells the agent to end, and waits until it has cleaned up. An error says why the host may not be clean.
  Status close();

 private:
  Status start_agent();
  std::expected<std::string, std::string> await_line(std::string_view marker);
  std::optional<int> await_exit(std::chrono::milliseconds limit);
  std::string why_refused(Channel::Failure failure);
  std::string complaints() const;

  const Options options_;
  Subprocess ssh_;
  const Fd socket_;  // ssh's input and output
  const Fd errors_;  // a file with the standard error of ssh and of the agent
  Facts facts_;
};

}  // namespace harness
