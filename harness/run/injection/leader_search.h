// Finds the leader of a store, by the command or the request of its target file.
#pragma once

#include <chrono>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/base/environment.h"
#include "harness/run/base/repeated_command.h"

namespace harness {

// Asks all nodes at once, since a paused node never answers. A node that says it is not the leader is asked again.
class LeaderSearch {
 public:
  static constexpr std::chrono::seconds kLimit{5};
  using Found = std::function<void(const std::string& leader)>;

  LeaderSearch(const Environment& environment, const System& system, const ClusterSettings& settings);
  ~LeaderSearch() { stop_asking(); }

  bool is_possible() const { return question_ || !nodes_.front().command.empty(); }
  std::string why_not_found() const;
  // Calls `found` once: with the leader, or with "" after kLimit.
  void start(Found found);

 private:
  struct Node {
    const Host& host;
    std::vector<std::string> command;
    std::unique_ptr<RepeatedCommand> running = nullptr;
    std::unique_ptr<Connection> connection = nullptr;
    std::unique_ptr<Timer> again = nullptr;
    std::string last_answer = "there was no answer";
  };
  void ask(Node& node);
  void finish(const std::string& leader);
  void stop_asking();

  const Environment& environment_;
  const std::optional<Question> question_;
  std::list<Node> nodes_;
  std::unique_ptr<Timer> deadline_;
  Found found_;
};

}  // namespace harness
