#include "checkers/collections/kafka.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "checkers/explain.h"
#include "checkers/input.h"

namespace checkers {
namespace {

// The operations on one log, in order of invocation: all sends and commits, and the answered polls and assignments.
struct LogOperations {
  std::vector<const Operation*> sends, polls, commits, assignments;
};

class LogJudge {
 public:
  LogJudge(const std::string& key, const LogOperations& operations, Nanos until, Findings& findings)
      : key_(key), operations_(operations), until_(until), findings_(findings) {}

  void judge() {
    place_sends();
    for (const Operation* poll : operations_.polls) place_polled(*poll);
    for (const Operation* poll : operations_.polls) judge_order(*poll);
    for (const Operation* send : operations_.sends) judge_survival(*send);
    for (const Operation* assignment : operations_.assignments) judge_committed(*assignment);
  }

  int64_t had_to_be_polled() const { return had_to_be_polled_; }
  int64_t lost() const { return lost_; }
  int64_t unjudged() const { return unjudged_; }

 private:
  // A message at an offset, and the first operation that reported the message at that offset.
  struct Placed {
    int64_t offset = 0;
    std::string message;  // the message as JSON text
    const Operation* by = nullptr;
  };

  // Reports a violation. The explanation begins with "Let A = …, B = …. In the log KEY, ", and `explain` returns the
  // rest of the text.
  template <typename Explain>
  void report(const char* anomaly, const std::vector<const Operation*>& operations, const Explain& explain) {
    findings_.add([&] {
      std::vector<std::string> named;
      for (const Operation* operation : operations) {
        named.push_back(fmt::format("{} = {}", static_cast<char>('A' + named.size()), describe_with_end(*operation)));
      }
      Witness witness = make_witness(anomaly, operations,
                                     fmt::format("Let {}. In the log \"{}\", {}.", join(named), key_, explain()));
      witness.key = key_;
      return witness;
    });
  }

  bool is_acknowledged(const Operation& send) const { return send.ok() && send.end() < until_; }

  void place(const Placed& now) {
    const Placed& there = by_offset_.try_emplace(now.offset, now).first->second;
    const Placed& same = by_message_.try_emplace(now.message, now).first->second;
    if (!seen_.emplace(now.offset, now.message).second) return;  // report each contradiction once
    if (there.message != now.message) {
      report("two messages at one offset", {there.by, now.by}, [&] {
        return fmt::format("A has the message {} at offset {}, and B has {} there", there.message, now.offset,
                           now.message);
      });
    } else if (same.offset != now.offset) {
      report("duplicate message", {same.by, now.by}, [&] {
        return fmt::format("the message {} was sent once, yet A has it at offset {} and B at {}", now.message,
                           same.offset, now.offset);
      });
    }
  }

  void place_sends() {
    std::map<uint32_t, const Operation*> last_of_client;
    for (const Operation* send : operations_.sends) {
      const std::string message = to_json(send->argument()["msg"]);
      sent_.emplace(message, send);
      if (!is_acknowledged(*send)) continue;
      const int64_t offset = send->result()["offset"].integer();
      place({offset, message, send});
      const Operation* earlier = std::exchange(last_of_client[send->client], send);
      if (earlier == nullptr || earlier->result()["offset"].integer() <= offset) continue;
      report("send goes back", {earlier, send},
             [] { return "B got a lower offset than A, which its process had sent before"; });
    }
  }

  void place_polled(const Operation& poll) {
    for (const Value& pair : poll.result()[key_].list()) {
      if (pair.list().size() != 2) continue;
      const std::string message = to_json(pair.list()[1]);
      place({pair.list()[0].integer(), message, &poll});
      const auto sent = sent_.find(message);
      const bool was_sent = sent != sent_.end() && sent->second->invoked < poll.returned;
      if (!polled_.insert(message).second && was_sent) continue;
      if (!was_sent) {
        report("message from nowhere", {&poll},
               [&] { return fmt::format("A shows {}, which nobody had sent", message); });
      } else if (sent->second->failed()) {
        report("failed send", {sent->second, &poll},
               [] { return "A failed, so that it never took effect, yet B shows its message"; });
      }
    }
  }

  // Checks that a poll neither goes back nor skips a message. A poll from offset 0 may begin at a later offset, because
  // a log may drop committed messages. A poll that continues an earlier poll must leave no gap.
  void judge_order(const Operation& poll) {
    const int64_t from = poll.argument()[key_].integer();
    std::optional<int64_t> last;
    if (from > 0) last = from - 1;
    for (const Value& pair : poll.result()[key_].list()) {
      if (pair.list().size() != 2) continue;
      const int64_t offset = pair.list()[0].integer();
      if (last && offset <= *last) {
        return report("poll goes back", {&poll}, [&] {
          return fmt::format("A shows offset {} when its consumer has got to {} already", offset, *last);
        });
      }
      if (const auto next = last ? by_offset_.upper_bound(*last) : by_offset_.end();
          next != by_offset_.end() && next->first < offset) {
        return report("poll skips a message", {&poll, next->second.by}, [&] {
          return fmt::format("A goes on from offset {} to {}, yet B has the message {} at {}", *last, offset,
                             next->second.message, next->first);
        });
      }
      last = offset;
    }
  }

