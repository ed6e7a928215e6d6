#include "harness/report/story/phrases.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <map>

#include "checkers/common/effects.h"
#include "checkers/explain.h"
#include "harness/report/story/origin.h"
#include "harness/report/story/trace.h"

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

// How a clock is wrong: "22.6 s ahead", "to run 14 % slow", or just "wrong".
std::string skew_of(const Event& event) {
  if (const int64_t drift = event.value["millionths"].integer(); drift != 0)
    return fmt::format("to run {:.3g} % {}", static_cast<double>(std::abs(drift)) / 1e4, drift > 0 ? "fast" : "slow");
  const int64_t milliseconds = event.f == "skew-clock" ? event.value["milliseconds"].integer() : 0;
  if (milliseconds == 0) return "wrong";
  return checkers::duration(std::chrono::milliseconds(std::abs(milliseconds))) +
         (milliseconds > 0 ? " ahead" : " behind");
}

std::string text_of_element(const Value& element) {
  const std::string item = item_in(element);
  if (item.empty()) return text_of(element);
  return checkers::excerpt(element["quantity"].is_int() ? fmt::format("{} x {}", element["quantity"].integer(), item)
                                                        : item);
}

// The steps of a transaction as text: "[append x 1, r y […,3,4,5]]". Only the end of a long list is shown.
std::string text_of_steps(const Value& steps, bool answered, const std::string& key = "") {
  constexpr size_t kMostSteps = 12;
  constexpr std::ptrdiff_t kLastElements = 3;
  std::vector<std::string> texts;
  const auto is_of_key = [&key](const Value& step) { return step.list().size() > 1 && text_of(step.list()[1]) == key; };
  const bool only_key = std::ranges::any_of(steps.list(), is_of_key);
  for (const Value& step : steps.list()) {
    if (only_key && !is_of_key(step)) {
      if (texts.empty() || texts.back() != "…") texts.emplace_back("…");
      continue;
    }
    if (texts.size() == kMostSteps) return fmt::format("[{}, …]", checkers::join(texts));
    std::vector<std::string> words;
    for (const Value& word : step.list()) {
      if (const checkers::List& list = word.list(); std::ssize(list) > kLastElements) {
        words.push_back("[…," + text_of(checkers::List(list.end() - kLastElements, list.end())).substr(1));
      } else if (answered || !word.is_null()) {
        words.push_back(text_of(word));
      }
    }
    texts.push_back(checkers::join(words, " "));
  }
  return fmt::format("[{}]", checkers::join(texts));
}

bool is_watch(const Operation& operation) { return operation.f() == "watch" && operation.argument()["from"].is_int(); }

// "revisions 4 (v1) and 7 (deleted)"
std::string text_of_events(const Value& answer) {
  std::vector<std::string> events;
  for (const Value& event : answer["events"].list()) {
    if (const checkers::List& pair = event.list(); pair.size() == 2)
      events.push_back(fmt::format("{} ({})", text_of(pair[0]), pair[1].is_null() ? "deleted" : text_of(pair[1])));
  }
  std::string text = events.empty()
                         ? "no event"
                         : (events.size() == 1 ? "revision " : "revisions ") + checkers::excerpt(all_of(events));
  if (const Value& oldest = answer["compacted"]; oldest.is_int())
    text += fmt::format("; the store says that its history now begins at revision {}", oldest.integer());
  return text;
}

}  // namespace

std::string all_of(const std::vector<std::string>& names) {
  if (names.size() < 2) return names.empty() ? "nobody" : names.front();
  const std::vector<std::string> first(names.begin(), names.end() - 1);
  return fmt::format("{} and {}", checkers::join(first), names.back());
}

std::string text_of_messages(const Value& rule) {
  std::string text = rule["once"].boolean() ? "one message" : "messages";
  if (rule["type"].string() != "*") text += " of type " + rule["type"].string();
  std::vector<std::string> links;
  for (const Value& link : rule["links"].list())
    links.push_back(fmt::format("from {}", fmt::join(strings_of(link), " to ")));
  return links.empty() ? text : text + " " + all_of(links);
}

