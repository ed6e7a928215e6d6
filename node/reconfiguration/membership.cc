#include "node/reconfiguration/membership.h"

#include <algorithm>

#include "node/base/contains.h"
#include "node/base/error.h"
#include "node/base/joined.h"
#include "node/ring/rebalance.h"
#include "node/wire/command.h"
#include "node/wire/replies.h"
#include "node/wire/resp.h"

namespace node {

namespace {

constexpr Duration kCommandTimeout = std::chrono::seconds(10);
// How long a member keeps trying to carry out a join request. A short time is enough, because the joining node repeats
// its request.
constexpr Duration kJoinTimeout = std::chrono::seconds(3);
constexpr Duration kJoinInterval = std::chrono::milliseconds(500);
constexpr Duration kSpeakInterval = std::chrono::milliseconds(20);
constexpr Duration kRemindInterval = std::chrono::seconds(1);
constexpr int64_t kRangesAtOnce = 16;  // default number of ranges for ADMIN REBALANCE

constexpr const char* kUsage =
    "ADMIN JOIN name ip:port [REPLACE name], ADMIN LEAVE [name], ADMIN REMOVE name, ADMIN REBALANCE [ranges], "
    "ADMIN QUORUMS n r w, ADMIN STATUS";

// Whether the cluster may have grown from this member alone. Nodes that join are appended to the list of members.
bool may_have_been_founded_by(const RoutingTable& table, const std::string& name) {
  if (table.epoch <= Replica::kEpochOfNaming || table.members.empty()) return false;
  return table.members.front().name == name && table.members.front().before();
}

}  // namespace

// ---- Spreading tables

void Membership::begin_epoch(Turn& turn) {
  paxos.begin_epoch();
  done_.clear();
  refresh_links(turn);
  if (std::string now = in_force(); now != told_in_force_) {
    told_in_force_ = now;
    turn.effects.push_back(LogLine{std::move(now)});
  }
  for (const Member& member : replica_.table().members) {
    const NodeIndex node = replica_.nodes().index(member.name);
    if (member.state == Member::State::kJoining && node != replica_.self()) tell_table(turn, node);
  }
  if (is_before_its_cluster()) {
    introductions.refuse_clients(turn,
                                 "this node was started with --join, but its disk knows no other member: it waits "
                                 "until a member reaches it. To join as a new node, start it with an empty disk");
  }
  advance_changes(turn);
}

void Membership::on_heartbeat(Turn& turn, NodeIndex from, const Heartbeat& heartbeat, bool same_epoch) {
  if (same_epoch) done_[from] = heartbeat.done;
  voters.on_heartbeat(turn, from, heartbeat);
}

void Membership::on_table(Turn& turn, const RoutingTable& table) {
  const Actor& ours = replica_.table().cluster;
  if (replica_.is_lone_founder() && (ours.is_null() || table.cluster != ours)) return return_to_cluster(turn, table);
  replica_.adopt(turn, table);
}

// The first node of a cluster that grew by joins has settings that name no other member. So without its disk it founds
// a new cluster, and learns better only from a table of the old one. It then gives up its own, and is refilled. But if
// it already has data, it may also be a stranger at that member's address, so an operator must decide.
void Membership::return_to_cluster(Turn& turn, const RoutingTable& table) {
  const std::string& name = replica_.name(replica_.self());
  if (returned_in_ || !may_have_been_founded_by(table, name)) return;
  const std::string what = "this node was started alone, but cluster " + table.cluster.to_string().substr(0, 8) +
                           " has its first member " + name + " at this address";
  if (!replica_.records.empty()) {
    const std::string remedy = ": restart it with an empty disk to rejoin that cluster, or give it another address";
    return introductions.refuse_clients(turn, what + ", and it has data of its own" + remedy);
  }
  introductions.refuse_clients(turn, what + ": it rejoins that cluster, and is refilled");
  returned_in_ = table.epoch;
  voters.take_another_disk(turn);  // its vote as a founder does not hold there
  replica_.adopt(turn, table);
}

// Whether the disk must be from a time before the cluster grew, or from another cluster.
bool Membership::is_before_its_cluster() const {
  return replica_.table().members.size() == 1 && !replica_.options().join.empty();
}

// Until the members of such a cluster have had time to connect, the node agrees on no table of its own.
bool Membership::awaits_members(Instant now) const {
  return is_before_its_cluster() ||
         (replica_.table().members.size() == 1 && now - replica_.counters.since < replica_.options().await_members);
}

void Membership::on_link_up(Turn& turn, NodeIndex peer) {
  // The first member may have lost its disk, and would serve alone until it has the table.
  const RoutingTable& table = replica_.table();
  if (may_have_been_founded_by(table, replica_.name(peer))) replica_.send(turn, peer, {}, NewTable{table});
}

// Returns a log line that lists the settings in effect. The line also names any local settings that the cluster has
// overridden.
std::string Membership::in_force() const {
  const RoutingTable& table = replica_.table();
  const Options& options = replica_.options();
  if (table.epoch == 0) return "joins through " + joined(options.join, " or ");
  const size_t members = table.count_after();
  std::string text = std::to_string(members) + (members == 1 ? " member, N=" : " members, N=") +
                     std::to_string(options.replicas) + " R=" + std::to_string(options.read_quorum) +
                     " W=" + std::to_string(options.write_quorum) + " " + std::string(name_of(options.mode));
  const Asked& asked = options.asked;
  std::vector<std::string> unheeded;
  const auto compare = [&](const char* flag, int wanted, int holds) {
    if (wanted != 0 && wanted != holds) unheeded.push_back(flag + std::to_string(wanted));
  };
  compare("--replicas ", asked.replicas, options.replicas);
  compare("--read-quorum ", asked.read_quorum, options.read_quorum);
  compare("--write-quorum ", asked.write_quorum, options.write_quorum);
  if (asked.ring && !(*asked.ring == table.ring)) {
    unheeded.push_back("--ring " + asked.ring->to_string() + " (it is " + table.ring.to_string() + ")");
  }
  for (const Peer& peer : options.peers) {
    const Member* member = table.find(peer.name);
    if (member == nullptr || !member->after()) unheeded.push_back(peer.name + " in --peers, who is no member");
  }
  if (unheeded.empty()) return text;
  return text + "; not heeded, for the members have agreed on other things: " + joined(unheeded, ", ");
}

bool Membership::may_speak_to(NodeIndex peer, Instant now) {
  auto [it, first] = spoken_.try_emplace(peer, now);
  if (!first && now - it->second < kSpeakInterval) return false;
  it->second = now;
  return true;
}

void Membership::tell_table(Turn& turn, NodeIndex to) {
  if (replica_.table().epoch == 0 || !may_speak_to(to, turn.now)) return;
  refresh_links(turn);  // the receiver may be a former member, to which this node has no link yet
  replica_.send(turn, to, {}, NewTable{replica_.table()});
}

// Sends the routing table to members that are connected but send no heartbeats. Such a member may have lost its disk
// and fallen back to the cluster's initial routing table. It then does not know the nodes that joined later, and
// ignores everything that they send except a routing table.
void Membership::send_table_to_silent_members(Turn& turn) {
  if (replica_.table().epoch == 1 || turn.now - reminded_ < kRemindInterval) return;
  reminded_ = turn.now;
  for (const NodeIndex node : replica_.others()) {
    const bool silent = replica_.liveness.linked(node) && !replica_.liveness.hears(node, turn.now);
    if (silent) replica_.send(turn, node, {}, NewTable{replica_.table()});
  }
}

std::string Membership::own_address() const {
  const Options& options = replica_.options();
  std::string address = options.address;
  for (const Peer& peer : options.peers) {
    if (peer.name == options.name) address = peer.address;
  }
  const bool vague = address.starts_with("0.0.0.0:") || address.starts_with("[::]:") || address.ends_with(":0");
  return vague ? "" : address;
}

// Returns the address at which to contact a member. If --peers and the routing table disagree, either may be outdated,
// so the two addresses are tried alternately until the member answers.
// Exception: if the table has a different address for this node itself, only --peers is used. This node may have been
// started from a copy of another cluster's disk, and must not contact that cluster.
std::string Membership::expected_at(const Member& member, Instant now) {
  constexpr Duration kTry = std::chrono::seconds(3);
  const std::vector<Peer>& peers = replica_.options().peers;
  const auto peer = std::find_if(peers.begin(), peers.end(), [&](const Peer& p) { return p.name == member.name; });
  if (peer == peers.end() || peer->address == member.address) return member.address;
  const Member* me = replica_.table().find(replica_.name(replica_.self()));
  const std::string own = own_address();
  if (me != nullptr && !own.empty() && me->address != own) return peer->address;
  Place& place = places_.try_emplace(member.name, Place{true, now}).first->second;
  const bool silent = !replica_.up(replica_.nodes().index(member.name), now);
  if (silent && now - place.since >= kTry) place = {!place.as_asked, now};
  return place.as_asked ? peer->address : member.address;
}

// If the routing table lists this node under an outdated address, asks the members to agree on the current address.
void Membership::tell_address(Turn& turn) {
  const std::string address = own_address();
  const Member* me = replica_.table().find(replica_.name(replica_.self()));
  if (address.empty() || me == nullptr || me->address == address || turn.now - told_address_ < kJoinInterval) return;
  told_address_ = turn.now;
  const Join here{me->name, address, "", voters.disk()};
  for (const NodeIndex node : replica_.others()) replica_.send(turn, node, {}, here);
  on_join(turn, here);
}

// Whether this node accepts connections from nodes of any cluster. That is so in three cases:
//   - It has not joined a cluster yet.
//   - It is a lone founder (see return_to_cluster()).
//   - It has only its initial routing table, and hears from none of its configured peers. It may have lost its disk,
//     and all of those peers may have left the cluster.
bool Membership::takes_any_cluster(Instant now) const {
  constexpr Duration kLongAlone = std::chrono::seconds(5);
  const RoutingTable& table = replica_.table();
  if (table.epoch == 0 || replica_.is_lone_founder()) return true;
  if (table.epoch != 1 || !table.cluster.is_null()) return false;
  const std::vector<NodeIndex>& others = replica_.others();
  return now - replica_.counters.since > kLongAlone &&
         std::none_of(others.begin(), others.end(), [&](NodeIndex node) { return replica_.liveness.hears(node, now); });
}

// Emits a Links effect if the set of nodes to connect to has changed. The set has all members, and the --join addresses
// while this node is joining. It also has former members that still send heartbeats, so that they can be sent the
// routing table.
void Membership::refresh_links(Turn& turn) {
  Links links;
  const RoutingTable& table = replica_.table();
  links.to.reserve(table.members.size());
  links.known.members.reserve(table.members.size());
  links.known.self = {table.cluster, voters.disk(), own_address(), takes_any_cluster(turn.now)};
  for (const Member& member : table.members) {
    const NodeIndex node = replica_.nodes().index(member.name);
    if (node == replica_.self() || member.address.empty()) continue;
    const std::string address = expected_at(member, turn.now);
    const bool counts = member.before() || member.after();
    if (counts) links.known.members.emplace_back(member.name, address);
    if ((counts && replica_.member()) || replica_.liveness.hears(node, turn.now)) {
      links.to.emplace_back(member.name, address);
    }
  }
  if (table.epoch == 0) {
    for (const std::string& contact : replica_.options().join) links.to.emplace_back(contact, contact);
  }
  if (links_ && links_->to == links.to && links_->known == links.known) return;
  links_ = links;
  turn.effects.push_back(std::move(links));
}

// ---- Changes

bool Membership::done(Instant now) const {
  if (!transfer_.done(now)) return false;
  return !replica_.leaving() || (replica_.hints.empty() && replica_.misplaced_slots().empty());
}

// Whether all members that take part in the change have reported that they are done.
bool Membership::may_finish(Instant now) const {
  const std::vector<Member>& members = replica_.table().members;
  return std::all_of(members.begin(), members.end(), [&](const Member& member) {
    return !takes_part(member) || is_done(replica_.nodes().index(member.name), now);
  });
}

bool Membership::takes_part(const Member& member) const {
  return transfer_.gaining().count(replica_.nodes().index(member.name)) > 0 || member.state == Member::State::kLeaving;
}

bool Membership::is_done(NodeIndex node, Instant now) const {
  if (node == replica_.self()) return done(now);
  const auto said = done_.find(node);
  return said != done_.end() && said->second;
}

void Membership::tick(Turn& turn) {
  refresh_links(turn);
  if (replica_.table().epoch == 0) {
    if (!voters.name_is_stored()) return;
    if (turn.now - asked_to_join_ < kJoinInterval && asked_to_join_.count() > 0) return;
    asked_to_join_ = turn.now;
    const Options& options = replica_.options();
    // Ask a different contact each time, since any single contact may be down or may have left the cluster.
    replica_.send(turn, replica_.contacts()[next_contact_++ % replica_.contacts().size()], {},
                  Join{options.name, options.address, options.replaces, voters.disk()});
    return;
  }
  paxos.tick(turn);
  if (!replica_.member() || awaits_members(turn.now)) return;
  send_table_to_silent_members(turn);
  tell_address(turn);
  maintain_votes(turn);
  advance_changes(turn);
  if (paxos.proposing() || !proposes_for_all(turn.now)) return;
  const RoutingTable& table = replica_.table();
  if (table.in_transition()) {
    if (may_finish(turn.now)) paxos.propose(turn, finished(table));
  } else if (table.cluster.is_null() && voters.votes() && introductions.members_not_ready().empty()) {
    paxos.propose(turn, named(table, replica_.incarnation()));
  }
}

// Whether this node is the designated proposer: the first member in the routing table that can store, or if all are
// stalled, the first that is up. Having a single proposer avoids competing proposals.
bool Membership::proposes_for_all(Instant now) const {
  NodeIndex first_up = Directory::kNobody;
  for (const Member& member : replica_.table().members) {
    const NodeIndex node = replica_.nodes().index(member.name);
    if (!member.before() || !replica_.up(node, now)) continue;
    if (replica_.can_store(node, now)) return node == replica_.self();
    if (first_up == Directory::kNobody) first_up = node;
  }
  return first_up == replica_.self();
}

// Whether the member works, and so could leave in good order instead of being removed or replaced.
bool Membership::can_hand_over(const std::string& name, Instant now) const {
  const Member* member = replica_.table().find(name);
  if (member == nullptr || !member->before() || !member->after()) return false;
  return replica_.can_store(replica_.nodes().index(name), now);
}

void Membership::on_join(Turn& turn, const Join& request) {
  if (replica_.table().epoch == 0 || !replica_.member() || awaits_members(turn.now)) return;
  Change change{Change::Kind::kJoin, request.name, request.address, request.replaces};
  change.disk = request.disk;
  const NodeIndex node = replica_.nodes().index(request.name);
  change.moved = node == replica_.self() ||
                 (node != Directory::kNobody && !request.disk.is_null() && introductions.disk_of(node) == request.disk);
  if (std::string why = why_not(change, turn.now); !why.empty()) return refuse(turn, request.name + ": " + why);
  auto known =
      std::find_if(pending_.begin(), pending_.end(), [&](const PendingChange& w) { return w.change == change; });
  if (known == pending_.end()) known = pending_.insert(known, PendingChange{std::move(change), std::nullopt, {}});
  known->until = std::max(known->until, turn.now + kJoinTimeout);
  advance_changes(turn);
}

// Returns an error text if the change would replace a member that is still up; otherwise an empty string.
std::string Membership::why_not(const Change& change, Instant now) const {
  if (!change.replaces.empty() && change.replaces != change.name && can_hand_over(change.replaces, now)) {
    return change.replaces + " is up, and cannot be replaced: ADMIN LEAVE " + change.replaces +
           " lets it hand its data over first";
  }
  return "";
}

void Membership::refuse(Turn& turn, std::string why) {
  if (refused_ == why) return;
  refused_ = std::move(why);
  turn.effects.push_back(LogLine{"refused: " + refused_});
}

void Membership::reply(Turn& turn, const PendingChange& request, std::string resp) const {
  if (request.asker) turn.effects.push_back(Reply{request.asker->first, request.asker->second, std::move(resp)});
}

// If this node has no Paxos vote, requests a new routing table that lists its disk as a voter. Also tells the class
// Voters which members are being removed, so that a newly forming cluster does not wait for those members.
void Membership::maintain_votes(Turn& turn) {
  Change renewal;
  renewal.kind = Change::Kind::kRenew;
  renewal.name = replica_.name(replica_.self());
  renewal.disk = voters.disk();
  const auto asked = [&](const PendingChange& request) { return request.change == renewal; };
  if (voters.must_be_named() && std::none_of(pending_.begin(), pending_.end(), asked)) {
    pending_.push_back({std::move(renewal), std::nullopt, turn.now + kCommandTimeout});
  }
  std::vector<std::string> dead;
  for (const PendingChange& request : pending_) {
    if (request.change.kind == Change::Kind::kRemove) dead.push_back(request.change.name);
    if (!request.change.replaces.empty()) dead.push_back(request.change.replaces);
  }
  voters.give_up(turn, std::move(dead));
}

// Advances each pending change. A change that is done, impossible or timed out gets its reply. Any other change is
// proposed as soon as no other proposal is running.
void Membership::advance_changes(Turn& turn) {
  for (auto request = pending_.begin(); request != pending_.end();) {
    Step step = next_step(replica_.table(), request->change);
    if (step.kind == Step::Kind::kChange && !paxos.proposing()) paxos.propose(turn, assigned(step));
    replica_.hooks.finish_join_early(turn, replica_, paxos, request->change, step);
    std::string resp;
    if (step.kind == Step::Kind::kDone) {
      resp = ok_reply();
      // A member that asks to join again has lost its disk or missed the new routing table, so send the table to that
      // member.
      const NodeIndex node = replica_.nodes().index(request->change.name);
      if (!request->asker && node != Directory::kNobody) tell_table(turn, node);
    } else if (step.kind == Step::Kind::kRefused) {
      if (!request->asker) refuse(turn, request->change.name + ": " + step.text);
      resp = error_reply(step.text);
    } else if (turn.now >= request->until) {
      const std::string under_way = describe_change(replica_.table());
      resp = error_reply(Error{Error::Kind::kTimeout,
                               "it may still come to pass that " + describe(request->change) + "; " +
                                   (under_way.empty() ? "no majority of the members has agreed" : "now " + under_way)});
    }
    if (resp.empty()) {
      ++request;
    } else {
      reply(turn, *request, std::move(resp));
      request = pending_.erase(request);
    }
  }
}

void Membership::command(Turn& turn, ClientId client, uint64_t ticket, const Words& words) {
  const auto answer = [&](std::string resp) { turn.effects.push_back(Reply{client, ticket, std::move(resp)}); };
  const std::string what = words.size() > 1 ? to_upper(words[1]) : "";
  const size_t count = words.size();
  Change change;
  if (what == "JOIN" && (count == 4 || (count == 6 && to_upper(words[4]) == "REPLACE"))) {
    if (const auto good = good_name(words[2]); !good) return answer(error_reply(good.error()));
    if (words[3].find(':') == std::string::npos) return answer(error_reply("'" + words[3] + "' is not ip:port"));
    change = {Change::Kind::kJoin, words[2], words[3], count == 6 ? words[5] : ""};
    const Member* member = replica_.table().find(words[2]);
    change.moved = member != nullptr && member->after() && !replica_.up(replica_.nodes().index(words[2]), turn.now);
    if (std::string why = why_not(change, turn.now); !why.empty()) return answer(error_reply(std::move(why)));
  } else if (what == "LEAVE" && count <= 3) {
    change = {Change::Kind::kLeave, count == 3 ? words[2] : replica_.name(replica_.self()), "", ""};
  } else if (what == "REMOVE" && count == 3) {
    change = {Change::Kind::kRemove, words[2], "", ""};
    if (can_hand_over(words[2], turn.now))
      return answer(error_reply(words[2] + " is up: ADMIN LEAVE " + words[2] + " lets it hand its data over first"));
  } else if (what == "QUORUMS" && count == 5) {
    const auto number = [&](size_t word) {
      return static_cast<int>(std::clamp<int64_t>(parse_integer(words[word]).value_or(0), 0, kSlots));
    };
    change.kind = Change::Kind::kQuorums;
    change.quorums = {number(2), number(3), number(4)};
  } else if (what == "REBALANCE" && count <= 3) {
    const std::optional<int64_t> most = count == 3 ? parse_integer(words[2]) : kRangesAtOnce;
    if (!most || *most < 1 || *most > kSlots) {
      return answer(error_reply("ADMIN REBALANCE moves 1 to " + std::to_string(kSlots) + " ranges"));
    }
    change.kind = Change::Kind::kMove;
    change.points = rebalanced(replica_.table(), busy(), static_cast<size_t>(*most));
    change.epoch = replica_.table().epoch;
  } else {
    return answer(error_reply(kUsage));
  }
  if (!replica_.member())
    return answer(error_reply(Error{Error::Kind::kUnavailable, "this node is no member of a cluster"}));
  pending_.push_back({std::move(change), std::pair(client, ticket), turn.now + kCommandTimeout});
  advance_changes(turn);
}

// Each member's requests per second, as known from gossip.
std::vector<uint64_t> Membership::busy() const {
  std::vector<uint64_t> busy;
  for (const Member& member : replica_.table().members) {
    const Profile* profile = replica_.profiles.of(member.name);
    busy.push_back(profile == nullptr ? 0 : profile->load.ops + profile->load.served);
  }
  return busy;
}

// Returns a text that lists the members that are holding up a membership change, or the choice of the cluster's name.
std::string Membership::waits_for(Instant now) const {
  const RoutingTable& table = replica_.table();
  std::vector<std::string> names, down;
  size_t voters_count = 0;
  for (const Member& member : table.members) {
    const NodeIndex node = replica_.nodes().index(member.name);
    if (member.before()) {
      ++voters_count;
      if (!replica_.can_store(node, now)) down.push_back(member.name);
    }
    if (table.in_transition() && takes_part(member) && !is_done(node, now)) names.push_back(member.name);
  }
  if (table.epoch > 0 && table.cluster.is_null()) names = introductions.members_not_ready();
  if (2 * (voters_count - down.size()) <= voters_count) {
    for (const std::string& name : down) {
      if (!contains(names, name)) names.push_back(name);
    }
  }
  return joined(names);
}

std::string Membership::status(Instant now) const {
  const RoutingTable& table = replica_.table();
  std::string waiting, members;
  for (const PendingChange& request : pending_) {
    if (next_step(table, request.change).kind != Step::Kind::kWait) continue;
    waiting += (waiting.empty() ? "" : ", ") + describe(request.change);
  }
  for (const Member& member : table.members) {
    static constexpr const char* kStates[] = {"member", "joining", "leaving", "lost", "left"};
    if (!members.empty()) members += ',';
    members.append(member.name).append(1, '=').append(kStates[static_cast<size_t>(member.state)]);
  }
  std::string resp;
  resp::fields(resp, {{"epoch", std::to_string(table.epoch)},
                      {"change", describe_change(table)},
                      {"members", members},
                      {"waiting", waiting},
                      {"refused", refused_},
                      {"done", done(now) ? "yes" : "no"},
                      {"votes", voters.votes() ? "yes" : "no"},
                      {"slots-to-fetch", std::to_string(transfer_.slots_left())},
                      {"slots-to-drop", std::to_string(replica_.misplaced_slots().size())},
                      {"digest", replica_.table_digest()},
                      {"cluster", table.cluster.to_string()},
                      {"waits-for", waits_for(now)}});
  return resp;
}

}  // namespace node
