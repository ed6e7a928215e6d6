// The checker `unique-ids`: no id is handed out twice.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/collections/checks.h"
#include "checkers/explain.h"
#include "checkers/formats/syntax/value_ids.h"
#include "checkers/input.h"

namespace checkers {

Result check_unique_ids(const CheckerInput& input) {
  Result result = result_of("unique-ids", "no id is generated twice");
  Findings findings;
  ValueIds ids;
  // Per id: the first operation that received the id, and how many operations received the id.
  std::vector<std::pair<const Operation*, int64_t>> first;
  int64_t attempted = 0, acknowledged = 0, duplicates = 0, excused = 0;
  Value low, high;
  ProgressMeter progress(input.options, "unique-ids", input.operations.all().size());
  for (const Operation& operation : input.operations.all()) {
    if (!progress.advance()) break;
    if (!operation.is(Op::kGenerate)) continue;
    ++attempted;
    if (!operation.ok()) continue;
    ++acknowledged;
    const Value& value = operation.result();
    if (value.is_null()) {
      findings.add([&] { return prove(Anomaly::kMalformedAnswer, {&operation}, "It succeeded, but returned no id."); });
      continue;
    }
    if (value.is_int()) {
      if (low.is_null() || value.integer() < low.integer()) low = value;
      if (high.is_null() || value.integer() > high.integer()) high = value;
    }
    const size_t id = ids.id(value);
    if (id == first.size()) first.emplace_back(&operation, 0);
    // Maelstrom's nodes have no disk, and must find unique ids without one.
    if (first[id].second == 1 && input.promises.store.has_target_file() &&
        input.lost_disks.excuse(*first[id].first, operation.end())) {
      ++excused;
      first[id] = {&operation, 0};
    }
    if (++first[id].second != 2) continue;
    ++duplicates;
    findings.add([&] {
      const Operation& earlier = *first[id].first;
      return prove(Anomaly::kDuplicateId, {&earlier, &operation}, Text("Both returned the id {}.", value));
    });
  }
  Map duplicated;
  for (const auto& [operation, times] : first) {
    if (times > 1 && duplicated.size() < kListed) duplicated.emplace_back(to_json(operation->result()), times);
  }
  result.evidence = {{"ids asked for", attempted}, {"ids handed out", acknowledged}};
  result.details.set("duplicated", std::move(duplicated));
  result.details.set("range", List{low, high});
  // One id cannot be a duplicate. Imported histories keep the verdict that Jepsen gives them.
  result.conclude({"ids", acknowledged == 1 && !input.history.test.workload.empty() ? 0 : acknowledged});
  result.leave_out(Gap::kIdsAfterWipe, excused);
  result.summary = acknowledged == 0 ? "no id was generated"
                   : duplicates + excused == 0
                       ? fmt::format("{} generated, all different", count(acknowledged, "id"))
                       : fmt::format("{} generated; {} occurred more than once", count(acknowledged, "id"),
                                     count(duplicates + excused, "value"));
  if (findings.count() > duplicates) result.summary += fmt::format("; {} of them nil", findings.count() - duplicates);
  result.leave_out(Gap::kSingleId, acknowledged == 1);
  findings.move_into(result);
  return result;
}

}  // namespace checkers
