#include "harness/run/members/members.h"

#include <fmt/format.h>

#include <algorithm>
#include "harness/systems/membership.h"

namespace harness {

namespace {
constexpr std::chrono::milliseconds kInterval{100};
constexpr std::chrono::milliseconds kTimeout{1'000};
}  // namespace

Members::Members(Loop& loop, Connector& connector, const System& system, const std::vector<Host>& hosts,
                 const Roster& roster, int replicas)
    : loop_(loop), connector_(connector), system_(system), hosts_(hosts), roster_(roster), replicas_(replicas) {}

Members::~Members() {
  for (auto& errand : errands_) {
    if (errand->connection) errand->connection->cancel();
  }
}

void Members::see_to(Wanted wanted, const std::string& node, Done done) {
  errands_.push_back(nullptr);
  auto& place = errands_.back();
  place = std::make_unique<Errand>(loop_, [this, &place] { step(*place); });
  place->wanted = wanted;
  place->node = node;
  place->done = std::move(done);
  place->again.arm({});
}

void Members::newcomer_restarts(const std::string& node) {
  for (auto& errand : errands_) {
    if (errand->node == node && errand->wanted == Wanted::kLeft) errand->may_rejoin = true;
  }
}

void Members::set_limit() { limit_ = loop_.now() + kLimit; }

void Members::step(Errand& errand) {
  if (loop_.now() >= limit_) {
    if (errand.refusal.empty()) stalled_.push_back(errand.node);
    return finish(
        errand,
        fmt::format("the membership change had not finished after {} s: {} is {}", kLimit.count(), errand.node,
                    errand.state.empty() ? "not known to the members" : "still in the state \"" + errand.state + "\"") +
            (errand.refusal.empty() ? "" : ": " + errand.refusal));
  }
  errand.again.arm(kInterval);
  // The last member is asked about itself. It refuses to leave, so the change does not count as stalled.
  const auto is_other = [&](const Host& host) { return roster_.has(host.name) && host.name != errand.node; };
  const bool asks_itself = errand.may_rejoin || std::ranges::none_of(hosts_, is_other);
  for (size_t tried = 0; tried < hosts_.size(); ++tried) {
    const Host& host = hosts_[errand.next++ % hosts_.size()];
    if (!roster_.has(host.name) || (host.name == errand.node) != asks_itself) continue;
    errand.again.disarm();
    errand.connection = connector_.connect(host, {}, 0);
    errand.connection->send(
        system_.traits().membership->status_request(), kTimeout,
        [this, &errand, by = host.name](const Connection::Outcome& outcome) { told(errand, by, outcome); });
    return;
  }
}

bool Members::most_agree(const Errand& errand) const {
  size_t all = 0, agreed = 0;
  for (const Host& host : hosts_) {
    if (!roster_.has(host.name) || host.name == errand.node) continue;
    ++all;
    agreed += errand.agreed.count(host.name);
  }
  return agreed > all / 2;
}

int64_t Members::staying_members(const Reply& status) const {
  return std::ranges::count_if(hosts_, [&](const Host& host) {
    const std::string state = system_.traits().membership->state_of(status, host.name);
    return state == "member" || state == "joining";
  });
}

void Members::told(Errand& errand, const std::string& by, const Connection::Outcome& outcome) {
  errand.again.arm(kInterval);
  if (!outcome.answered) return;
  errand.state = system_.traits().membership->state_of(outcome.reply, errand.node);
  if (errand.may_rejoin) {
    errand.may_rejoin = by != errand.node || errand.state.empty() || errand.state == "joining";
    return errand.agreed.clear();
  }
  const bool joins = errand.wanted == Wanted::kMember;
  // An empty state means that the node we asked has never heard of the node that should leave. That node then never
  // joined, which counts as having left.
  if (errand.state == (joins ? "member" : "left") || (!joins && errand.state.empty())) {
    errand.agreed.insert(by);
    if (most_agree(errand)) return finish(errand, "");
    return errand.again.arm({});  // ask the next node at once
  }
  errand.agreed.erase(by);
  const bool half_way = errand.state == "leaving" || errand.state == "joining";
  const bool must_be_told = errand.state == "member" || (errand.wanted == Wanted::kRemoved && half_way);
  if (joins || !must_be_told) return;
  // Other refusals, such as that the node still seems to be up, must pass by themselves.
  const bool is_needed = errand.state == "member" && staying_members(outcome.reply) <= replicas_;
  errand.again.disarm();
  errand.connection->send(
      system_.traits().membership->change_request(errand.wanted == Wanted::kLeft ? "leave" : "remove", errand.node),
      kTimeout, [this, &errand, is_needed](const Connection::Outcome& answer) {
        const bool refused = is_needed && answer.answered && system_.traits().membership->is_refusal(answer.reply);
        // A refused removal is tried again: it becomes possible once another node has joined.
        if (refused && errand.wanted == Wanted::kRemoved) errand.refusal = answer.reply.text;
        if (refused && errand.wanted != Wanted::kRemoved) return finish(errand, answer.reply.text);
        errand.again.arm(kInterval);
      });
}

void Members::finish(Errand& errand, const std::string& error) {
  const auto place =
      std::find_if(errands_.begin(), errands_.end(), [&](const auto& other) { return other.get() == &errand; });
  const std::shared_ptr<Errand> ended = std::move(*place);
  errands_.erase(place);
  if (ended->connection) ended->connection->cancel();
  // The cluster makes one change at a time. So restart the time limit for the remaining changes whenever one finishes.
  if (error.empty()) limit_ = std::max(limit_, loop_.now() + kLimit);
  ended->done(error);
  loop_.post([ended] {});  // keep `ended` alive until the current callback has returned
}

}  // namespace harness
