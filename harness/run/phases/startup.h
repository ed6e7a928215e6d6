// The first phase: starts the nodes, joins them into a cluster, and waits until they are ready.
#pragma once

#include <expected>
#include <list>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/base/repeated_command.h"
#include "harness/run/context.h"

namespace harness {

class Startup {
 public:
  using Status = std::expected<void, std::string>;

  explicit Startup(RunContext& run) : run_(run) {}

  // After an error, RunContext::silent names the nodes that did not get ready.
  Status run();
  // Makes run() return this error. Only the first one counts, because it may have caused the later ones.
  void fail(std::string why);
  void give_up();  // lets the run go on after that error

  bool done() const { return done_; }
  bool command_failed() const { return command_failed_; }  // a command such as [ready] of a target file timed out

 private:
  // A command of the target file that is repeated until it succeeds.
  struct Awaited {
    std::string purpose;
    std::string node = {}, role = {};  // that it is about, if any
    std::optional<Status> result = {};
    std::optional<RepeatedCommand> command = {};
  };

  Status start_alike_nodes();
  Status start_roles();
  Status start_role(const nemesis::Role& role);
  Status start_node(size_t node);
  Status start_process(const std::string& name, const std::vector<std::string>& command);
  std::vector<std::string> first_command(size_t node);
  Status initialise();
  Status await_ready();
  void await_service();
  std::vector<std::string> ping_until_ready();
  Awaited& repeat(const std::vector<std::string>& argv, std::string purpose);
  Awaited& repeat_ready_command(size_t node);
  Status await_one_command();

  RunContext& run_;
  bool done_ = false;
  bool command_failed_ = false;
  std::string failure_;
  std::list<Awaited> awaited_;
};

}  // namespace harness
