#include "checkers/collections/watch_feed.h"

#include <fmt/format.h>

#include <algorithm>

namespace checkers {
namespace {

std::string a_watch_of(const std::string& key) { return "A watch of " + excerpt(to_json(key)); }

}  // namespace

std::string in_words(const KeyChange& change) {
  const std::string what = change.value.is_null() ? "deletion" : "write of " + excerpt(to_json(change.value));
  return fmt::format("{} {} at revision {}", change.value.is_null() ? "a" : "the", what, change.revision);
}

int64_t Watch::last_revision() const {
  int64_t last = 0;
  for (const Response& response : responses) {
    last = std::max(last, response.progress);
    for (const KeyChange& event : response.events) last = std::max(last, event.revision);
  }
  return last;
}

const KeyChange& ChangeFeed::add(const KeyChange& change) {
  return changes_.try_emplace({change.revision, change.key}, change).first->second;
}

void ChangeFeed::check(const Watch& watch) {
  if (Delivered delivered; check_order(watch, delivered)) check_gaps(watch, delivered);
}

bool ChangeFeed::check_order(const Watch& watch, Delivered& delivered) {
  int64_t newest = 0, progress = 0;
  for (const Watch::Response& response : watch.responses) {
    const int64_t earlier = newest;
    for (const KeyChange& event : response.events) {
      const auto wrong = [&](Anomaly anomaly, const Text& how, const char* rule) {
        report(anomaly, Text("{} delivered {}{}", a_watch_of(watch.key), in_words(event), how), *watch.operation,
               nullptr, rule);
        return false;
      };
      if (!watch.covers(event.key))
        return wrong(Anomaly::kEventOfAnotherKey, ", which belongs to " + excerpt(to_json(event.key)),
                     "{A} did not ask for that key");
      if (!delivered.emplace(event.revision, event.key).second)
        return wrong(Anomaly::kDuplicateEvent, " twice", "{A} must deliver each change once");
      if (event.revision < watch.from)
        return wrong(Anomaly::kWatchGoesBack, Text(", although it was to start at revision {}", watch.from),
                     "A client that resumes a watch would get that change twice");
      if (event.revision < newest)
        return wrong(Anomaly::kReorderedEvents, Text(" after revision {}", newest),
                     "{A} must deliver changes in the order of their revisions");
      if (event.revision <= progress)
        return wrong(Anomaly::kWrongProgress, Text(" after a progress notification for revision {}", progress),
                     "Such a notification says that {A} has delivered everything up to its revision");
      if (event.revision == earlier)
        return wrong(Anomaly::kSplitRevision, " apart from the other changes of that revision",
                     "{A} must deliver all changes of a transaction in one response");
      newest = event.revision;
    }
    if (response.progress == 0) continue;
    if (response.progress < std::max(newest, progress)) {
      report(Anomaly::kWrongProgress,
             Text("{} got a progress notification for the old revision {}", a_watch_of(watch.key), response.progress),
             *watch.operation, nullptr, Text("{A} had already reached revision {}", std::max(newest, progress)));
      return false;
    }
    progress = response.progress;
  }
  return true;
}

void ChangeFeed::check_gaps(const Watch& watch, const Delivered& delivered) {
  int64_t after = watch.from > 0 ? watch.from - 1 : kNever;
  for (const Watch::Response& response : watch.responses) {
    for (const KeyChange& event : response.events) {
      if (after == kNever && event.revision > 0) after = event.revision - 1;
    }
    if (after == kNever && response.progress > 0) after = response.progress;
  }
  const int64_t last = watch.last_revision();
  if (after >= last) return;
  for (auto each = changes_.lower_bound({after + 1, ""}); each != changes_.end() && each->first.first <= last; ++each) {
    const KeyChange& change = each->second;
    if (!watch.covers(change.key) || delivered.contains({change.revision, change.key})) continue;
    return report(Anomaly::kMissingEvent, Text("{} skipped {}", a_watch_of(change.key), in_words(change)),
                  *watch.operation, change.by,
                  Text("{B} {} revision {}.\n{A} watched revisions {} to {}, but never delivered it",
                       change.by->is(Op::kWatch) ? "delivered" : "created", change.revision, after + 1, last));
  }
}

void ChangeFeed::report(Anomaly anomaly, const Text& sentence, const Operation& a, const Operation* b,
                        const Text& proof) {
  findings_.add([&] {
    return prove(anomaly, {{&a, describe_(a)}, {b, b != nullptr ? describe_(*b) : ""}}, proof + ".",
                 {.conclusion = sentence + ".", .gist = sentence + ".", .key = a.key()});
  });
}

}  // namespace checkers
