// All that a search tries on a database, or on nodes that elect: the tables are at the end of this file.
// docs/inside/extending.md shows how to add a row.
#include <algorithm>

#include "nemesis/connections.h"
#include "nemesis/episodes/deck.h"
#include "nemesis/episodes/episode.h"
#include "nemesis/stalls.h"

namespace nemesis {
namespace rows {

using namespace std::chrono_literals;
using Id = FaultEvent::Action;

void nothing(Episode& /*e*/) {}

template <typename T>
const T& any(const std::vector<T>& choices, Episode& e) {
  return choices[e.random.below(choices.size())];
}

// ---- Victims

void the_leader(Episode& e) { e.aim_at({std::string(kLeader)}); }

// Each role is as likely as any other, however many nodes it has.
void one_node(Episode& e) {
  const Settings& run = e.store.run;
  if (run.roles.empty() || !run.aim.empty())
    return e.aim_at(choose(run.aimed_nodes.empty() ? e.nodes : run.aimed_nodes, 1, e.random));
  e.aim_at({});
  e.aim_at_role([](const Role&) { return true; });
}

void all_nodes(Episode& e) { e.aim_at(e.nodes); }
// Of an even number it is half, which a careless program takes for a majority.
void a_minority(Episode& e) { e.aim_at(choose(e.nodes, e.nodes.size() / 2, e.random)); }
void a_majority(Episode& e) { e.aim_at(choose(e.nodes, e.nodes.size() / 2 + 1, e.random)); }

void the_same_again(Episode& e) {
  if (e.victims().size() != 1) return one_node(e);
  if (e.victims().front() == kLeader) e.aim_at({std::string(kFormerLeader)});
}

// The first election comes by itself. Later a leader has to be deposed, and it goes on taking the last step.
void new_leaders(Episode& e) {
  e.aim_at({});
  if (e.plot.length == 0ms && e.random.chance(60)) {
    e.follows_at_once = true;
    return;
  }
  e.work(std::max(e.store.start - e.plot.length, 0ms) + e.tenths(3, 10), 0.3);
  e.follows_at_once = true;
  const TakeoverStep& step = e.store.takeover.back();
  const Nodes leader = {std::string(step.is_sent ? kSender : kReceiver)};
  const bool pauses = e.may("pause", 40) || !e.may("partition");
  if (pauses && !e.may("pause")) return;
  e.on_message(pauses ? event_of({}, Id::kPause, leader) : e.isolation(leader),
               {step.type, 0ms, e.moment(), e.tenths(10, 40)});
}

// ---- Faults. Unless a row says otherwise, a fault outlasts an election.

void cut_off(Episode& e) {
  e.begin(e.isolation(e.target()));
  if (e.random.chance(15)) e.fault_length = e.tenths(4, 12);
}

// The links from the victim to all other nodes, or to one.
std::vector<Cut> links_of_victim(Episode& e, bool just_one) {
  const std::string victim = e.target().front();
  if (just_one && e.victims().empty()) return {{victim, std::string(victim == kSender ? kReceiver : kSender)}};
  std::vector<Cut> links;
  for (const std::string& other : shuffled(e.nodes, e.random)) {
    if (other != victim && (links.empty() || !just_one)) links.push_back({victim, other});
  }
  return links;
}

std::vector<Cut> reversed(std::vector<Cut> links) {
  for (Cut& link : links) std::swap(link.from, link.to);
  return links;
}

void cut_links(Episode& e, std::string shape, std::vector<Cut> links) {
  FaultEvent cut = event_of({}, Id::kPartition);
  cut.shape = std::move(shape);
  cut.cuts = std::move(links);
  e.begin(cut);
}

// Two nodes then compete for the others.
void cut_one_link(Episode& e) {
  const Cut link = links_of_victim(e, true).front();
  cut_links(e, "link", {link, {link.to, link.from}});
}

void cut_one_way(Episode& e) {
  const std::vector<Cut> links = links_of_victim(e, false);
  cut_links(e, "one-way", e.random.chance(50) ? links : reversed(links));
}

void delay(Episode& e, std::vector<Cut> links, Millis by) {
  constexpr Millis kLongest = 10s;  // that a schedule allows
  FaultEvent slow = event_of({}, Id::kSlowLinks);
  slow.cuts = std::move(links);
  slow.delay = std::clamp(by, 1ms, kLongest);
  e.begin(slow);
}

void delay_one_link(Episode& e) {
  const std::vector<Cut> link = links_of_victim(e, true);
  delay(e, e.random.chance(50) ? link : reversed(link), e.tenths(20, 40));
}

// A moment, such as that between an election and its first entry, then lasts for seconds.
void intercept_messages(Episode& e) {
  const std::vector<std::string>& types = e.store.run.message_types;
  const bool at_takeover = e.victims().empty();
  for (int rules = at_takeover ? 1 : between(1, 3, e.random); rules > 0; --rules) {
    FaultEvent rule = event_of({}, at_takeover || e.random.chance(50) ? Id::kHoldMessages : Id::kLoseMessages);
    if (at_takeover || e.random.chance(60)) rule.cuts = links_of_victim(e, !at_takeover && e.random.chance(30));
    if (at_takeover || e.random.chance(50)) rule.cuts = reversed(rule.cuts);
    const bool of_any_type = at_takeover || types.empty() || (!rule.cuts.empty() && e.random.chance(40));
    rule.message_type = of_any_type ? kAnyType : any(types, e);
    rule.once = !at_takeover && e.random.chance(25);
    e.begin(rule);
  }
}

// Its data is then overtaken by that of the link's other connections, and of those that replace it.
void hold_one_connection(Episode& e) {
  FaultEvent rule = event_of({}, Id::kHoldMessages);
  rule.message_type = kAnyType;
  rule.cuts = links_of_victim(e, false);
  if (e.random.chance(50)) rule.cuts = reversed(rule.cuts);
  rule.once = true;
  e.begin(rule);
}

// Each break leads to a new connection, which the next one may catch at its beginning.
void break_connections(Episode& e) {
  for (int left = between(4, 8, e.random); left > 0; --left) {
    e.begin(one_break(e.target().front(), e.nodes, e.random));
    e.wait(e.tenths(1, 4));
  }
  e.fault_length = e.tenths(3, 10);
}

void split_messages(Episode& e) { e.begin(pieces(e.target().front(), e.nodes)); }

void partial_requests(Episode& e) {
  for (int left = between(8, 16, e.random); left > 0; --left) {
    e.begin(one_partial_request(e.target().front(), e.random));
    e.wait(e.tenths(1, 2));
  }
  e.fault_length = e.tenths(3, 10);
}

// A stale answer needs time for an election, then for a write, and then for a read.
void pause(Episode& e) {
  e.begin(Id::kPause, e.target());
  e.fault_length = e.tenths(15, 35);
}

// If syncs are slow, the cut tears a write that is in progress.
void crash(Episode& e, Id how, std::optional<CrashPoint> point = {}) {
  e.aim_at_role([how](const Role& role) { return role.tolerates(how == Id::kCutPower ? Id::kKill : how); });
  FaultEvent line = event_of({}, how, e.mortal(e.target()));
  if (how == Id::kCutPower && e.random.chance(50)) {
    e.begin(Id::kTearDisk, line.nodes);
    line.nodes = e.target();
    if (!point) e.wait(250ms);
  }
  line.point = std::move(point);
  e.begin(line);
  if (e.random.chance(50)) e.fault_length = e.tenths(1, 3);
}

Id kill_or_power_cut(Episode& e) {
  return e.may("power-loss", 60) || (!e.may("kill") && e.may("power-loss")) ? Id::kCutPower : Id::kKill;
}

void kill(Episode& e) { crash(e, Id::kKill); }
void terminate(Episode& e) { crash(e, Id::kTerminate); }
void cut_power(Episode& e) {
  e.aim_at_role([](const Role& role) { return role.tolerates(Id::kTearDisk); });
  crash(e, Id::kCutPower);
}

void maintain(Episode& e, const std::string& operation) {
  const Nodes node = {e.target().front()};
  for (const Id action : {Id::kBeginCustom, Id::kEndCustom}) e.add(action, node).custom = operation;
}
void any_maintenance(Episode& e) { maintain(e, any(e.store.run.custom_faults, e).name); }

void repeated_maintenance(Episode& e) {
  for (int left = between(3, 6, e.random); left > 0; --left) {
    e.wait(e.tenths(1, 5));
    any_maintenance(e);
  }
}

void crash_at(Episode& e, const CrashSite& site) {
  const Id how = kill_or_power_cut(e);
  CrashPoint point = site.point;
  e.aim_at_role([&point](const Role& role) {
    const bool gets_there =
        point.call == CrashPoint::Call::kAnswer ? role.serves_clients : point.is_message() || role.has_files;
    return gets_there && role.tolerates(Id::kKill);
  });
  // The first call of an operation is special, and the clients' load adds many others of its kind.
  point.nth = !site.maintenance.empty() && e.random.chance(50) ? 1 : between(1, point.nth, e.random);
  if (site.stage == CrashSite::Stage::kRecovery) e.begin(how, e.target());
  crash(e, how, point);
  if (site.stage == CrashSite::Stage::kRecovery) e.add(Id::kRestart, e.target());
  if (!site.maintenance.empty() && e.may("custom")) maintain(e, site.maintenance);
  // A rare call, such as one of a snapshot, may need as many operations as the calibration has sent.
  constexpr double kCalibratingOperations = 100;
  const Millis time = std::max(1000ms, e.tenths(5, 15));
  if (site.stage == CrashSite::Stage::kRunning && site.maintenance.empty() && site.point.nth == 1) {
    e.work(time, kCalibratingOperations / e.store.operations);
  } else {
    e.wait(time);
  }
  e.fault_length = 0ms;
}

// A point takes little time to try, so an episode tries several: so many that a hundred seeds try them all.
void crash_again_and_again(Episode& e, const std::vector<CrashSite>& sites, void (*after_each)(Episode&) = nothing) {
  const uint64_t crashes = std::clamp<uint64_t>(sites.size() / 8, 4, 6);
  for (uint64_t i = 0; i < crashes; ++i) {
    if (i > 0) {
      e.end({Id::kGoodDisk, Id::kRestart});
      e.wait(e.tenths(8, 12));
    }
    crash_at(e, in_turn("crash points", sites, crashes * e.turn + i));
    after_each(e);
  }
}

// A bad recovery often shows only when a later one reads what was written behind it.
void write_and_restart(Episode& e) {
  e.end({Id::kGoodDisk, Id::kRestart});
  e.work(e.tenths(8, 12), 0.1);
  e.begin(kill_or_power_cut(e), e.target());
}

template <void (*kAfterEach)(Episode&)>
void crash_at_next_sites(Episode& e) {
  std::vector<CrashSite> sites = e.store.crash_sites;
  std::erase_if(sites, [](const CrashSite& each) { return each.stage == CrashSite::Stage::kFirstStart; });
  crash_again_and_again(e, sites, kAfterEach);
}

// Each answer is a promise.
void crash_after_answer(Episode& e) { crash_again_and_again(e, {{{true, CrashPoint::Call::kAnswer, "", 8}}}); }

// What a program does in two steps, such as a charge and its record, may then be half done.
void crash_at_sends(Episode& e) {
  crash_again_and_again(e, {{{true, CrashPoint::Call::kSend, "", 8}}, {{false, CrashPoint::Call::kSend, "", 8}}});
}

// This also reaches calls that only a node in trouble makes, such as those that install a snapshot.
void crash_at_any_call(Episode& e) {
  using enum CrashPoint::Call;
  const auto call = any<CrashPoint::Call>({kWrite, kSync, kRename, kUnlink}, e);
  crash_at(e, {{call != kWrite && e.random.chance(50), call, "", 3}});
}

// After a kill the files are the same as before the next call that changes them, so other calls need a power cut.
void crash_first_start(Episode& e) {
  std::vector<CrashSite> sites = e.store.crash_sites;
  std::erase_if(sites, [](const CrashSite& each) { return each.stage != CrashSite::Stage::kFirstStart; });
  CrashPoint point = in_turn("calls of the first start", sites, e.turn).point;
  point.nth = between(1, point.nth, e.random);
  const bool kills = point.changes_files() && !e.may("power-loss", 50) && e.may("kill");
  if (!kills) e.may("power-loss");
  e.aim_at_role([](const Role& role) { return role.tolerates(Id::kFailDisk); });
  const Nodes node = e.store.run.roles.empty() ? choose(e.nodes, 1, e.random) : e.victims();
  std::vector lines = {event_of({}, kills ? Id::kKillAtStart : Id::kCutPowerAtStart, node)};
  lines.front().point = point;
  if (!kills && e.random.chance(75))
    lines = {event_of({}, Id::kTearDisk, node), lines.front(), ending(Id::kGoodDisk, node)};
  e.plot.faults.insert(e.plot.faults.begin(), lines.begin(), lines.end());
  // A later start reads what the node has repaired. The seed then also has a fault if the call was never made.
  e.begin(kills ? Id::kKill : Id::kCutPower, e.mortal(node));
}

// Maintenance creates and replaces files, so it has error paths of its own.
template <Id kHow>
void spoil_disk(Episode& e) {
  e.aim_at_role([](const Role& role) { return role.tolerates(kHow); });
  e.begin(kHow, e.target());
  if (kHow == Id::kHangDisk || !e.may("custom", 70)) return;
  for (const CustomFault& each : e.store.run.custom_faults) {
    maintain(e, each.name);
    e.wait(e.moment());
  }
}

// Pausing all nodes costs nothing on virtual time. Timers that count their ticks see nothing of it, so the nodes also
// run for some steps without clients.
void long_outage(Episode& e) {
  const Millis wanted = any<Millis>({5min, 90min, 5h, 30h, 6 * 24h}, e);
  const Millis length = std::min(wanted, e.store.max_outage);
  const Millis step = std::min(length / 8, std::max(2 * e.store.election, any<Millis>({2s, 2s, 6s}, e)));
  if (e.nodes.size() > 1 && e.may("partition")) e.begin(e.isolation(choose(e.nodes, 1, e.random)));
  e.work(step, 0.5);
  e.idle(step);
  e.begin(Id::kPause, e.nodes);
  e.idle(length - 6 * step);
  e.end({Id::kResume});
  e.idle(2 * step);
  e.fault_length = step;
}

// Bugs of isolation need no fault, and faults keep transactions from committing.
void many_commits(Episode& e) {
  e.work(10s, 10);
  e.fault_length = 0ms;
}

void wrong_clock(Episode& e) {
  FaultEvent wrong = event_of({}, e.random.chance(75) ? Id::kSkewClock : Id::kDriftClock, e.target());
  const int sign = e.random.chance(50) ? 1 : -1;
  if (wrong.action == Id::kSkewClock) wrong.clock_skew = sign * std::min<Millis>(e.tenths(10, 300), 1min);
  if (wrong.action == Id::kDriftClock) wrong.drift_millionths = sign * between(1, 200'000, e.random);
  e.begin(wrong);
}

// A race needs operations that overlap, so the brief stalls get a dense load. Long ones let timeouts expire.
void stall_threads(Episode& e) {
  e.plot.nemeses.emplace(kStallThreads);
  e.begin(stalls_of(e.target(), kBriefStall, e.random));
  e.work(Millis(2 * e.store.operations), 1);
  e.work(Millis(5 * e.store.operations), 0.5);
  if (!e.store.allows(kStallThreads)) return;
  e.end({Id::kResumeThreads});
  e.begin(stalls_of(e.target(), e.random.chance(50) ? e.store.election : e.store.election / 5, e.random));
}

void restart_a_voter(Episode& e) {
  std::vector<TakeoverStep> answers = e.store.takeover;
  std::erase_if(answers, [](const TakeoverStep& step) { return step.is_sent; });
  const Nodes voter = {std::string(kSender)};
  if (e.mortal(voter) != voter) return;
  e.on_message(event_of({}, Id::kKill, voter),
               {any(answers.empty() ? e.store.takeover : answers, e).type, e.store.election * 6 / 10, e.moment(), 1ms});
}

// ---- Preparations

// The fault then comes while the victim catches up.
void fall_behind(Episode& e) {
  e.begin(e.isolation(e.target()));
  e.work(e.tenths(15, 25), 1);
  e.end({Id::kHeal});
}

void keep_writes_to_itself(Episode& e) {
  e.begin(e.isolation(e.target()));
  e.work(e.moment() * 2, 0.2);
}

void fail_syncs_briefly(Episode& e) {
  e.begin(Id::kFailDisk, e.target());
  e.work(e.moment() * 3, 0.1);
  e.end({Id::kGoodDisk});
  e.work(e.tenths(3, 12), 0.2);
}

// Volume fills blocks and segments, and leads to snapshots. Only a restart reads them.
void write_much(Episode& e) { e.work(3s, 8); }

void stay_idle(Episode& e) { e.idle(e.store.settles + 1s * between(2, 6, e.random)); }

void restart_victim(Episode& e) {
  e.begin(Id::kKill, e.mortal(e.target()));
  e.end({Id::kRestart});
  e.wait(e.tenths(1, 12));
}

void change_members(Episode& e) {
  if (!e.spares.empty() && (e.members.size() <= e.store.run.least_members || e.random.chance(50))) {
    e.members.push_back(e.add(Id::kJoin, {e.spares.front()}).nodes.front());
    e.spares.erase(e.spares.begin());
    if (e.random.chance(50)) return e.wait(e.tenths(1, 20));
    e.wait(e.tenths(20, 30));
  }
  if (e.members.size() <= e.store.run.least_members) return;
  std::erase(e.members, e.add(Id::kLeave, choose(e.members, 1, e.random)).nodes.front());
  e.wait(e.tenths(1, 20));
}

// Half of the upgrades stop halfway, so that the fault meets both versions.
void upgrade(Episode& e) {
  for (size_t left = e.random.chance(50) ? e.nodes.size() : (e.nodes.size() + 1) / 2; left > 0 && !e.old_nodes.empty();
       --left) {
    for (const Id action : {Id::kUpgrade, Id::kKill, Id::kRestart}) e.add(action, {e.old_nodes.back()});
    e.old_nodes.pop_back();
    e.wait(e.tenths(12, 15));
  }
}

void slow_all_links(Episode& e) {
  std::vector<Cut> links;
  for (const std::string& from : e.nodes) {
    for (const std::string& to : e.nodes) {
      if (from != to) links.push_back({from, to});
    }
  }
  delay(e, links, e.tenths(2, 8) / 10);
}

void slow_all_disks(Episode& e) { e.begin(Id::kSlowDisk, e.nodes); }

void spoil_network(Episode& e) {
  FaultEvent bad = event_of({}, Id::kBadNetwork);
  bad.doubled_percent = e.random.chance(60) ? 100 : between(0, 50, e.random);
  if (bad.doubled_percent < 100) bad.lost_percent = between(1, 30, e.random);
  bad.disordered = bad.lost_percent > 0 && e.random.chance(60);
  e.begin(bad);
}

// ---- Sequels

void rest(Episode& e) {
  e.heal();
  e.wait(e.tenths(12, 20));
}

void go_on_at_once(Episode& e) {
  e.heal();
  e.wait(e.moment());
  e.follows_at_once = true;
}

// What a node rewrites during its recovery may not be on its disk yet.
void crash_again(Episode& e) {
  e.heal();
  e.wait(e.random.chance(50) ? e.moment() * 3 : e.tenths(3, 15));
  e.begin(kill_or_power_cut(e), e.mortal(e.target()));
  e.wait(e.moment());
  rest(e);
}

// Only a restart reads what the nodes have stored.
void restart_all(Episode& e) {
  rest(e);
  e.begin(kill_or_power_cut(e), e.nodes);
  rest(e);
}

// What the others have decided without the victim, such as a vote or its eviction, must be on their disks.
void crash_all_before_heal(Episode& e) {
  e.begin(kill_or_power_cut(e), e.nodes);
  e.wait(e.moment());
  rest(e);
}

// Holds back one message on each link of the majority.
void delay_within(Episode& e, const Nodes& majority) {
  for (const std::string& from : majority) {
    for (const std::string& to : majority) {
      FaultEvent rule = event_of({}, Id::kHoldMessages);
      rule.message_type = kAnyType;
      rule.cuts = {{from, to}};
      rule.once = true;
      if (from != to) e.begin(rule);
    }
  }
}

// Each round has a bare majority, and cuts off nodes of the majority before. No time lies between two rounds, so the
// node that two majorities share must carry all that was decided, and nothing repairs its mistakes.
void move_majority(Episode& e, int rounds, const Nodes& never_cut_off) {
  const bool delays = e.may("messages", 40), restarts = e.may("kill", 40);
  const Nodes restarted = never_cut_off.empty() ? choose(e.nodes, 1, e.random) : never_cut_off;
  const auto without = [](Nodes all, const Nodes& some) {
    std::erase_if(all, [&some](const std::string& node) { return std::ranges::count(some, node) > 0; });
    return all;
  };
  e.end({Id::kPassMessages, Id::kGoodDisk, Id::kResume, Id::kRestart});
  for (Nodes minority = e.victims(); rounds > 0; --rounds) {
    const Nodes candidates = without(without(e.nodes, minority), never_cut_off);
    minority = choose(candidates, std::min(largest_minority(e.nodes.size()), candidates.size()), e.random);
    if (e.may("reset-connections", 30)) e.add(Id::kResetConnections, minority);
    e.begin(e.isolation(minority));
    const Millis length = e.tenths(never_cut_off.empty() ? 8 : 14, 20), before = length * between(3, 8, e.random) / 10;
    e.wait(delays ? before : 0ms);
    if (delays) delay_within(e, without(e.nodes, minority));
    e.wait(length - (delays ? before : 0ms));
    e.end({Id::kPassMessages});
    e.wait(delays ? 10ms : 0ms);
    if (restarts) e.begin(Id::kKill, e.mortal(restarted));
    e.end({Id::kRestart});
  }
  rest(e);
}

void rounds(Episode& e) { move_majority(e, between(3, 7, e.random), {}); }
void pivot(Episode& e) { move_majority(e, 2, e.victims()); }

// ---- Loads

void bursts(Episode& e) { e.spread(e.store.operations, {4, 2, 0.5}); }
void moments(Episode& e) { e.spread(e.store.operations / 2.0, {20, 1, 1}); }
void steady(Episode& e) { e.spread(e.store.operations * 0.75, {1, 1, 1}); }
void volume(Episode& e) { e.spread(e.store.operations * 5, {1, 1, 1}); }
void silence(Episode& e) { e.spread(0, {0, 0, 0}); }

// More operations would tie up all clients of the victim before another leader has accepted a write.
void waiting_clients(Episode& e) {
  e.plot.patience = 8 * e.store.election;
  e.spread(4.0 * static_cast<double>(e.nodes.size()) * e.waited() / e.store.election, {1, 1, 1});
}

// ---- The tables

constexpr Traits kUsual = kHasVictim | kOpen, kCutsOff = kUsual | kLasts | kActsAlone;

// clang-format off
constexpr Row kFaults[] = {
  // name                          weight, nemesis, needs                 writes               is
  {"cut off",                      8, "partition",  kPeers,               cut_off,             kCutsOff | kCatches},
  {"one link cut",                 3, "partition",  kThree,               cut_one_link,        kCutsOff | kCatches},
  {"one-way cut",                  1, "partition",  kPeers,               cut_one_way,         kCutsOff},
  {"one link delayed",             1, "slow-links", kPeers,               delay_one_link,      kCutsOff},
  {"messages lost or held",        4, "messages",   kPeers,               intercept_messages,  kCutsOff | kCatches},
  {"paused",                       5, "pause",      kPeers,               pause,               kCutsOff | kCatches | kStalls},
  {"killed",                       2, "kill",       0,                    kill,                kUsual | kEnds | kLocal},
  {"shut down",                    1, "terminate",  kDurable,             terminate,           kUsual | kEnds | kLocal},
  {"power cut",                    4, "power-loss", kDurable,             cut_power,           kUsual | kEnds | kLocal},
  {"crashes after answers",        8, "",           kSites,               crash_after_answer,  kUsual | kEnds | kLocal},
  {"crashes at sends",            16, "",           kRoles | kCrashes,    crash_at_sends,      kUsual | kEnds | kLocal},
  {"crashes at known calls",       9, "",           kSites,               crash_at_next_sites<nothing>, kUsual | kEnds | kLocal},
  {"crashes and second restarts", 16, "",           kSites | kAlone,      crash_at_next_sites<write_and_restart>, kUsual | kEnds | kLocal},
  {"crash at any call",            1, "",           kSites,               crash_at_any_call,   kUsual | kEnds | kLocal},
  {"crashes in the first start",   4, "",           kFirstSites | kAtAny, crash_first_start},
  {"disk full",                    5, "full-disk",  kDurable,             spoil_disk<Id::kFillDisk>, kUsual | kLasts | kLocal},
  {"disk hangs",                   1, "disk",       kDurable,             spoil_disk<Id::kHangDisk>, kUsual | kLasts | kStalls},
  {"repeated maintenance",         2, "custom",     0,                    repeated_maintenance, kUsual},
  {"long outage",                  1, "pause",      kAges | kAtAny,       long_outage},
  {"no fault",                     1, "none",       kAtAny,               nothing},
  {"no fault, and many commits",  20, "none",       kIsolates | kAtAny,   many_commits},
};
// Each of the next two tables gives one seed in three an episode besides its others.
constexpr Row kThreadFaults[] = {
  {"threads stalled",              1, "",           kThreads,             stall_threads,       kUsual | kLasts | kLocal},
};
constexpr Row kConnectionFaults[] = {
  {"connections break",            3, kConnections, 0,                    break_connections,   kUsual | kLasts},
  {"data lost or held",            3, kConnections, kPeers,               intercept_messages,  kCutsOff | kCatches},
  {"one connection held",          2, kConnections, kPeers,               hold_one_connection, kCutsOff},
  {"data in pieces",               1, kConnections, kPeers,               split_messages,      kUsual | kLasts},
  {"partial requests",             3, kPartialRequests, 0,                partial_requests,    kUsual | kLasts},
};
constexpr Row kVictims[] = {
  {"one node",                     3, "",           kAtOne,               one_node,            kKnown | kSome | kNamed},
  {"the leader",                   6, "",           kHasVictim | kElects | kAtLeader, the_leader, kKnown | kSome},
  {"the victim before",            8, "",           kHasVictim | kPeers | kFollows | kAtAny, the_same_again, kKnown | kSome},
  {"a minority",                   3, "",           kHasVictim | kFour | kAtMinority, a_minority, kKnown | kSome},
  {"a majority",                   1, "",           kHasVictim | kThree | kAtMajority, a_majority, kKnown},
  {"all nodes",                    9, "",           kLocal | kDurable | kPeers | kAtAll, all_nodes, kKnown},
  {"each new leader",             20, "",           kCatches | kSteps | kAtLeader, new_leaders, kNew},
};
constexpr Row kPreparations[] = {
  {"no preparation",               7, "",           0,                    nothing},
  {"falls behind",                 3, "partition",  kOpen | kSome | kThree, fall_behind},
  {"has writes that others lack",  2, "partition",  kEnds | kSome | kPeers, keep_writes_to_itself},
  {"syncs fail briefly",           1, "disk",       kOpen | kKnown | kDurable, fail_syncs_briefly},
  {"many writes",                  2, "",           kEnds,                write_much},
  {"idle clients",                 2, "",           kOpen | kKnown,       stay_idle},
  {"has just restarted",           2, "kill",       kOpen | kKnown,       restart_victim},
  {"maintenance",                 12, "custom",     kOpen | kKnown,       repeated_maintenance},
  {"a change of members",          3, "membership", kOpen,                change_members},
  {"an upgrade",                   3, "upgrade",    kOpen,                upgrade},
  {"slow links",                   2, "slow-links", kOpen | kPeers | kAtAny, slow_all_links},
  {"slow disks",                   1, "disk",       kOpen | kDurable | kAtAny, slow_all_disks},
  {"a bad network",                2, "bad-network", kOpen | kPeers,      spoil_network},
};
constexpr Row kSecondFaults[] = {
  {"no second fault",              8, "",           0,                    nothing},
  {"also a wrong clock",           4, "clock",      kLasts | kKnown,      wrong_clock},
  {"also paused",                  2, "pause",      kLasts,               pause},
  {"also cut off",                 3, "partition",  kNew,                 cut_off},
  {"also killed",                  2, "kill",       kLasts | kKnown,      kill},
  {"also messages lost or held",   2, "messages",   kLasts | kPeers,      intercept_messages},
  {"also a voter restarts",        6, "kill",       kNew | kAtAny,        restart_a_voter},
};
constexpr Row kSequels[] = {
  {"the cluster rests",            6, "",           0,                    rest},
  {"the next episode at once",     3, "",           kOpen,                go_on_at_once},
  {"the victim crashes again",     2, "",           kOpen | kKnown | kCrashes, crash_again},
  {"all nodes restart",            1, "",           kDurable | kCrashes | kAtAny, restart_all},
  {"all crash before the heal",    3, "",           kLasts | kSome | kPeers | kDurable | kCrashes | kAtAny, crash_all_before_heal},
  {"the majority keeps moving",    3, "partition",  kOpen | kSome | kThree | kAtAny, rounds},
  {"majorities share the victim",  4, "partition",  kOpen | kNamed | kThree | kAtAny, pivot},
};
constexpr Row kLoads[] = {
  {"bursts for an election",       6, "",           kKnown,               bursts},
  {"bursts at each change",        2, "",           kOpen | kKnown,       moments},
  {"steady load",                  3, "",           0,                    steady},
  {"volume",                       1, "",           kKnown,               volume},
  {"clients that outwait a stall",30, "",           kStalls | kSome | kPeers, waiting_clients},
  {"no load",                      1, "",           kActsAlone | kKnown,  silence},
};
// clang-format on

}  // namespace rows

const std::span<const Row> kFaults = rows::kFaults, kThreadFaults = rows::kThreadFaults,
                           kConnectionFaults = rows::kConnectionFaults, kVictims = rows::kVictims,
                           kPreparations = rows::kPreparations, kSecondFaults = rows::kSecondFaults,
                           kSequels = rows::kSequels, kLoads = rows::kLoads;

}  // namespace nemesis