std::string text_of_fault(const Event& event, size_t all) {
  const std::vector<std::string> nodes = strings_of(event.value["nodes"]);
  const std::string who = names_of_targets(event, all);
  const bool one = nodes.size() == 1;
  if (const std::string& point = event.value["point"].string(); !point.empty())
    return event.f == "kill" ? fmt::format("{} {} killed {}", who, one ? "is" : "are", point)
                             : fmt::format("power cut at {} {}", who, point);
  if (const Value& custom = event.value["fault"]; custom.is_string())
    return fmt::format("{} {} on {}", to_json(custom), event.f == "end" ? "is over" : "begins", who);
  // These faults are more than their effect says.
  static constexpr std::pair<std::string_view, std::string_view> kByName[] = {
      {"cut-power", "power cut at {}: what was not synced to disk may be lost"},
      {"unplug", "the host of {} is unplugged"},
      {"old-disk", "the data on {} is replaced by an old backup"},
      {"flip-bit", "a bit is flipped in a file after killing {}"},
      {"truncate-file", "a file is truncated after killing {}"},
      {"slow-links", "some links become slow"},
      {"fast-links", "the links are fast again"},
      {"bad-network", "the network begins to lose, duplicate or reorder messages"},
      {"good-network", "the network is reliable again"},
      {"hang-disk", "the disk of {} hangs: no write reaches it"},
      {"reset-connections", "the connections of {} are reset"},
      {"cut-clients", "clients are cut off from {}"},
      {"admit-clients", "clients reach the nodes again"},
      {"narrow-links", "some links lose most of their bandwidth"},
      {"wide-links", "the links have their full bandwidth again"},
      {"slow-disk", "the disk of {} becomes slow"},
      {"fail-disk", "syncs begin to fail on {}"},
      {"fill-disk", "the disk of {} is full"},
      {"tear-disk", "the next crash of {} will leave a write half done"},
      {"stall-storage", "the Redis of {} begins to reject commands"},
      {"lru-storage", "the Redis of {} is set to evict data"},
      {"lazy-storage", "the Redis of {} is set not to sync"},
      {"tight-storage", "the Redis of {} becomes short of memory"},
      {"evict-storage", "the Redis that stores the data of {} evicts some of it"},
      {"pass-messages", "all messages are delivered again"},
  };
  for (const auto& [name, text] : kByName) {
    if (event.f == name) return fmt::format(fmt::runtime(text), who);
  }
  if (event.f == "lose-messages") return "the network loses " + text_of_messages(event.value);
  if (event.f == "hold-messages") return "the network holds back " + text_of_messages(event.value);
  const bool done = event.fields["done"].boolean(), succeeded = done && !event.fields["error"].is_string();
  switch (checkers::effect_of(event)) {
    case Effect::kCut:
      return "the network is cut: " + text_of_cut(event.value);
    case Effect::kWhole:
      return "the network is healed";
    case Effect::kDown:
      return fmt::format("{} {} killed", who, one ? "is" : "are");
    case Effect::kUp:
      return fmt::format("{} {} restarted", who, one ? "is" : "are");
    case Effect::kPaused:
      return fmt::format("{} {} paused", who, one ? "is" : "are");
    case Effect::kResumed:
      return fmt::format("{} {}", who, one ? "resumes" : "resume");
    case Effect::kDiskLost:
      return fmt::format("{} {} killed, and the disk is lost", who, one ? "is" : "are");
    case Effect::kRepliesLost:
      return fmt::format("some replies from {} to clients are lost", who);
    case Effect::kRepliesHeard:
      return "replies are no longer lost";
    case Effect::kJoins:
      return who + (succeeded ? " has joined" : done ? " has failed to join" : " asks to join");
    case Effect::kLeaves:
      return who + (succeeded ? " has left" : done ? " has failed to leave" : " asks to leave");
    case Effect::kClockOff:
      return fmt::format("the {} of {} {} set {}", one ? "clock" : "clocks", who, one ? "is" : "are", skew_of(event));
    case Effect::kClockTrue:
      return fmt::format("the {} of {} {} correct again", one ? "clock" : "clocks", who, one ? "is" : "are");
    case Effect::kDiskBad:
      return fmt::format("the storage of {} has a fault: {}", who, event.f);
    case Effect::kDiskGood:
      return fmt::format("the storage of {} works again", who);
    default:
      return nodes.empty() ? event.f : fmt::format("{}: {}", event.f, who);
  }
}

