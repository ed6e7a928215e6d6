#include "harness/browser/dashboard/scene_player.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace harness {
namespace {

std::vector<std::string> nodes_named_by(const Scene::Line& line) {
  if (const auto* request = std::get_if<Scene::Ask>(&line.action)) return {request->node};
  const auto* fault = std::get_if<nemesis::FaultEvent>(&line.action);
  if (fault == nullptr) return {};
  std::vector<std::string> named = fault->nodes;
  for (const nemesis::Cut& link : fault->cuts) named.insert(named.end(), {link.from, link.to});
  return named;
}

// Returns why the cluster cannot run this line, or "".
std::string prepare_line(const Scene::Line& line, const std::vector<std::string>& nodes, Hosts& hosts) {
  const std::vector<std::string> named = nodes_named_by(line);
  for (const std::string& node : named) {
    if (std::ranges::count(nodes, node) == 0)
      return fmt::format("there is no node {}; the nodes are {}", node, fmt::join(nodes, ", "));
  }
  const auto* fault = std::get_if<nemesis::FaultEvent>(&line.action);
  if (fault == nullptr) return "";
  for (const std::string& node : nodes) {
    if (!fault->sides.empty() && std::ranges::count(named, node) == 0) return node + " is on no side of the partition";
  }
  const auto prepared = hosts.prepare(fault->action);
  return prepared ? "" : fmt::format("{} is not possible here: {}", to_string(fault->action), prepared.error());
}

}  // namespace

std::expected<void, std::string> ScenePlayer::prepare(const Scene& scene, const std::vector<std::string>& nodes,
                                                      Hosts& hosts) {
  for (const Scene::Step& step : scene.steps) {
    for (const Scene::Line& line : step.lines) {
      if (const std::string why = prepare_line(line, nodes, hosts); !why.empty())
        return std::unexpected(fmt::format("{}: line {}: {}", scene.source, line.number, why));
    }
  }
  return {};
}

ScenePlayer::ScenePlayer(Scene scene, Stage stage) : scene_(std::move(scene)), stage_(std::move(stage)) {
  stage_.key_watch.choose(scene_.key);
}

bool ScenePlayer::next(size_t shown) {
  if (shown != step_ || state_ != State::kEnded || step_ + 1 == scene_.steps.size()) return false;
  ++step_;
  requests_.clear();
  problem_.clear();
  begin_line(0);
  return true;
}

void ScenePlayer::begin_line(size_t line) {
  line_ = line;
  state_ = State::kSettling;
  deadline_ = {};
  stage_.key_watch.refresh();
}

void ScenePlayer::advance() {
  if (const auto& failures = stage_.faults.failures(); failures.size() > known_failures_) {
    problem_ = failures.back();
    known_failures_ = failures.size();
  }
  if (state_ == State::kAwaiting && has_waited_for(stage_.key_watch.replicas_agree(), "The replicas still differ"))
    return begin_line(line_ + 1);
  if (state_ != State::kSettling || !stage_.key_watch.is_fresh()) return;
  if (!has_waited_for(faults_are_noticed(), "Some nodes are still wrong about which of the others are up")) return;
  const std::vector<Scene::Line>& lines = scene_.steps[step_].lines;
  if (line_ == lines.size()) {
    state_ = State::kEnded;
  } else if (const auto* request = std::get_if<Scene::Ask>(&lines[line_].action)) {
    ask(*request);
  } else if (const auto* fault = std::get_if<nemesis::FaultEvent>(&lines[line_].action)) {
    stage_.faults.begin(*fault);
    begin_line(line_ + 1);
  } else {
    state_ = State::kAwaiting;
    deadline_ = {};
  }
}

bool ScenePlayer::has_waited_for(bool condition, std::string_view problem) {
  if (deadline_ == SteadyClock::time_point()) deadline_ = stage_.loop.now() + kMaxWait;
  if (condition || stage_.loop.now() < deadline_) return condition;
  problem_ = fmt::format("{} after {} s.", problem, kMaxWait.count());
  return true;
}

void ScenePlayer::ask(const Scene::Ask& request) {
  state_ = State::kAsking;
  stage_.send(
      request.node, {request.verb, scene_.key, request.value, context_},
      [this, &request](const checkers::Value& answer) {
        if (request.verb == Inspector::Verb::kGet) context_ = answer["context"].string();
        requests_.push_back(checkers::Map{
            {"verb", to_string(request.verb)}, {"value", request.value}, {"node", request.node}, {"answer", answer}});
        begin_line(line_ + 1);
      });
}

bool ScenePlayer::faults_are_noticed() const {
  const Faults& faults = stage_.faults;
  const std::vector<std::vector<std::string>> sides = faults.sides();
  const auto side_of = [&sides](const std::string& node) {
    return std::ranges::find_if(sides, [&node](const auto& side) { return std::ranges::count(side, node) > 0; });
  };
  for (const std::string& node : stage_.nodes) {
    if (faults.is_away(node)) continue;
    const Watch::Seen& seen = stage_.watch.seen(node);
    for (const std::string& peer : stage_.nodes) {
      const bool is_reachable = !faults.is_away(peer) && side_of(peer) == side_of(node);
      if (!seen.answers || (seen.report["sees"][peer].string() == "up") != is_reachable) return false;
    }
  }
  return faults.idle();
}

checkers::Value ScenePlayer::snapshot() const {
  return checkers::Map{{"step", static_cast<int64_t>(step_)},
                       {"steps", static_cast<int64_t>(scene_.steps.size())},
                       {"caption", scene_.steps[step_].caption},
                       {"ended", state_ == State::kEnded},
                       {"requests", requests_},
                       {"problem", problem_}};
}

}  // namespace harness
