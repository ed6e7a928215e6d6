#include "checkers/linear/finding.h"

#include <algorithm>
#include <cassert>

#include "checkers/explain.h"

namespace checkers::linear {

Letters::Letters(const std::vector<Operation>& operations, std::vector<uint32_t> cast)
    : operations_(operations), cast_(std::move(cast)) {
  const auto earlier = [&](uint32_t a, uint32_t b) {
    return std::pair(operations_[a].called, a) < std::pair(operations_[b].called, b);
  };
  std::sort(cast_.begin(), cast_.end(), earlier);
  cast_.erase(std::unique(cast_.begin(), cast_.end()), cast_.end());
}

Text Letters::of(uint32_t position) const {
  assert(std::ranges::count(cast_, position) == 1);
  return letter(std::ranges::find(cast_, position) - cast_.begin());
}

Text Letters::before(uint32_t first, uint32_t second) const {
  return Text("{} returned before {} began", of(first), of(second));
}

Text Letters::list(const std::vector<uint32_t>& positions) const {
  std::vector<Text> names;
  for (const uint32_t position : cast_) {
    if (std::ranges::count(positions, position) > 0) names.push_back(of(position));
  }
  assert(!names.empty());
  return joined({joined({names.begin(), names.end() - 1}), names.back()}, " and ");
}

Finding unwritten(const std::vector<Operation>& operations, std::span<const uint32_t> positions, uint32_t reader,
                  int64_t seen_at) {
  const bool replaced = operations[reader].kind == Kind::kCas;
  const std::string did = replaced ? "found" : "returned";
  const Value value = replaced ? operations[reader].expected : operations[reader].value;
  for (const uint32_t position : positions) {
    const Operation& operation = operations[position];
    if (operation.kind == Kind::kRead || operation.value != value || !operation.failed) continue;
    if (operation.called > seen_at) continue;
    const Letters letters(operations, {reader, position});
    return {Anomaly::kFailedWriteSeen, letters.cast(),
            Text("{} {} the value of {}, which failed, and nobody else wrote it.", letters.of(reader), did,
                 letters.of(position))};
  }
  return {Anomaly::kValueFromNowhere, {reader}, Text("{A} {} a value that nobody wrote.", did)};
}

Finding from_the_future(const std::vector<Operation>& operations, uint32_t reader, uint32_t write) {
  assert(operations[reader].returned < operations[write].called);
  return {Anomaly::kValueFromFuture,
          {reader},
          Text("{A} returned at {}, yet its result depends on a write that did not begin until {}.",
               moment(operations[reader].returned), moment(operations[write].called))};
}

Text how_far(int64_t keys, const std::string& shortage, const std::string& key, const Undecided& first) {
  Text text = Text("{} undecided: {}", count(keys, "key"), shortage);
  if (first.explained == 0) return text;
  return Text("{}; {} is linearizable up to {} ({} of {} operations)", text,
              key.empty() ? "the history" : Text("\"{}\"", excerpt(key)), moment(first.explained_until),
              first.explained, first.operations);
}

}  // namespace checkers::linear
