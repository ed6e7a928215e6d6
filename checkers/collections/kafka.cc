#include "checkers/collections/kafka.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "checkers/collections/log_offsets.h"
#include "checkers/input.h"

namespace checkers {
namespace {

constexpr LogWords kKafkaWords = {.record = "message",
                                  .appended = "sent",
                                  .two_at_one_offset = "two messages at one offset",
                                  .duplicate = "duplicate message",
                                  .from_nowhere = "message from nowhere",
                                  .failed_append = "failed send",
                                  .append_goes_back = "send goes back",
                                  .read_goes_back = "poll goes back",
                                  .read_skips = "poll skips a message"};

// The operations on one log, in order of invocation. Besides the sends and polls of LogHistory, it holds all offset
// commits and the answered `assign` operations.
struct KafkaLog : LogHistory {
  std::vector<const Operation*> commits, assignments;
  std::vector<Read> other_polls;  // after a kill, or not of this log; they must only not invent messages
};

class KafkaJudge {
 public:
  KafkaJudge(const std::string& key, const KafkaLog& log, Findings& findings)
      : key_(key), log_(log), findings_(findings), offsets_(key, log, kKafkaWords, findings) {}

  void judge() {
    offsets_.judge_append_order(false);
    for (const LogHistory::Read& poll : log_.reads) offsets_.judge_read_order(poll);
    for (const LogHistory::Read& poll : log_.other_polls) offsets_.judge_origins(poll);
    for (const LogHistory::Append& send : log_.appends) judge_survival(send);
    for (const Operation* assignment : log_.assignments) judge_committed(*assignment);
  }

  int64_t had_to_be_polled() const { return had_to_be_polled_; }
  int64_t dropped() const { return dropped_; }
  int64_t lost() const { return lost_; }
  int64_t unjudged() const { return unjudged_; }

 private:
  void judge_survival(const LogHistory::Append& send) {
    if (!send.offset) return;
    const int64_t offset = *send.offset;
    // Look for a final poll that had to show the message: a poll whose range of offsets includes the message's offset.
    const auto passes = std::find_if(log_.reads.begin(), log_.reads.end(), [&](const LogHistory::Read& poll) {
      if (!poll.operation->final() || poll.operation->argument()[key_].integer() > offset) return false;
      return poll.entries.empty() || poll.entries.back().first >= offset;
    });
    const bool polled = offsets_.first_shown_by(send.record) != nullptr;
    if (!polled && passes == log_.reads.end()) {
      ++unjudged_;
      return;
    }
    ++had_to_be_polled_;
    dropped_ +=
        polled && passes != log_.reads.end() && (passes->entries.empty() || passes->entries.front().first > offset);
    if (polled) return;
    ++lost_;
    findings_.add([&] {
      return offsets_.witness(
          "lost message", {send.operation, passes->operation},
          fmt::format(
              "A was acknowledged at offset {}, yet no poll ever showed its message, not even B after the last fault",
              offset));
    });
  }

  // An `assign` operation tells a consumer the committed offset to resume from. Checks that resuming from that offset
  // skips no uncommitted message.
  void judge_committed(const Operation& assignment) {
    const Value& listed = assignment.result()[key_];
    if (!listed.is_int()) return;
    int64_t committed = -1;
    for (const Operation* commit : log_.commits) {
      if (!commit->failed() && commit->invoked < assignment.returned)
        committed = std::max(committed, commit->argument()[key_].integer());
    }
    const LogOffsets::Placed* next = offsets_.first_after(committed);
    if (next == nullptr || next->offset >= listed.integer()) return;
    findings_.add([&] {
      return offsets_.witness(
          "offset that nobody committed", {&assignment, next->by},
          fmt::format("A lists {} as the committed offset, yet B has a message at {} that nobody had committed",
                      listed.integer(), next->offset));
    });
  }

  const std::string& key_;
  const KafkaLog& log_;
  Findings& findings_;
  LogOffsets offsets_;
  int64_t had_to_be_polled_ = 0, lost_ = 0, unjudged_ = 0, dropped_ = 0;
};

// Converts a poll of the log `key` to a LogHistory::Read. `from` is the offset that the poll asked for, and the poll
// must skip no message from there on. A poll from offset 0 is exempt: it may start later, because a log may drop its
// committed messages.
LogHistory::Read poll_of(const Operation& poll, const std::string& key, int64_t from) {
  return {&poll, log_entries(poll.result()[key]), from > 0 ? std::optional(from - 1) : std::nullopt};
}

// Groups operations by log. A send or commit that returned after `until` is treated as having an unknown outcome.
std::map<std::string, KafkaLog> logs_in(const CheckerInput& input, Nanos until) {
  std::map<std::string, KafkaLog> logs;
  for (const Operation& operation : input.operations.all()) {
    const bool answered = operation.ok() && operation.end() < until;
    if (operation.f() == "send") {
      const auto offset = answered ? std::optional(operation.result()["offset"].integer()) : std::nullopt;
      logs[operation.argument()["key"].string()].appends.push_back(
          {&operation, to_json(operation.argument()["msg"]), answered, offset});
      continue;
    }
    for (const auto& [key, messages] : operation.result().map()) {
      if (operation.f() == "poll" && (!answered || operation.argument()[key].is_null()))
        logs[key].other_polls.push_back(poll_of(operation, key, 0));
    }
    for (const auto& [key, offset] : operation.argument().map()) {
      if (operation.f() == "commit") logs[key].commits.push_back(&operation);
      if (operation.f() == "poll" && answered) logs[key].reads.push_back(poll_of(operation, key, offset.integer()));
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
  const std::map<std::string, KafkaLog> logs = logs_in(input, until);
  Findings findings;
  int64_t judged = 0, lost = 0, unjudged = 0, polls = 0, dropped = 0;
  ProgressMeter progress(input.judging, "kafka", logs.size());
  for (const auto& [key, operations] : logs) {
    if (!progress.advance()) break;
    KafkaJudge log(key, operations, findings);
    log.judge();
    judged += log.had_to_be_polled();
    lost += log.lost();
    dropped += log.dropped();
    unjudged += log.unjudged();
    polls += static_cast<int64_t>(operations.reads.size());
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
  result.conclude({"messages that had to be polled", judged});
  result.leave_out(LostDisks::kLateOperations, input.operations_after(killed));
  result.leave_out("messages that were polled once, and are gone at the end", dropped);
  if (!killed && unjudged > 0) result.doubt();
  findings.move_into(result);
  return result;
}

}  // namespace checkers
