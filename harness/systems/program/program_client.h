// Client programs: for each client of a run a process of its own, which is given an operation as a line of JSON on its
// standard input, and answers with another one. One that does not answer in time is killed with all that it started,
// and the next operation starts a new one: a late answer would be taken for the next.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/systems/connection.h"

struct event_base;

namespace harness {

class ProgramConnector : public Connector {
 public:
  ProgramConnector(event_base* base, std::vector<std::string> command);
  ~ProgramConnector() override;
  std::unique_ptr<Connection> connect(const Host& host, const std::vector<Request>& greeting, uint64_t client) override;

  void expect(uint64_t client, const Host& host) override;

  class Process;

 private:
  std::shared_ptr<Process>& process_of(uint64_t client);

  event_base* base_;
  const std::vector<std::string> command_;
  // A client of the run does one thing at a time, at whatever node. The harness itself (0) asks several nodes at once.
  std::map<uint64_t, std::shared_ptr<Process>> processes_;
};

}  // namespace harness
