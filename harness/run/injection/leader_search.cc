#include "harness/run/injection/leader_search.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

namespace harness {

LeaderSearch::LeaderSearch(const Environment& environment, const System& system, const ClusterSettings& settings)
    : environment_(environment), question_(system.leads()) {
  const std::vector<Host>& hosts = environment.hosts.hosts();
  for (size_t i = 0; i < hosts.size(); ++i) nodes_.push_back({hosts[i], system.launch(settings, hosts, i).is_leader});
  if (!question_) return;
  deadline_ = std::make_unique<Timer>(environment.loop, [this] { finish(""); });
  for (Node& node : nodes_) {
    node.connection = environment.connector.connect(node.host, {}, 0);
    node.again = std::make_unique<Timer>(environment.loop, [this, &node] { ask(node); });
  }
}

std::string LeaderSearch::why_not_found() const {
  const Node& first = nodes_.front();
  return fmt::format(
      "the [leader] {} did not succeed on any node within {} s. {}", question_ ? "request" : "command", kLimit.count(),
      question_ ? fmt::format("When {} was asked, {}", first.host.name, first.last_answer)
                : fmt::format("The command for {} is: {}", first.host.name, fmt::join(first.command, " ")));
}

void LeaderSearch::start(Found found) {
  found_ = std::move(found);
  if (deadline_) deadline_->arm(kLimit);
  for (Node& node : nodes_) ask(node);
}

void LeaderSearch::ask(Node& node) {
  static constexpr std::chrono::milliseconds kPause{100};
  if (!question_) {
    node.running = std::make_unique<RepeatedCommand>(
        *environment_.io, node.command, environment_.loop.now() + kLimit,
        [this, &node](const Hosts::Status& leads) { finish(leads ? node.host.name : ""); });
    return;
  }
  node.connection->send(question_->request, kLimit, [this, &node](const Connection::Outcome& outcome) {
    if (outcome.answered && question_->is_yes(outcome.reply)) return finish(node.host.name);
    node.last_answer = outcome.answered ? question_->explain(outcome.reply) : outcome.why;
    node.again->arm(kPause);
  });
}

void LeaderSearch::finish(const std::string& leader) {
  stop_asking();
  std::exchange(found_, nullptr)(leader);
}

void LeaderSearch::stop_asking() {
  if (deadline_) deadline_->disarm();
  for (Node& node : nodes_) {
    node.running.reset();
    if (!node.connection) continue;
    node.connection->cancel();
    node.again->disarm();
  }
}

}  // namespace harness