  void judge_survival(const Operation& send) {
    if (!is_acknowledged(send)) return;
    const int64_t offset = send.result()["offset"].integer();
    // Look for a final poll that had to show the message: a poll whose range of offsets includes the message's offset.
    const auto passes = std::find_if(operations_.polls.begin(), operations_.polls.end(), [&](const Operation* poll) {
      if (!poll->final() || poll->argument()[key_].integer() > offset) return false;
      const List& shown = poll->result()[key_].list();
      return shown.empty() || (!shown.back().list().empty() && shown.back().list()[0].integer() >= offset);
    });
    const bool polled = polled_.contains(to_json(send.argument()["msg"]));
    if (!polled && passes == operations_.polls.end()) {
      ++unjudged_;
      return;
    }
    ++had_to_be_polled_;
    if (polled) return;
    ++lost_;
    report("lost message", {&send, *passes}, [&] {
      return fmt::format(
          "A was acknowledged at offset {}, yet no poll ever showed its message, not even B after the last fault",
          offset);
    });
  }

  // A consumer that begins at the committed offset must not pass over a message that no consumer has committed.
  void judge_committed(const Operation& assignment) {
    const Value& listed = assignment.result()[key_];
    if (!listed.is_int()) return;
    int64_t committed = -1;
    for (const Operation* commit : operations_.commits) {
      if (!commit->failed() && commit->invoked < assignment.returned)
        committed = std::max(committed, commit->argument()[key_].integer());
    }
    const auto next = by_offset_.upper_bound(committed);
    if (next == by_offset_.end() || next->first >= listed.integer()) return;
    report("offset that nobody committed", {&assignment, next->second.by}, [&] {
      return fmt::format("A lists {} as the committed offset, yet B has a message at {} that nobody had committed",
                         listed.integer(), next->first);
    });
  }

  const std::string& key_;
  const LogOperations& operations_;
  const Nanos until_;  // answers after this time are ignored
  Findings& findings_;
  std::map<int64_t, Placed> by_offset_;
  std::map<std::string, Placed> by_message_;
  std::set<std::pair<int64_t, std::string>> seen_;
  std::map<std::string, const Operation*> sent_;  // the operation that sent each message
  std::set<std::string> polled_;                  // the messages that some poll returned
  int64_t had_to_be_polled_ = 0, lost_ = 0, unjudged_ = 0;
};

// Groups the operations that began before `until` by log. A send or commit that returned later may have taken effect,
// but its answer is ignored.
std::map<std::string, LogOperations> logs_in(const CheckerInput& input, Nanos until) {
  std::map<std::string, LogOperations> logs;
  for (const Operation& operation : input.operations.all()) {
    if (operation.start() >= until) break;
    if (operation.f() == "send") {
      logs[operation.argument()["key"].string()].sends.push_back(&operation);
      continue;
    }
    const bool answered = operation.ok() && operation.end() < until;
    for (const auto& [key, offset] : operation.argument().map()) {
      if (operation.f() == "commit") logs[key].commits.push_back(&operation);
      if (operation.f() == "poll" && answered) logs[key].polls.push_back(&operation);
      if (operation.f() == "assign" && answered) logs[key].assignments.push_back(&operation);
    }
  }
  return logs;
}

}  // namespace

Result check_kafka(const CheckerInput& input) {
  Result result = result_of("kafka", std::string(kKafkaPromise));
  const std::optional<Nanos> killed = input.lost_disks.beyond(0);
  const Nanos until = killed.value_or(Nanos::max());
  const std::map<std::string, LogOperations> logs = logs_in(input, until);
  Findings findings;
  int64_t judged = 0, lost = 0, unjudged = 0, polls = 0;
  ProgressMeter progress(input.judging, "kafka", logs.size());
  for (const auto& [key, operations] : logs) {
    if (!progress.advance()) break;
    LogJudge log(key, operations, until, findings);
    log.judge();
    judged += log.had_to_be_polled();
    lost += log.lost();
    unjudged += log.unjudged();
    polls += static_cast<int64_t>(operations.polls.size());
  }
  result.evidence = {{"acknowledged messages judged", judged}, {"polls of a log", polls}};
  result.summary = judged == 0 ? "no acknowledged message was polled" : lost_of(lost, judged, "message");
  if (killed) {
    result.summary += fmt::format("; judged until {}, when a node lost its memory", seconds(*killed));
  } else if (unjudged > 0) {
    result.summary += fmt::format("; no final poll came as far as {}", count(unjudged, "other message"));
  }
  if (const int64_t others = findings.count() - lost; others > 0)
    result.summary += "; " + count(others, "contradiction") + " about offsets";
  if (judged > 0 && (killed || unjudged == 0)) result.verdict = Verdict::kValid;
  findings.move_into(result);
  return result;
}

}  // namespace checkers
