// Lets the program of --scenario write the run's schedule while it watches the run. The program gets its turn at the
// next whole millisecond after anything has happened, because a schedule can record no finer times.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "checkers/cluster/assertions.h"
#include "harness/session/monitor_program.h"
#include "harness/session/session.h"

namespace harness {

class Scenario {
 public:
  // The first turn is at the start of the main phase, which must be next.
  Scenario(const Session& session, const System& system, maelstrom::Cluster& cluster);
  ~Scenario();
  Scenario(const Scenario&) = delete;
  Scenario& operator=(const Scenario&) = delete;

  void show(std::string event);  // a JSON object, which the program gets in its next turn
  void stop();                   // ends the main phase, without an outcome
  void time_is_up();

 private:
  void take_turn();
  std::expected<void, std::string> obey(const checkers::Value& answer);
  std::expected<void, std::string> carry_out(const std::string& line);
  std::expected<void, std::string> send(const checkers::Value& message);
  void end(checkers::Assertion::State outcome, const std::string& why, const checkers::Value& answer = {});

  const Session& session_;
  const System& system_;
  MonitorProgram program_;
  Timer timer_;
  std::vector<std::string> events_;
  std::vector<std::unique_ptr<Connection>> connections_;  // one for each message that the program has sent
  bool is_over_ = false;
};

}  // namespace harness
