#include "harness/run/clients/cut_answers.h"

#include <cstdlib>
#include <utility>

namespace harness {

void CutAnswers::note_sent(const workloads::Operation& operation) {
  if (operation.f == "read") return;
  Key& key = keys_[operation.key];
  if (operation.f == "add") {
    key.total += static_cast<uint64_t>(std::abs(operation.value.integer()));
    return;
  }
  const checkers::List& exchange = operation.value.list();  // that of a cas
  const checkers::Value& value = exchange.empty() ? operation.value : exchange.back();
  key.values.insert(value.is_string() ? value.string() : checkers::to_json(value));
}

bool CutAnswers::Key::continues(const std::string& body) const {
  if (body.empty() || body == "-") return true;
  if (const auto longer = values.upper_bound(body); longer != values.end() && longer->starts_with(body)) return true;
  char* end = nullptr;
  const uint64_t size = std::strtoull(body.c_str() + (body.front() == '-' ? 1 : 0), &end, 10);
  return *end == '\0' && size > 0 && size <= total / 10;
}

bool CutAnswers::may_be_cut(const workloads::Operation& read, const std::string& body) {
  const auto found = keys_.find(read.key);
  if (read.f != "read" || found == keys_.end()) return false;
  Key& key = found->second;
  if (read.final && std::exchange(key.last_final, body) == body) return false;
  return key.continues(body);
}

}  // namespace harness
