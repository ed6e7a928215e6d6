#include "checkers/linear/finding.h"

#include <fmt/format.h>

#include <algorithm>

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

std::string Letters::of(uint32_t position) const {
  const auto found = std::find(cast_.begin(), cast_.end(), position);
  return std::string(1, static_cast<char>('A' + (found - cast_.begin())));
}

std::string Letters::before(uint32_t first, uint32_t second) const {
  return fmt::format("{} returned before {} began", of(first), of(second));
}

std::string Letters::list(const std::vector<uint32_t>& positions) const {
  std::vector<std::string> names;
  for (const uint32_t position : positions) names.push_back(of(position));
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
  std::string out = names.front();
  for (size_t i = 1; i < names.size(); ++i) out += (i + 1 == names.size() ? " and " : ", ") + names[i];
  return out;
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
    return {"failed write seen", letters.cast(),
            fmt::format("{} {} the value of {}, which failed, and nobody else wrote it.", letters.of(reader), did,
                        letters.of(position))};
  }
  return {"value from nowhere", {reader}, fmt::format("A {} a value that nobody wrote.", did)};
}

Finding from_the_future(const std::vector<Operation>& operations, uint32_t reader, uint32_t write) {
  return {"value from the future",
          {reader},
          fmt::format("A returned at event {}, yet its result depends on a write that did not begin until event {}.",
                      operations[reader].returned, operations[write].called)};
}

std::string how_far(int64_t keys, const std::string& shortage, const std::string& key, const Undecided& first) {
  std::string text = fmt::format("{} undecided: {}", count(keys, "key"), shortage);
  if (first.explained == 0) return text;
  return fmt::format("{}; {} is linearizable up to event {} ({} of {} operations)", text,
                     key.empty() ? "the history" : fmt::format("\"{}\"", excerpt(key)), first.explained_until,
                     first.explained, first.operations);
}

}  // namespace checkers::linear