std::string past_of_fault(const Event& event, size_t all) {
  const std::string who = names_of_targets(event, all);
  const bool one = event.value["nodes"].list().size() == 1, failed = event.fields["error"].is_string();
  const char* was = one ? "was" : "were";
  if (const std::string& point = event.value["point"].string(); !point.empty())
    return event.f == "kill" ? fmt::format("{} {} killed {}", who, was, point)
                             : fmt::format("{} lost power {}", who, point);
  if (const Value& custom = event.value["fault"]; custom.is_string())
    return fmt::format("{} began on {}", to_json(custom), who);
  static constexpr std::pair<std::string_view, std::string_view> kByName[] = {
      {"cut-power", "{} lost power"},
      {"unplug", "the host of {} was unplugged"},
      {"old-disk", "the data on {} was restored from an old backup"},
      {"flip-bit", "a bit was flipped in a file of {}"},
      {"truncate-file", "a file of {} was truncated"},
      {"slow-links", "some links became slow"},
      {"bad-network", "the network began to lose, duplicate or reorder messages"},
      {"hang-disk", "the disk of {} began to hang"},
      {"reset-connections", "the connections of {} were reset"},
      {"cut-clients", "clients were cut off from {}"},
      {"narrow-links", "some links lost most of their bandwidth"},
      {"slow-disk", "the disk of {} became slow"},
      {"fail-disk", "syncs began to fail on {}"},
      {"fill-disk", "the disk of {} became full"},
      {"tear-disk", "the disk of {} was set to leave a write half done at the next crash"},
      {"stall-storage", "the Redis of {} began to reject commands"},
      {"lru-storage", "the Redis of {} was set to evict data"},
      {"lazy-storage", "the Redis of {} was set not to sync"},
      {"tight-storage", "the Redis of {} became short of memory"},
      {"evict-storage", "the Redis that stores the data of {} evicted some of it"},
      {"lose-messages", "the network began to lose messages"},
      {"hold-messages", "the network began to hold back messages"},
  };
  for (const auto& [name, text] : kByName) {
    if (event.f == name) return fmt::format(fmt::runtime(text), who);
  }
  switch (checkers::effect_of(event)) {
    case Effect::kCut:
      return fmt::format("the network was partitioned ({})", text_of_cut(event.value));
    case Effect::kDown:
      return fmt::format("{} {} killed", who, was);
    case Effect::kPaused:
      return fmt::format("{} {} paused", who, was);
    case Effect::kDiskLost:
      return fmt::format("the data of {} was wiped", who);
    case Effect::kRepliesLost:
      return fmt::format("replies from {} to clients began to be dropped", who);
    case Effect::kJoins:
      return who + (failed ? " failed to join" : " began to join");
    case Effect::kLeaves:
      return who + (failed ? " failed to leave" : " began to leave");
    case Effect::kClockOff:
      return fmt::format("the {} of {} {} set {}", one ? "clock" : "clocks", who, was, skew_of(event));
    default:
      return fmt::format("the fault {} was injected{}", event.f,
                         event.value["nodes"].list().empty() ? "" : " on " + who);
  }
}

std::string capital(std::string text) {
  if (!text.empty()) text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text;
}

std::string request_of(const Operation& write) {
  if (is_watch(write)) return fmt::format("watches from revision {}", write.argument()["from"].integer());
  if (write.f() == "poll" && write.argument().is_map()) return "polls these logs from these offsets: " + name_of(write);
  const Value& argument = write.argument();
  if (write.f() == "echo") return "requests an echo of " + checkers::excerpt(to_json(argument));
  if (write.f() == "transfer" && argument["amount"].is_int())
    return fmt::format("transfers {} from account {} to account {}", text_of(argument["amount"]),
                       text_of(argument["from"]), text_of(argument["to"]));
  if (write.f() == "add" && argument["quantity"].integer() < 0) return "requests a " + name_of(write);
  if (write.f() == "txn") return "begins " + text_of_steps(write.argument(), false);
  if (const auto value = value_written(write); value && write.f() == "cas")
    return fmt::format("replaces {} with {}", text_of(write.argument().list().front()), text_of(*value));
  static constexpr std::pair<std::string_view, std::string_view> kVerbs[] = {
      {"write", "writes"},        {"add", "adds"},
      {"remove", "requests the"}, {"acquire", "acquires the lock with owner id"},
      {"enqueue", "enqueues"},    {"release", "releases the lock with owner id"},
      {"dequeue", "dequeues"},    {"generate", "requests an id"},
      {"append", "appends"},      {"send", "sends"},
      {"poll", "polls"},          {"delete", "deletes"},
  };
  const auto* const verb =
      std::find_if(std::begin(kVerbs), std::end(kVerbs), [&](const auto& each) { return each.first == write.f(); });
  const std::string words(verb == std::end(kVerbs) ? "calls " + write.f() : std::string(verb->second));
  return write.argument().is_null() ? words : fmt::format("{} {}", words, name_of(write));
}

