#include "nemesis/schedule.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <sstream>

#include "checkers/formats/syntax/text_input.h"

#include "nemesis/connections.h"

namespace nemesis {
namespace {

using Id = FaultEvent::Action;
using Operands = Action::Operands;
using Words = std::vector<std::string>;

constexpr std::string_view kAtAck = "at-ack", kOnce = "once", kOn = "on", kEnd = "@end", kTourWord = "tour";

// The version of the schedule format. The version is written as a comment after the header, so that older programs
// ignore it. A schedule without that comment has version 1.
constexpr int kVersion = 1;
constexpr std::string_view kVersionIs = "version=";

Words split(std::string_view text, char separator) {
  Words parts;
  while (true) {
    const size_t end = text.find(separator);
    parts.emplace_back(text.substr(0, end));
    if (end == std::string_view::npos) return parts;
    text.remove_prefix(end + 1);
  }
}

Words words_of(const std::string& line) {
  std::istringstream in(line);
  Words words;
  for (std::string word; in >> word;) words.push_back(word);
  return words;
}

bool is_number(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

bool is_client(const std::string& word) {
  constexpr size_t kMostDigits = 9;
  return word.front() == 'p' && word.size() <= 1 + kMostDigits && is_number(std::string_view(word).substr(1));
}

// Parses a time such as "@1.5s", "@1.500s" or "@2s".
std::optional<Millis> parse_time(std::string_view word) {
  if (word.size() < 3 || word.front() != '@' || word.back() != 's') return std::nullopt;
  const Words parts = split(word.substr(1, word.size() - 2), '.');
  const std::string fraction = parts.size() == 2 ? parts[1] : "0";
  constexpr size_t kMostDigits = 9;  // the most digits of whole seconds; enough for more than 30 years
  if (parts.size() > 2 || !is_number(parts[0]) || parts[0].size() > kMostDigits || !is_number(fraction) ||
      fraction.size() > 3) {
    return std::nullopt;
  }
  return Millis(std::stoll(parts[0]) * 1000 + std::stoll(fraction + std::string(3 - fraction.size(), '0')));
}

std::string time_word(Millis at) { return fmt::format("@{}.{:03}s", at.count() / 1000, at.count() % 1000); }

using Parsed = std::expected<FaultEvent, std::string>;

// partition SHAPE [side,side|side,side] from>to …
Parsed parse_partition(FaultEvent event, const Words& words) {
  if (words.size() < 3) return std::unexpected("partition: expected the name of its shape");
  event.shape = words[2];
  for (size_t i = 3; i < words.size(); ++i) {
    const Words ends = split(words[i], '>');
    if (ends.size() == 1 && i == 3) {
      for (const std::string& side : split(words[i], '|')) event.sides.push_back(split(side, ','));
    } else if (ends.size() == 2 && !ends[0].empty() && !ends[1].empty()) {
      event.cuts.push_back({ends[0], ends[1]});
    } else {
      return std::unexpected(fmt::format("\"{}\" is not a link to cut: expected from>to", words[i]));
    }
  }
  if (event.cuts.empty() && !is_placeholder(event.shape, event))
    return std::unexpected(
        "a partition needs a name and at least one link to cut, as in: partition my-split n1>n2 (which drops messages "
        "from n1 to n2)");
  return event;
}

// Makes the error "ACTION: expected WHAT".
std::unexpected<std::string> expected(const std::string& action, std::string_view what) {
  return std::unexpected(fmt::format("{}: expected {}", action, what));
}

// Parses an integer from `least` to `most`, both included.
std::optional<int> parse_int(std::string_view word, int least, int most) {
  int number = 0;
  const auto [rest, error] = std::from_chars(word.data(), word.data() + word.size(), number);
  if (error != std::errc() || rest != word.data() + word.size() || number < least || number > most) return {};
  return number;
}

// bad-network LOST DOUBLED [disordered]
Parsed parse_network(FaultEvent event, Words operands) {
  event.disordered = operands.size() == 3 && operands.back() == "disordered";
  if (event.disordered) operands.pop_back();
  const auto lost = operands.size() == 2 ? parse_int(operands[0], 0, 100) : std::nullopt;
  const auto doubled = operands.size() == 2 ? parse_int(operands[1], 0, 100) : std::nullopt;
  if (!lost || !doubled)
    return expected("bad-network",
                    "the percentages of lost and of duplicated messages, and optionally the word disordered");
  event.lost_percent = *lost;
  event.doubled_percent = *doubled;
  return event;
}

// Reads all operands but the first as links.
Parsed with_links(FaultEvent event, const Words& operands) {
  for (auto link = operands.begin() + 1; link != operands.end(); ++link) {
    const Words ends = split(*link, '>');
    if (ends.size() != 2 || ends[0].empty() || ends[1].empty()) {
      return std::unexpected(fmt::format("\"{}\" is not a link: expected from>to", *link));
    }
    event.cuts.push_back({ends[0], ends[1]});
  }
  return event;
}

// lose-messages TYPE [from>to …] [once], and the like
Parsed parse_messages(FaultEvent event, const std::string& action, Words operands) {
  if (event.action == Id::kBreakConnections && (operands.empty() || !std::ranges::contains(kBreakMoments, operands[0])))
    return expected(action, fmt::format("one of {}, optionally followed by from>to …", fmt::join(kBreakMoments, ", ")));
  if (operands.empty() || (operands.front() != kAnyType && !is_message_type(operands.front())))
    return expected(action, "a message type or *, optionally followed by from>to …");
  event.message_type = operands.front();
  event.once = operands.size() > 1 && operands.back() == kOnce;
  if (event.once) operands.pop_back();
  return with_links(std::move(event), operands);
}

// slow-links MILLISECONDS from>to …; narrow-links KILOBITS_PER_SECOND from>to …
Parsed parse_links(FaultEvent event, const Words& operands) {
  const bool slow = event.action == Id::kSlowLinks;
  const int most = slow ? 10'000 : 10'000'000;
  const auto number = operands.size() > 1 ? parse_int(operands[0], 1, most) : std::nullopt;
  if (!number) {
    return expected(std::string(to_string(event.action)),
                    fmt::format("{}, at most {}, and from>to …", slow ? "MILLISECONDS" : "KILOBITS_PER_SECOND", most));
  }
  if (slow) {
    event.delay = Millis(*number);
  } else {
    event.kilobits_per_second = *number;
  }
  return with_links(std::move(event), operands);
}

// slow-disk MILLISECONDS node …
Parsed parse_slow_disk(FaultEvent event, const Words& operands) {
  constexpr int kMaxSyncMs = 10'000;
  const auto number = operands.size() > 1 ? parse_int(operands[0], 1, kMaxSyncMs) : std::nullopt;
  if (!number)
    return expected("slow-disk", fmt::format("optionally MILLISECONDS, 1 to {}, and the names of nodes", kMaxSyncMs));
  event.delay = Millis(*number);
  event.nodes.assign(operands.begin() + 1, operands.end());
  return event;
}

// stall-threads MILLISECONDS PART/PARTS node …
Parsed parse_stalls(FaultEvent event, const Words& operands) {
  const Words share = operands.size() > 2 ? split(operands[1], '/') : Words();
  const auto of = share.size() == 2 ? parse_int(share[1], 1, MomentShare::kMaxParts) : std::nullopt;
  const auto part = of ? parse_int(share[0], 0, *of - 1) : std::nullopt;
  const auto longest = part ? parse_int(operands[0], 1, static_cast<int>(kMaxStall.count())) : std::nullopt;
  if (!of || !part || !longest) {
    return expected("stall-threads",
                    fmt::format("MILLISECONDS, 1 to {}, one of at most {} parts of the moments, counted from 0, and "
                                "the names of nodes, as in: stall-threads 20 0/8 n1",
                                kMaxStall.count(), MomentShare::kMaxParts));
  }
  event.delay = Millis(*longest);
  event.moments = {*part, *of};
  event.nodes.assign(operands.begin() + 2, operands.end());
  return event;
}

constexpr int kLargestSkewMs = 86'400'000;

// skew-clock MILLISECONDS node …; drift-clock MILLIONTHS node …
Parsed parse_clock(FaultEvent event, const Words& words) {
  const bool drift = event.action == Id::kDriftClock;
  const int least = drift ? -990'000 : -kLargestSkewMs, most = drift ? 999'000'000 : kLargestSkewMs;
  const auto number = words.size() > 3 ? parse_int(words[2], least, most) : std::nullopt;
  if (!number) {
    return expected(words[1], drift ? fmt::format("MILLIONTHS, {} to {}, and the names of nodes", least, most)
                                    : fmt::format("MILLISECONDS, at most {}, and the names of nodes", most));
  }
  if (drift) {
    event.drift_millionths = *number;
  } else {
    event.clock_skew = Millis(*number);
  }
  event.nodes.assign(words.begin() + 3, words.end());
  return event;
}

// strobe-clock MILLISECONDS PERIOD node …
Parsed parse_strobe(FaultEvent event, const Words& operands) {
  constexpr int kLongestPeriodMs = 60'000;
  const auto skew = operands.size() > 2 ? parse_int(operands[0], -kLargestSkewMs, kLargestSkewMs) : std::nullopt;
  const auto period = operands.size() > 2 ? parse_int(operands[1], 1, kLongestPeriodMs) : std::nullopt;
  if (!skew || !period) {
    return expected("strobe-clock",
                    fmt::format("MILLISECONDS, at most {}, a PERIOD of 1 to {} milliseconds, and the names of nodes",
                                kLargestSkewMs, kLongestPeriodMs));
  }
  event.clock_skew = Millis(*skew);
  event.strobe_period = Millis(*period);
  event.nodes.assign(operands.begin() + 2, operands.end());
  return event;
}

// join NODE … [at-ack]; leave NODE; leave at-ack; remove NODE; remove at-ack
Parsed parse_members(FaultEvent event, const std::string& action, Words operands) {
  event.at_ack = !operands.empty() && operands.back() == kAtAck;
  if (event.at_ack) operands.pop_back();
  const bool somebody = event.at_ack && event.action != Id::kJoin;
  if (operands.empty() && !somebody) {
    return std::unexpected(fmt::format("{}: expected the names of nodes", action));
  }
  event.nodes = std::move(operands);
  return event;
}

// Takes `on TYPE [unseen TIME] [after TIME] [for TIME]` out of the words of a line.
std::expected<Trigger, std::string> take_trigger(Words& words) {
  if (words.size() < 3 || (words[2] != kAnyType && !is_message_type(words[2])))
    return expected(words[1], "a message type or *");
  Trigger trigger{.type = words[2]};
  const auto take_two = [&words] { words.erase(words.begin() + 1, words.begin() + 3); };
  for (take_two(); words.size() > 1 && (words[1] == "unseen" || words[1] == "after" || words[1] == "for"); take_two()) {
    const auto time = words.size() > 2 ? parse_time('@' + words[2]) : std::nullopt;
    if (!time) return expected(words[1], "a time in seconds, as in 0.005s");
    (words[1] == "for" ? trigger.length.emplace() : words[1] == "after" ? trigger.delay : trigger.unseen) = *time;
  }
  return trigger;
}

std::string trigger_words(const Trigger& trigger) {
  std::string words = fmt::format(" {} {}", kOn, trigger.type);
  if (trigger.unseen > Millis(0)) words += " unseen " + time_word(trigger.unseen).substr(1);
  if (trigger.delay > Millis(0)) words += " after " + time_word(trigger.delay).substr(1);
  if (trigger.length) words += " for " + time_word(*trigger.length).substr(1);
  return words;
}

Parsed parse_event(Words words) {
  FaultEvent event;
  const auto time = parse_time(words[0]);
  if (!time)
    return std::unexpected(
        fmt::format("\"{}\" is not a time: a line begins with @ and its time in seconds, as in @1.500s", words[0]));
  event.at = *time;
  if (words.size() > 1 && words[1] == kOn) {
    auto trigger = take_trigger(words);
    if (!trigger) return std::unexpected(trigger.error());
    event.trigger = std::move(*trigger);
  }
  const Action* action = words.size() > 1 ? find_action(words[1]) : nullptr;
  if (action == nullptr) {
    Words names;
    for (const Action& known : all_actions()) names.emplace_back(known.name);
    return std::unexpected(
        fmt::format("{} is not an action: expected one of {}, or a client such as p0 and its operation",
                    words.size() > 1 ? '"' + words[1] + '"' : "the end of the line", fmt::join(names, ", ")));
  }
  event.action = action->id;
  if (event.trigger && event.trigger->length && action->in_force.empty())
    return std::unexpected(fmt::format("{} cannot be undone, so it cannot have a duration (\"for\")", words[1]));
  if (action->operands == Operands::kNodes) {
    auto point = take_crash_point(words);
    if (!point) return std::unexpected(point.error());
    event.point = std::move(*point);
    if (is_at_start(event.action) &&
        (!event.point || event.at != Millis(0) || words.size() != 3 || is_placeholder(words[2], event)))
      return expected(
          words[1], fmt::format("the time 0, one node and a system call, as in: @0s {} n1 before 2nd write", words[1]));
    if (event.point && !action->takes_point)
      return std::unexpected(fmt::format("{} cannot wait for a system call; only kill and cut-power can", words[1]));
  }
  const Words operands(words.begin() + 2, words.end());
  switch (action->operands) {
    case Operands::kCuts:
      return parse_partition(std::move(event), words);
    case Operands::kNone:
      if (operands.empty()) return event;
      return std::unexpected(
          fmt::format("{} takes no arguments, but is followed by \"{}\"", words[1], operands.front()));
    case Operands::kVictims:
      if (operands.size() != 1 || !is_number(operands[0]) || operands[0].size() > 3) {
        return std::unexpected(fmt::format("{}: expected a number of nodes, at most 999", words[1]));
      }
      event.victims = std::stoi(operands[0]);
      return event;
    case Operands::kNetwork:
      return parse_network(std::move(event), operands);
    case Operands::kLinks:
    case Operands::kBandwidth:
      return parse_links(std::move(event), operands);
    case Operands::kMessages:
      return parse_messages(std::move(event), words[1], operands);
    case Operands::kStalls:
      return parse_stalls(std::move(event), operands);
    case Operands::kCustom:
      if (operands.size() < 2)
        return expected(words[1], "the name of a fault from the target file, and the names of nodes");
      event.custom = operands.front();
      event.nodes.assign(operands.begin() + 1, operands.end());
      return event;
    case Operands::kSkew:
    case Operands::kDrift:
      return parse_clock(std::move(event), words);
    case Operands::kStrobe:
      return parse_strobe(std::move(event), operands);
    case Operands::kMembers:
      return parse_members(std::move(event), words[1], operands);
    case Operands::kNodes:
      if (operands.empty()) return std::unexpected(fmt::format("{}: expected the names of nodes", words[1]));
      if (event.action == Id::kSlowDisk && is_number(operands[0])) return parse_slow_disk(std::move(event), operands);
      event.nodes = operands;
      return event;
  }
  return event;
}

// @TIME pCLIENT OPERATION … [via NODE]
std::expected<OperationEvent, std::string> parse_operation_event(Millis at, Words words) {
  OperationEvent event;
  event.at = at;
  event.client = std::stoi(words[1].substr(1));
  if (words.size() > 4 && words[words.size() - 2] == "via") {
    event.node = words.back();
    words.resize(words.size() - 2);
  }
  words.erase(words.begin(), words.begin() + 2);
  auto operation = workloads::parse_operation(words);
  if (!operation) return std::unexpected(operation.error());
  event.operation = std::move(*operation);
  return event;
}

// Checks the number in the comment "# version=1".
std::expected<void, std::string> check_version(std::string_view version) {
  constexpr int kMost = 1'000'000;
  const auto number = parse_int(version, 1, kMost);
  if (!number) return std::unexpected(fmt::format("\"{}\" is not a version of the schedule format", version));
  if (*number <= kVersion) return {};
  return std::unexpected(fmt::format(
      "the schedule has format version {}, but this program supports only versions up to {}", *number, kVersion));
}

}  // namespace

std::string to_line(const FaultEvent& event) {
  std::string line = fmt::format("{}{} {}", time_word(event.at), event.trigger ? trigger_words(*event.trigger) : "",
                                 to_string(event.action));
  switch (info(event.action).operands) {
    case Operands::kCuts: {
      line += ' ' + event.shape;
      Words sides;
      for (const Words& side : event.sides) sides.push_back(fmt::format("{}", fmt::join(side, ",")));
      if (!sides.empty()) line += fmt::format(" {}", fmt::join(sides, "|"));
      break;
    }
    case Operands::kNetwork:
      line += fmt::format(" {} {}{}", event.lost_percent, event.doubled_percent, event.disordered ? " disordered" : "");
      break;
    case Operands::kVictims:
      line += fmt::format(" {}", event.victims);
      break;
    case Operands::kLinks:
      line += fmt::format(" {}", event.delay.count());
      break;
    case Operands::kBandwidth:
      line += fmt::format(" {}", event.kilobits_per_second);
      break;
    case Operands::kMessages:
      line += ' ' + event.message_type;
      break;
    case Operands::kStalls:
      line += fmt::format(" {} {}/{}", event.delay.count(), event.moments.part, event.moments.of);
      break;
    case Operands::kCustom:
      line += ' ' + event.custom;
      break;
    case Operands::kSkew:
      line += fmt::format(" {}", event.clock_skew.count());
      break;
    case Operands::kDrift:
      line += fmt::format(" {}", event.drift_millionths);
      break;
    case Operands::kStrobe:
      line += fmt::format(" {} {}", event.clock_skew.count(), event.strobe_period.count());
      break;
    case Operands::kNodes:
      if (event.action == Id::kSlowDisk && event.delay > Millis(0)) line += fmt::format(" {}", event.delay.count());
      break;
    case Operands::kNone:
    case Operands::kMembers:
      break;
  }
  for (const Cut& cut : event.cuts) line += fmt::format(" {}>{}", cut.from, cut.to);
  for (const std::string& node : event.nodes) line += ' ' + node;
  if (event.point) line += ' ' + to_words(*event.point);
  if (event.at_ack) line += fmt::format(" {}", kAtAck);
  if (event.once) line += fmt::format(" {}", kOnce);
  return line;
}

std::string to_line(const OperationEvent& event) {
  std::string line = fmt::format("{} p{} {}", time_word(event.at), event.client, workloads::to_words(event.operation));
  return event.node.empty() ? line : line + " via " + event.node;
}

std::string to_text(const Schedule& schedule) {
  std::string text;
  if (!schedule.header.empty()) text += fmt::format("# {}\n# {}{}\n", schedule.header, kVersionIs, kVersion);
  auto fault = schedule.faults.begin();
  for (const OperationEvent& operation : schedule.operations) {
    for (; fault != schedule.faults.end() && fault->at <= operation.at; ++fault) text += to_line(*fault) + "\n";
    text += to_line(operation) + "\n";
  }
  for (; fault != schedule.faults.end(); ++fault) text += to_line(*fault) + "\n";
  if (!schedule.tour.empty()) text += fmt::format("{} {} {}\n", kEnd, kTourWord, fmt::join(schedule.tour, " "));
  return text;
}

std::expected<Schedule, std::string> parse_schedule(std::string_view bytes) {
  const auto utf8 = checkers::as_utf8(bytes);
  if (!utf8) return std::unexpected(utf8.error());
  std::string_view text = *utf8;
  Schedule schedule;
  int number = 0;
  const auto at_line = [&number](const std::string& error) {
    return std::unexpected(fmt::format("line {}: {}", number, error));
  };
  for (const std::string& line : split(text, '\n')) {
    ++number;
    const Words words = words_of(line);
    if (words.empty()) continue;
    if (words[0].front() == '#') {
      const Words comment = words_of(line.substr(line.find('#') + 1));
      if (comment.size() == 1 && comment[0].starts_with(kVersionIs)) {
        if (auto known = check_version(comment[0].substr(kVersionIs.size())); !known) return at_line(known.error());
      } else if (schedule.header.empty()) {
        schedule.header = fmt::format("{}", fmt::join(comment, " "));
      }
      continue;
    }
    if (words[0] == kEnd || (words.size() > 1 && words[1] == kTourWord)) {
      if (words.size() < 3 || words[0] != kEnd || words[1] != kTourWord || !schedule.tour.empty())
        return at_line("a tour is one line with the names of nodes, as in: @end tour n1 n2 n3");
      schedule.tour.assign(words.begin() + 2, words.end());
      continue;
    }
    const auto time = parse_time(words[0]);
    if (time && words.size() > 1 && is_client(words[1])) {
      auto event = parse_operation_event(*time, words);
      if (!event) return at_line(event.error());
      schedule.operations.push_back(std::move(*event));
      continue;
    }
    Parsed event = parse_event(words);
    if (!event) return at_line(event.error());
    schedule.faults.push_back(std::move(*event));
  }
  const auto earlier = [](const auto& a, const auto& b) { return a.at < b.at; };
  std::stable_sort(schedule.faults.begin(), schedule.faults.end(), earlier);
  std::stable_sort(schedule.operations.begin(), schedule.operations.end(), earlier);
  return schedule;
}

}  // namespace nemesis
