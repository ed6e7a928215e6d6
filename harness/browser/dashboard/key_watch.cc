#include "harness/browser/dashboard/key_watch.h"

#include <algorithm>
#include <utility>

#include "harness/base/printable.h"

namespace harness {

KeyWatch::KeyWatch(Loop& loop, Connector& connector, const Inspector& inspector, const std::vector<Host>& hosts,
                   const Watch& watch, int replicas)
    : inspector_(inspector),
      watch_(watch),
      replicas_(static_cast<size_t>(replicas)),
      poller_(loop, connector, hosts, [this](Look& look) { ask(look); }) {}

void KeyWatch::choose(const std::string& key) {
  if (std::exchange(key_, key) != key) {
    for (auto& [node, look] : poller_.looks()) look->held = {};
  }
  refresh();
}

void KeyWatch::begin() {
  if (!key_.empty()) poller_.begin();
}

void KeyWatch::end() {
  poller_.end();
  for (const auto& [node, look] : poller_.looks()) look->is_fresh = false;
}

void KeyWatch::refresh() {
  end();
  begin();
}

bool KeyWatch::is_fresh() const {
  return std::ranges::all_of(poller_.looks(), [](const auto& each) { return each.second->is_fresh; });
}

void KeyWatch::ask(Look& look) {
  if (!watch_.is_watched(look.node)) {
    look.held = {};
    return pause(look);
  }
  const std::optional<Request> request = inspector_.next_look(key_, look.replies);
  if (!request) {
    look.held = inspector_.holdings(key_, look.replies);
    return pause(look);
  }
  look.connection->send(*request, kPollTimeout, [this, &look](const Connection::Outcome& outcome) {
    if (!outcome.answered) return pause(look);
    look.replies.push_back(outcome.reply);
    ask(look);
  });
}

void KeyWatch::pause(Look& look) {
  look.is_fresh = true;
  look.pause();
}

checkers::List KeyWatch::homes() const {
  const Look* best = nullptr;
  for (const auto& [node, look] : poller_.looks()) {
    if (look->held["preference"].list().size() < replicas_) continue;
    if (best == nullptr || watch_.is_better_informed(node, best->node)) best = look.get();
  }
  return best == nullptr ? checkers::List() : best->held["preference"].list().first(replicas_);
}

bool KeyWatch::replicas_agree() const {
  const checkers::List replicas = homes();
  const auto has_hints = [](const auto& each) { return !each.second->held["hints"].list().empty(); };
  const auto copy_of = [this](const checkers::Value& node) {
    const auto look = poller_.looks().find(node.string());
    return look == poller_.looks().end() ? checkers::Value() : look->second->held["versions"];
  };
  return !replicas.empty() && std::ranges::none_of(poller_.looks(), has_hints) &&
         std::ranges::all_of(replicas, [&](const auto& node) { return copy_of(node) == copy_of(replicas.front()); });
}

checkers::Value KeyWatch::snapshot() const {
  checkers::Map held;
  for (const auto& [node, look] : poller_.looks()) held.emplace_back(node, look->held);
  return checkers::Map{{"key", defused(key_)}, {"homes", homes()}, {"held", std::move(held)}};
}

}  // namespace harness