std::string ways_of(const Operation& operation) {
  std::vector<std::string> nodes;
  for (const Value& attempt : operation.field("attempts").list()) nodes.push_back(attempt["node"].string());
  if (nodes.empty()) nodes.push_back(operation.invocation->fields["node"].string());
  if (nodes.front().empty()) return "";
  const std::string first = " through " + nodes.front();
  nodes.erase(nodes.begin());
  return nodes.empty() ? first : fmt::format("{}, and retries through {}", first, all_of(nodes));
}

bool returns_a_value(const Operation& operation) {
  const std::string& f = operation.f();
  if (!operation.ok() || f == "remove") return false;
  return f == "generate" || f == "dequeue" || f == "echo" ||
         (!operation.result().is_null() && operation.result() != operation.argument());
}

bool lacks_quorum(const Operation& write) {
  const int64_t acks = std::ssize(write.acks());
  return acks > 0 && acks < write.field("w").integer() && write.field("mode").string() != "lin";
}

std::string holders_of(const Operation& write) {
  std::vector<std::string> having = write.acks(), keeping;
  if (having.empty()) return "";
  if (write.field("hints").integer() > 0) {
    const std::vector<std::string> homes = strings_of(write.field("homes"));
    const auto others = std::stable_partition(having.begin(), having.end(), [&](const std::string& node) {
      return std::find(homes.begin(), homes.end(), node) != homes.end();
    });
    keeping.assign(others, having.end());
    having.erase(others, having.end());
  }
  for (const std::string& node : keeping) having.push_back(node + " (as a hint)");
  const std::string nodes = all_of(having);
  return lacks_quorum(write) ? fmt::format("only {} (W = {})", nodes, write.field("w").integer()) : nodes;
}

std::string answer_of(const Operation& write, const std::string& key) {
  if (write.f() == "txn") return "commits " + steps_of(write, key);
  if (is_watch(write)) return "gets " + text_of_events(write.result());
  if (const Value& revision = write.result()["revision"]; revision.is_int() && write.result().map().size() == 1)
    return fmt::format("gets OK, with revision {}", revision.integer());
  if (const Value& pairs = write.result()[key]; write.f() == "poll" && pairs.is_list())
    return fmt::format("gets these [offset, message] pairs of log \"{}\": {}", checkers::excerpt(key), text_of(pairs));
  if (write.f() == "echo") return "gets " + checkers::excerpt(to_json(write.result()));
  if (returns_a_value(write)) return "gets " + text_of(write.result());
  if (const Value& offset = write.field("offset"); offset.is_int())
    return fmt::format("gets OK: {} is at offset {}", name_of(write), offset.integer());
  return write.acks().empty() ? "gets OK" : "gets OK, acknowledged by " + holders_of(write);
}

std::string steps_of(const Operation& transaction, const std::string& key) {
  return text_of_steps(transaction.ok() ? transaction.result() : transaction.argument(), transaction.ok(), key);
}

std::string value_read(const Operation& read, const std::vector<std::string>& first) {
  constexpr size_t kNamed = 4;
  const Value& result = read.result();
  if (const Value& term = result["term"]; term.is_int()) {  // the workload `election`
    const Value& leader = result["leader"];
    return fmt::format("{} in term {}", leader.is_null() ? "no leader" : text_of(leader), term.integer());
  }
  if (!result.is_list()) return text_of(result);
  if (result.list().empty()) return "nothing";
  std::vector<const Value*> elements;
  for (const Value& element : result.list()) elements.push_back(&element);
  std::ranges::stable_partition(elements, [&](const Value* each) {
    return std::ranges::count(first, item_in(*each).empty() ? text_of(*each) : item_in(*each)) > 0;
  });
  const size_t named = elements.size() > kNamed ? kNamed - 1 : elements.size();
  std::vector<std::string> names;
  for (size_t i = 0; i < named; ++i) names.push_back(text_of_element(*elements[i]));
  if (named < elements.size()) names.push_back(fmt::format("{} more", elements.size() - named));
  return all_of(names);
}

std::string why_before(const std::string& first, const std::string& next, const std::string& edge) {
  return edge == "ww"   ? fmt::format("{} wrote after {}", next, first)
         : edge == "wr" ? fmt::format("{} read what {} wrote", next, first)
         : edge == "rw" ? fmt::format("{} did not see what {} wrote", first, next)
                        : fmt::format("{} ended before {} began", first, next);
}

}  // namespace harness
