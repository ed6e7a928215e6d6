// Runs the client program of a target file, one process per client. The process gets an operation as a line of JSON on
// its standard input, and answers with another line. A process that does not answer in time is killed with its
// descendants, because a late answer would be mistaken for the next answer. The next operation starts a new process.
// A line that is no answer to the open operation goes to clients.log.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/base/io.h"
#include "harness/systems/connection.h"

namespace harness {

class ProgramConnector : public Connector {
 public:
  ProgramConnector(Io& io, std::vector<std::string> command);
  ~ProgramConnector() override;
  std::unique_ptr<Connection> connect(const Host& host, const std::vector<Request>& greeting, uint64_t client) override;

  void expect(uint64_t client, const Host& host) override;

  class Process;

 private:
  std::shared_ptr<Process>& process_of(uint64_t client);
  std::shared_ptr<Process> idle_process(const std::string& node);

  Io& io_;
  const std::vector<std::string> command_;
  uint64_t starts_ = 0;  // of all its programs
  // The process of each client, which serves all of that client's connections.
  std::map<uint64_t, std::shared_ptr<Process>> processes_;
  // The harness itself (client 0) queries nodes in parallel, so it has processes for each node.
  std::map<std::string, std::vector<std::shared_ptr<Process>>> own_processes_;
};

}  // namespace harness
