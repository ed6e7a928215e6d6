// The rules about offsets that every log obeys, whether clients read it whole (the checker `log`) or poll it in parts
// (the checker `kafka`). Whether a record is lost depends on how the log is read, so each checker decides that itself.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/explain.h"

namespace checkers {

// The operations on one log, in order of invocation. Records are JSON text.
struct LogHistory {
  struct Append {
    const Operation* operation = nullptr;
    std::string record;
    bool acknowledged = false;
    std::optional<int64_t> offset = {};  // the record's offset according to the acknowledgement
  };
  struct Read {
    const Operation* operation = nullptr;
    std::vector<std::pair<int64_t, std::string>> entries;  // offset and record, in the order shown
    // If set, the read must start with the first record after this offset. Otherwise the read may start anywhere.
    std::optional<int64_t> after = {};
  };
  std::vector<Append> appends;
  std::vector<Read> reads;  // only those that were answered
};

// Converts a list of [offset, record] pairs to entries, with each record as JSON text.
std::vector<std::pair<int64_t, std::string>> log_entries(const Value& pairs);

// The vocabulary for reporting violations, which differs between the checkers `log` and `kafka`.
struct LogWords {
  std::string_view record;    // the noun for an entry of the log, such as "record"
  std::string_view appended;  // the verb for adding an entry, such as "appended"
  Anomaly two_at_one_offset, duplicate, from_nowhere, failed_append, append_goes_back, read_goes_back, read_skips;
};

class LogOffsets {
 public:
  // A record at an offset, and the first operation that reported the record there.
  struct Placed {
    int64_t offset = 0;
    std::string record;
    const Operation* by = nullptr;
  };

  // Checks that no record has two offsets, that no offset has two records, and that reads show only records that may
  // have been appended. All arguments must outlive the object.
  LogOffsets(const std::string& key, const LogHistory& log, const LogWords& words, Findings& findings);

  // Checks that a read shows only what may have been appended. The constructor does that for the reads in `log`.
  void judge_origins(const LogHistory::Read& read);
  // Checks that each append gets a higher offset than the appends that were acknowledged before it began. Only appends
  // of the same process are compared, unless `of_all_processes` is true.
  void judge_append_order(bool of_all_processes);
  // Checks that the offsets in `read` increase, and that the read skips no record. Records in `lost` may be skipped,
  // because they were already reported.
  void judge_read_order(const LogHistory::Read& read, const std::set<std::string>& lost = {});

  const Placed* place_of(const std::string& record) const;  // null if the record's offset is unknown
  const Placed* first_after(int64_t offset) const;          // null if no known record has a higher offset
  // The read that was the first to return this record, or null.
  const Operation* first_shown_by(const std::string& record) const;
  // How often each anomaly was found.
  const std::map<Anomaly, int64_t>& anomalies() const { return anomalies_; }

  // `text` continues the sentence "In the log KEY, ", and calls the operations {A}, {B} ….
  Witness witness(Anomaly anomaly, const std::vector<const Operation*>& operations, const Text& text) const;

 private:
  void report(Anomaly anomaly, const std::vector<const Operation*>& operations, const std::function<Text()>& explain);
  void place(const Placed& now);
  void place_shown(const LogHistory::Read& read);

  const std::string& key_;
  const LogHistory& log_;
  const LogWords& words_;
  Findings& findings_;
  std::map<int64_t, Placed> by_offset_;
  std::map<std::string, Placed> by_record_;
  std::set<std::pair<int64_t, std::string>> placed_;
  std::map<std::string, const Operation*> appended_by_;
  std::map<std::string, const Operation*> first_shown_by_;
  std::set<std::string> without_origin_;  // records that judge_origins() has reported
  std::map<Anomaly, int64_t> anomalies_;
};

}  // namespace checkers
