// A system call at which a kill or a power cut takes effect, as in `kill n1 after 3rd sync wal/*.log`
// (docs/guides/simulated-stores.md).
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace nemesis {

struct CrashPoint {
  enum class Call { kWrite, kSync, kRename, kUnlink, kAnswer, kSend };  // to a client; to another node
  bool is_after = false;
  Call call = Call::kWrite;
  std::string file = {};  // relative to {data}. In a schedule it is a pattern, and empty for any file
  int nth = 1;

  bool matches(const CrashPoint& reached) const;  // whatever `nth` is
  // False if another point stands for this one: nobody has learnt anything before an answer, and a crash after a write
  // is one before the next call.
  bool is_distinct() const { return call == Call::kAnswer ? is_after : !is_after || call != Call::kWrite; }
  bool is_message() const { return call == Call::kAnswer || call == Call::kSend; }
  bool changes_files() const { return call != Call::kSync && !is_message(); }  // as a kill leaves them
  // Whether a crash here leaves the same files as one at `next`, which a node has reached without waiting.
  bool leads_to(const CrashPoint& next) const {
    return is_after && (call == Call::kRename || call == Call::kUnlink) && !next.is_after && next.call != Call::kAnswer;
  }
  friend auto operator<=>(const CrashPoint&, const CrashPoint&) = default;
};

// A kind of point that a search has seen, and may choose. Its `nth` is the highest that is worth trying.
struct CrashSite {
  enum class Stage { kRunning, kRecovery, kFirstStart };
  CrashPoint point;
  std::string maintenance = {};  // the operation that leads there; empty if the clients' load does
  Stage stage = Stage::kRunning;

  std::string name() const;  // "after sync log during recovery"
  friend auto operator<=>(const CrashSite&, const CrashSite&) = default;
};

// Takes `before|after [NTH] CALL [FILE]` from the end of the words of a line, if it is there.
std::expected<std::optional<CrashPoint>, std::string> take_crash_point(std::vector<std::string>& words);
std::string to_words(const CrashPoint& point);
std::string call_of(const CrashPoint& point);                            // "rename log.new"
std::string describe(const CrashPoint& point, const std::string& node);  // "just after n1 synced wal/7.log"

// A pattern that is one word of a schedule, and also matches files that differ in a number or a random part.
std::string pattern_of_file(std::string_view file);

}  // namespace nemesis
