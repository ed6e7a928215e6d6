#include "checkers/collections/log_offsets.h"

#include <fmt/format.h>

#include <algorithm>

namespace checkers {
namespace {

// The offsets in the order in which they were read: "1, 0, 2 to 14".
std::string offsets_of(const std::vector<std::pair<int64_t, std::string>>& entries) {
  std::vector<std::string> runs;
  for (size_t i = 0; i < entries.size(); ++i) {
    const int64_t first = entries[i].first;
    while (i + 1 < entries.size() && entries[i].first < INT64_MAX && entries[i + 1].first == entries[i].first + 1) ++i;
    runs.push_back(first == entries[i].first ? std::to_string(first)
                                             : fmt::format("{} to {}", first, entries[i].first));
  }
  return excerpt(join(runs));
}

// Like describe_with_end(), but for a read of several records it gives only their offsets.
Text describe_on_log(const Operation& operation) {
  const auto entries = log_entries(operation.result());
  if (!operation.is(Op::kRead) || entries.size() < 2) return with_outcome(operation);
  return Text("{}{}, which returned the records at offsets {}", mention(operation), through(operation),
              offsets_of(entries));
}

}  // namespace

std::vector<std::pair<int64_t, std::string>> log_entries(const Value& pairs) {
  std::vector<std::pair<int64_t, std::string>> entries;
  for (const Value& pair : pairs.list()) {
    if (pair.list().size() == 2) entries.emplace_back(pair.list()[0].integer(), to_json(pair.list()[1]));
  }
  return entries;
}

LogOffsets::LogOffsets(const std::string& key, const LogHistory& log, const LogWords& words, Findings& findings)
    : key_(key), log_(log), words_(words), findings_(findings) {
  for (const LogHistory::Append& append : log.appends) {
    appended_by_.emplace(append.record, append.operation);
    if (append.offset) place({*append.offset, append.record, append.operation});
  }
  for (const LogHistory::Read& read : log.reads) place_shown(read);
}

void LogOffsets::place(const Placed& now) {
  if (!placed_.emplace(now.offset, now.record).second) return;  // report each contradiction once
  const Placed& there = by_offset_.try_emplace(now.offset, now).first->second;
  const Placed& same = by_record_.try_emplace(now.record, now).first->second;
  if (there.record != now.record) {
    report(words_.two_at_one_offset, {there.by, now.by}, [&] {
      return Text("offset {2} holds the {0} {1} according to {A}, but the {0} {3} according to {B}", words_.record,
                  excerpt(there.record), now.offset, excerpt(now.record));
    });
  } else if (same.offset != now.offset) {
    report(words_.duplicate, {same.by, now.by}, [&] {
      return Text("the {} {} was {} once, yet it is at offset {} according to {A}, and at offset {} according to {B}",
                  words_.record, excerpt(now.record), words_.appended, same.offset, now.offset);
    });
  }
}

void LogOffsets::place_shown(const LogHistory::Read& read) {
  for (const auto& [offset, record] : read.entries) {
    place({offset, record, read.operation});
    const Operation*& first = first_shown_by_[record];
    if (first == nullptr || read.operation->returned < first->returned) first = read.operation;
  }
  judge_origins(read);
}

void LogOffsets::judge_origins(const LogHistory::Read& read) {
  const Operation* reader = read.operation;
  for (const auto& entry : read.entries) {
    const std::string& record = entry.second;
    const auto append = appended_by_.find(record);
    const bool had_begun = append != appended_by_.end() && append->second->invoked < reader->returned;
    if ((had_begun && !append->second->failed()) || !without_origin_.insert(record).second) continue;
    if (had_begun) {
      report(words_.failed_append, {append->second, reader},
             [&] { return Text("{B} shows the {} of {A}, which failed and must have no effect", words_.record); });
    } else {
      report(words_.from_nowhere, {reader},
             [&] { return Text("{A} shows {}, which nobody had {}", excerpt(record), words_.appended); });
    }
  }
}

void LogOffsets::judge_append_order(bool of_all_processes) {
  struct Known {
    const Operation* append = nullptr;
    int64_t offset = 0;
  };
  std::vector<Known> by_start;
  for (const LogHistory::Append& append : log_.appends) {
    const Placed* placed = place_of(append.record);
    const bool counts = append.acknowledged || (of_all_processes && !append.operation->failed());
    if (counts && placed != nullptr) by_start.push_back({append.operation, placed->offset});
  }
  std::vector<Known> by_end = by_start;
  std::sort(by_end.begin(), by_end.end(),
            [](const Known& a, const Known& b) { return a.append->returned < b.append->returned; });

  const auto group_of = [of_all_processes](const Known& known) { return of_all_processes ? 0 : known.append->client; };
  // Per process (or for all processes together), the acknowledged append with the highest offset so far.
  std::map<uint32_t, Known> highest;
  auto ended = by_end.begin();
  for (const Known& later : by_start) {
    for (; ended != by_end.end() && ended->append->returned < later.append->invoked; ++ended) {
      Known& top = highest.try_emplace(group_of(*ended), *ended).first->second;
      if (ended->offset > top.offset) top = *ended;
    }
    const auto earlier = highest.find(group_of(later));
    if (earlier == highest.end() || earlier->second.offset <= later.offset) continue;
    report(words_.append_goes_back, {earlier->second.append, later.append}, [&] {
      return Text("{A} was acknowledged before {B} began, yet {A} has the offset {} and {B} the lower offset {}",
                  earlier->second.offset, later.offset);
    });
  }
}

void LogOffsets::judge_read_order(const LogHistory::Read& read, const std::set<std::string>& lost) {
  // Check the order before looking for gaps, because a read with two swapped records would also seem to skip one.
  std::optional<int64_t> last = read.after;
  for (const auto& entry : read.entries) {
    if (last && entry.first <= *last) {
      return report(words_.read_goes_back, {read.operation}, [&] {
        return Text("{A} shows offset {} after it has already reached offset {}", entry.first, *last);
      });
    }
    last = entry.first;
  }
  last = read.after;
  for (const auto& entry : read.entries) {
    const Placed* skipped = last ? first_after(*last) : nullptr;
    while (skipped != nullptr && skipped->offset < entry.first && lost.contains(skipped->record))
      skipped = first_after(skipped->offset);
    if (skipped != nullptr && skipped->offset < entry.first) {
      return report(words_.read_skips, {read.operation, skipped->by}, [&] {
        return Text("{A} returned offset {} but skipped the earlier offset {}, which according to {B} holds the {} {}",
                    entry.first, skipped->offset, words_.record, excerpt(skipped->record));
      });
    }
    last = entry.first;
  }
}

const LogOffsets::Placed* LogOffsets::place_of(const std::string& record) const {
  const auto found = by_record_.find(record);
  return found == by_record_.end() ? nullptr : &found->second;
}

const LogOffsets::Placed* LogOffsets::first_after(int64_t offset) const {
  const auto found = by_offset_.upper_bound(offset);
  return found == by_offset_.end() ? nullptr : &found->second;
}

const Operation* LogOffsets::first_shown_by(const std::string& record) const {
  const auto found = first_shown_by_.find(record);
  return found == first_shown_by_.end() ? nullptr : found->second;
}

Witness LogOffsets::witness(Anomaly anomaly, const std::vector<const Operation*>& operations, const Text& text) const {
  std::vector<Cited> cited;
  for (const Operation* operation : operations) cited.emplace_back(operation, describe_on_log(*operation));
  Witness made = prove(anomaly, cited, Text("In the log \"{}\", {}.", key_, text), {.key = key_});
  // Only the first step says which offset is wrong.
  for (const auto& [kind, words, event] : made.proof.steps.front().parts) {
    const Operation* named = kind == Text::Kind::kName ? operations.at(words[0] - 'A') : nullptr;
    made.proof.gist += named != nullptr ? Text("{} {}{}", owner_of(*named), named->final() ? "final " : "", named->f())
                                        : Text(kind, words, event);
  }
  return made;
}

void LogOffsets::report(Anomaly anomaly, const std::vector<const Operation*>& operations,
                        const std::function<Text()>& explain) {
  ++anomalies_[anomaly];
  findings_.add([&] { return witness(anomaly, operations, explain()); });
}

}  // namespace checkers
