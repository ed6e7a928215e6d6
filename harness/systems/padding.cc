#include "harness/systems/padding.h"

#include <fmt/format.h>

#include <algorithm>

#include "workloads/workload.h"

namespace harness {

using checkers::List;
using checkers::Value;

namespace {

// All operations of a run have the same padding, so the last one is kept.
std::shared_ptr<const std::string> letters_of(int bytes) {
  thread_local auto last = std::make_shared<const std::string>();
  if (std::ssize(*last) == bytes) return last;
  std::string letters = bytes > 0 ? "_" : "";
  for (workloads::Random random(1); std::ssize(letters) < bytes;) letters += static_cast<char>('a' + random.below(26));
  return last = std::make_shared<const std::string>(std::move(letters));
}

}  // namespace

Padding::Padding(int bytes) : shared_(letters_of(bytes)) {}

Value Padding::added(const Value& value) const {
  if (letters_.empty()) return value;
  if (value.is_string()) return value.string() + letters_;
  List elements;
  for (const Value& each : value.list()) elements.push_back(added(each));
  return value.is_list() ? Value(std::move(elements)) : value;
}

Value Padding::removed(const Value& value) const {
  if (letters_.empty()) return value;
  if (value.string().ends_with(letters_)) return value.string().substr(0, value.string().size() - letters_.size());
  constexpr size_t kMaxShown = 200;
  if (const std::string_view text = value.string(); text.size() > kMaxShown) {
    const std::string_view head = text.substr(0, std::min(text.find('_'), kMaxShown));
    const auto intact = std::ranges::mismatch(text.substr(head.size()), letters_).in2 - letters_.begin();
    return fmt::format("{}_… ({} bytes, wrong from byte {} on)", head, text.size(), std::ssize(head) + intact);
  }
  List elements;
  for (const Value& each : value.list()) elements.push_back(removed(each));
  return value.is_list() ? Value(std::move(elements)) : value;
}

void Padding::remove_from(checkers::Dump& dump) const {
  if (letters_.empty()) return;
  for (std::vector<checkers::Record>* records : {&dump.records, &dump.hints}) {
    for (checkers::Record& record : *records) {
      List versions = record.versions.list();
      for (Value& version : versions) {
        if (version["value"].is_string()) version.set("value", removed(version["value"]));
      }
      record.versions = std::move(versions);
    }
  }
}

}  // namespace harness
