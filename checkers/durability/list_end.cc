// Durability for lists: at the end, a list must contain each element of a committed transaction exactly once, and no
// element of a failed transaction.
#include <fmt/format.h>

#include "checkers/durability/tally.h"
#include "checkers/formats/syntax/value_ids.h"

namespace checkers {
namespace {

// One element of a list: the operation that appended the element, and how the final reads show the element.
struct ListElement {
  const Value* value = nullptr;
  const Operation* append = nullptr;  // the first append that did not fail, if there is one
  int64_t may_show = 0;               // how many times the list may contain the element
  bool must_show = false;
  std::vector<const Operation*> missed;  // the final reads that lack the element
  bool reported = false;                 // whether the element was already reported as appearing too often
};

void report_surplus(const std::string& key, const ListElement& element, int64_t times, const Operation& read,
                    DurabilityTally& tally) {
  if (element.may_show == 0) return tally.add_phantom(key, element.append, *element.value, read);
  tally.findings.add([&] {
    return prove(
        Anomaly::kAppliedTwice, {element.append, &read},
        Text("{A} appended {} to key {} once, yet {B} shows it {}.", *element.value, key, count(times, "time")),
        {.key = key});
  });
}

}  // namespace

void judge_list_end(const std::string& key, const KeyEnd& end, DurabilityTally& tally) {
  const Operation &first_read = *end.reads.front().operation, &last_read = *end.reads.back().operation;
  ValueIds ids;
  std::vector<ListElement> elements;
  const auto place_of = [&](const Value& value) {
    const size_t place = ids.id(value);
    if (place == elements.size()) elements.emplace_back().value = &value;
    return place;
  };
  for (const auto& [append, value] : end.writes) {
    ListElement& element = elements[place_of(*value)];
    if (element.append == nullptr || element.append->failed()) element.append = append;
    if (!append->failed()) element.may_show += append->attempts();
    if (!tally.must_last(*append, first_read) || !tally.must_last(*append, last_read)) continue;
    element.must_show = true;
    element.append = append;
  }
  for (const auto& [read, shown] : end.reads) {
    std::vector<int64_t> times;
    for (const Value& value : shown->list()) {
      const size_t place = place_of(value);
      times.resize(elements.size());
      ++times[place];
    }
    times.resize(elements.size());
    for (size_t place = 0; place < elements.size(); ++place) {
      ListElement& element = elements[place];
      if (times[place] == 0 && element.must_show) element.missed.push_back(read);
      if (times[place] <= element.may_show || element.reported) continue;
      element.reported = true;
      report_surplus(key, element, times[place], *read, tally);
    }
  }
  for (const ListElement& element : elements) {
    tally.judged += element.must_show;
    if (element.missed.empty()) continue;
    tally.add_loss(key, *element.append,
                   fmt::format("committed, and appended {} to key {}", excerpt(to_json(*element.value)), key),
                   element.missed, end.reads.size());
  }
}

}  // namespace checkers
