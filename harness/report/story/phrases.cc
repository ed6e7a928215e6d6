#include "harness/report/story/phrases.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <map>

#include "checkers/common/effects.h"
#include "checkers/explain.h"
#include "harness/report/story/trace.h"
#include "nemesis/connections.h"

namespace harness {

using checkers::Effect;
using checkers::Event;
using checkers::Operation;
using checkers::Value;

namespace {

std::vector<std::string> strings_of(const Value& list) {
  std::vector<std::string> strings;
  for (const Value& each : list.list()) strings.push_back(each.string());
  return strings;
}

// Some cut links as text: "n4 does not hear n1 and n2".
std::string text_of_links(const checkers::List& cuts) {
  constexpr size_t kMaxNamed = 2;
  std::map<std::string, std::vector<std::string>> unheard;
  for (const Value& cut : cuts) {
    if (cut.list().size() == 2) unheard[cut.list()[1].string()].push_back(cut.list()[0].string());
  }
  if (unheard.empty() || unheard.size() > kMaxNamed) return "each node receives messages from only some of the others";
  std::vector<std::string> clauses;
  clauses.reserve(unheard.size());
  for (const auto& [node, others] : unheard)
    clauses.push_back(fmt::format("{} does not hear {}", node, all_of(others)));
  return checkers::join(clauses, ", and ");
}

// A partition as text: "n4 | n1 n2", or for a one-way partition "n1 n2 do not hear n4".
std::string text_of_cut(const Value& cut) {
  std::vector<std::string> sides;
  for (const Value& side : cut["sides"].list()) sides.push_back(checkers::join(strings_of(side), " "));
  const checkers::List& cuts = cut["cuts"].list();
  if (cuts.size() == 1 || sides.size() < 2) return text_of_links(cuts);
  const auto is_cut_off = [&cuts](const Value& node) {
    return std::any_of(cuts.begin(), cuts.end(),
                       [&](const Value& each) { return !each.list().empty() && each.list()[0] == node; });
  };
  const checkers::List& middle = cut["sides"].list()[1].list();
  if (sides.size() == 3 && std::none_of(middle.begin(), middle.end(), is_cut_off))
    return fmt::format("{} | {}, with {} as a bridge", sides[0], sides[2], sides[1]);
  const auto has = [&](const Value& from, const Value& to) {
    return std::find(cuts.begin(), cuts.end(), Value(checkers::List{from, to})) != cuts.end();
  };
  if (sides.size() > 2 || cuts.empty() || cuts[0].list().size() != 2 || has(cuts[0].list()[1], cuts[0].list()[0]))
    return checkers::join(sides, " | ");
  const checkers::List& first = cut["sides"].list()[0].list();
  const bool first_is_unheard = std::find(first.begin(), first.end(), cuts[0].list()[0]) != first.end();
  const std::string &unheard = sides[first_is_unheard ? 0 : 1], &deaf = sides[first_is_unheard ? 1 : 0];
  return fmt::format("{} {} not hear {}", deaf, deaf.find(' ') == std::string::npos ? "does" : "do", unheard);
}

std::string names_of_targets(const Event& event, size_t all) {
  const std::vector<std::string> nodes = strings_of(event.value["nodes"]);
  return nodes.empty() ? "some nodes" : nodes.size() > 1 && nodes.size() == all ? "all nodes" : all_of(nodes);
}

// "22.6 s", "3600 s", "5.5 hours" or "1 day".
std::string text_of_offset(std::chrono::milliseconds offset) {
  if (offset < std::chrono::hours(2)) return checkers::duration(offset);
  if (offset == std::chrono::days(1)) return "1 day";
  return fmt::format("{:.4g} hours", std::chrono::duration<double, std::ratio<3600>>(offset).count());
}

// How a clock is wrong: "22.6 s ahead", "to run 14 % slow", or just "wrong".
std::string skew_of(const Event& event) {
  const int64_t drift = event.value["millionths"].integer();
  if (drift >= 1'000'000) return fmt::format("to run {:.4g} times as fast", 1 + static_cast<double>(drift) / 1e6);
  if (drift != 0)
    return fmt::format("to run {:.3g} % {}", static_cast<double>(std::abs(drift)) / 1e4, drift > 0 ? "fast" : "slow");
  const int64_t milliseconds = event.f == "skew-clock" ? event.value["milliseconds"].integer() : 0;
  if (milliseconds == 0) return "wrong";
  return text_of_offset(std::chrono::milliseconds(std::abs(milliseconds))) + (milliseconds > 0 ? " ahead" : " behind");
}

std::string text_of_links(const Value& rule) {
  std::vector<std::string> links;
  for (const Value& link : rule["links"].list())
    links.push_back(fmt::format("from {}", fmt::join(strings_of(link), " to ")));
  return links.empty() ? "" : " " + all_of(links);
}

std::string text_of_messages(const Value& rule) {
  std::string text = rule["once"].boolean() ? "one message" : "messages";
  if (rule["type"].string() != "*") text += " of type " + rule["type"].string();
  return text + text_of_links(rule);
}

std::string text_of_breaks(const Value& rule) {
  const std::string& moment = rule["type"].string();
  return fmt::format("{}{} {}", rule["once"].boolean() ? "the next connection" : "connections", text_of_links(rule),
                     moment == nemesis::kMidMessage  ? "in the middle of a message"
                     : moment == nemesis::kAfterSend ? "right after a message"
                                                     : "at " + moment);
}

template <typename Key>
struct FaultPhrases {
  Key key;
  std::string_view present, past = present;
};
// These faults are more than their effect says.
constexpr FaultPhrases<std::string_view> kByName[] = {
    {"cut-power", "power cut at {who}: what was not synced to disk may be lost", "{who} lost power"},
    {"unplug", "the host of {who} is unplugged", "the host of {who} was unplugged"},
    {"terminate", "SIGTERM shuts {who} down", "SIGTERM shut {who} down"},
    {"old-disk", "the data on {who} is replaced by an old backup", "the data on {who} was restored from an old backup"},
    {"flip-bit", "a bit is flipped in a file after killing {who}", "a bit was flipped in a file of {who}"},
    {"truncate-file", "a file is truncated after killing {who}", "a file of {who} was truncated"},
    {"slow-links", "some links become slow", "some links became slow"},
    {"fast-links", "the links are fast again"},
    {"bad-network", "the network begins to lose, duplicate or reorder messages",
     "the network began to lose, duplicate or reorder messages"},
    {"good-network", "the network is reliable again"},
    {"hang-disk", "the disk of {who} hangs: no write reaches it", "the disk of {who} began to hang"},
    {"reset-connections", "the connections of {who} are reset", "the connections of {who} were reset"},
    {"cut-clients", "clients are cut off from {who}", "clients were cut off from {who}"},
    {"admit-clients", "clients reach the nodes again"},
    {"narrow-links", "some links lose most of their bandwidth", "some links lost most of their bandwidth"},
    {"wide-links", "the links have their full bandwidth again"},
    {"slow-disk", "the disk of {who} becomes slow", "the disk of {who} became slow"},
    {"fail-disk", "syncs begin to fail on {who}", "syncs began to fail on {who}"},
    {"fill-disk", "the disk of {who} is full", "the disk of {who} became full"},
    {"tear-disk", "the next crash of {who} will leave a write half done",
     "the disk of {who} was set to leave a write half done at the next crash"},
    {"stall-storage", "the Redis of {who} begins to reject commands", "the Redis of {who} began to reject commands"},
    {"lru-storage", "the Redis of {who} is set to evict data", "the Redis of {who} was set to evict data"},
    {"lazy-storage", "the Redis of {who} is set not to sync", "the Redis of {who} was set not to sync"},
    {"tight-storage", "the Redis of {who} becomes short of memory", "the Redis of {who} became short of memory"},
    {"evict-storage", "the Redis that stores the data of {who} evicts some of it",
     "the Redis that stores the data of {who} evicted some of it"},
    {"stall-threads", "threads of {who} begin to be stalled", "threads of {who} began to be stalled"},
    {"resume-threads", "the threads of {who} are no longer stalled"},
    {"pass-messages", "all messages are delivered again"},
    {"lose-messages", "the network loses {messages}", "the network began to lose messages"},
    {"hold-messages", "the network holds back {messages}", "the network began to hold back messages"},
    {"split-messages", "the network delivers in pieces {messages}", "the network began to deliver data in pieces"},
    {"break-connections", "the network breaks {connections}", "the network began to break connections"},
};
constexpr FaultPhrases<Effect> kByEffect[] = {
    {Effect::kCut, "the network is cut: {cut}", "the network was partitioned ({cut})"},
    {Effect::kWhole, "the network is healed"},
    {Effect::kDown, "{who} {is} killed{point}"},
    {Effect::kUp, "{who} {is} restarted"},
    {Effect::kPaused, "{who} {is} paused"},
    {Effect::kResumed, "{who} {is} resumed"},
    {Effect::kDiskLost, "{who} {is} killed, and the disk is lost", "the data of {who} was wiped"},
    {Effect::kRepliesLost, "some replies from {who} to clients are lost",
     "replies from {who} to clients began to be dropped"},
    {Effect::kRepliesHeard, "replies are no longer lost"},
    {Effect::kJoins, "{who} {tries} to join"},
    {Effect::kLeaves, "{who} {tries} to leave"},
    {Effect::kClockOff, "the {clock} of {who} {is} set {skew}"},
    {Effect::kClockTrue, "the {clock} of {who} {is} correct again"},
    {Effect::kDiskGood, "the storage of {who} works again"},
};

std::string_view pattern_of_fault(const Event& event, bool past) {
  const Effect effect = checkers::effect_of(event);
  if (event.value["fault"].is_string())
    return past               ? "{custom} began on {who}"
           : event.f == "end" ? "{custom} is over on {who}"
                              : "{custom} begins on {who}";
  if (event.value["point"].is_string() && event.f != "kill")
    return past ? "{who} lost power{point}" : "power cut at {who}{point}";
  if (event.fields["done"].boolean() && event.fields["error"].is_null()) {
    if (effect == Effect::kJoins) return past ? "{who} had joined" : "{who} has joined";
    if (effect == Effect::kLeaves) return past ? "{who} had left" : "{who} has left";
  }
  for (const auto& row : kByName) {
    if (row.key == event.f) return past ? row.past : row.present;
  }
  for (const auto& row : kByEffect) {
    if (row.key == effect) return past ? row.past : row.present;
  }
  if (event.value["nodes"].list().empty()) return past ? "the fault {f} was injected" : "{f}";
  return past ? "the fault {f} was injected on {who}" : "{f}: {who}";
}

std::string fault_in_words(const Event& event, size_t all, bool past) {
  using fmt::arg;
  const bool one = event.value["nodes"].list().size() == 1, failed = event.fields["error"].is_string();
  const std::string& point = event.value["point"].string();
  return fmt::format(fmt::runtime(pattern_of_fault(event, past)), arg("who", names_of_targets(event, all)),
                     arg("f", event.f), arg("is", past ? (one ? "was" : "were") : (one ? "is" : "are")),
                     arg("clock", one ? "clock" : "clocks"),
                     arg("tries", failed ? "failed"
                                  : past ? "began"
                                         : "asks"),
                     arg("point", point.empty() ? "" : " " + point), arg("custom", to_json(event.value["fault"])),
                     arg("cut", text_of_cut(event.value)), arg("skew", skew_of(event)),
                     arg("messages", text_of_messages(event.value)), arg("connections", text_of_breaks(event.value)));
}

}  // namespace

std::string text_of_fault(const Event& event, size_t all) { return fault_in_words(event, all, false); }
std::string past_of_fault(const Event& event, size_t all) { return fault_in_words(event, all, true); }

std::string capital(std::string text) {
  if (!text.empty()) text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text;
}

std::string ways_of(const Operation& operation) {
  std::vector<std::string> nodes;  // one for each try, with where it was sent on to
  bool is_redirected = false;
  for (const Value& attempt : operation.field("attempts").list()) {
    const std::string& node = attempt["node"].string();
    is_redirected ? (void)(nodes.back() += " (redirected to " + node + ")") : nodes.push_back(node);
    is_redirected = attempt["redirect"].boolean();
  }
  if (nodes.empty()) nodes.push_back(operation.invocation->fields["node"].string());
  if (nodes.front().empty()) return "";
  const std::string first = " through " + nodes.front();
  nodes.erase(nodes.begin());
  return nodes.empty() ? first : fmt::format("{}, and retries through {}", first, all_of(nodes));
}

std::string why_before(const std::string& first, const std::string& next, const std::string& edge) {
  return edge == "ww"   ? fmt::format("{} wrote after {}", next, first)
         : edge == "wr" ? fmt::format("{} read what {} wrote", next, first)
         : edge == "rw" ? fmt::format("{} did not see what {} wrote", first, next)
                        : fmt::format("{} ended before {} began", first, next);
}

}  // namespace harness
