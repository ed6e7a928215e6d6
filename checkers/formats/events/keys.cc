#include "checkers/formats/events/keys.h"

#include "checkers/formats/syntax/edn.h"
#include "checkers/numbering.h"

namespace checkers {
namespace {

// Returns the key of a value that surely has one, or null.
const Value* key_in(const std::string& f, const Value& value) {
  if (!has_room_for_key(f, value)) return nullptr;
  const List& list = value.list();
  // A cas with the value [old new] is a pair, but not a [key value] pair.
  if (list.size() == 2 && f == "cas" && list[1].list().size() != 2) return nullptr;
  return list[0].is_list() || list[0].is_map() || list[0].is_null() ? nullptr : &list[0];
}

bool repeats_key(const Event& invocation, const Value& output) {
  return has_room_for_key(invocation.f, output) && output.list()[0] == invocation.value.list()[0];
}

// Turns [key value] into value, and [key old new] into [old new].
Value without_key(const List& keyed) { return keyed.size() == 2 ? Value(keyed[1]) : Value(List{keyed[1], keyed[2]}); }

}  // namespace

const std::string& KeyTexts::text_of(const Value& written) {
  if (const uint32_t known = numbers_.find(written); known != kNoNumber) return *texts_[known];
  std::string text = written.string();
  if (!written.is_string()) text = canonical_text(written);
  for (;; text += '\'') {  // keys like 5 and "5" have the same text; append ' to make it unique
    const auto [entry, fresh] = history_.keys.emplace(text, written);
    if (!fresh) continue;
    numbers_.id(entry->second);
    return *texts_.emplace_back(&entry->first);
  }
}

void KeyDetection::note_invocation(const Event& invocation) {
  possible_ = possible_ && invocation.key.empty() && key_in(invocation.f, invocation.value) != nullptr;
}

void KeyDetection::note_answer(const Event& invocation, const Value& output) {
  if (!possible_) return;
  if (is_bare_answer(output)) {
    acknowledged_ = true;
  } else {
    const Value* key = key_in(invocation.f, output);
    possible_ = repeated_ = key != nullptr && *key == invocation.value.list()[0];
  }
}

bool has_room_for_key(const std::string& f, const Value& value) {
  return value.list().size() == 2 || (value.list().size() == 3 && f == "cas");
}

std::string expected_a_pair(const Value& found) { return "expected a value [key value], found " + to_json(found); }

void split_key(Event& event, KeyTexts& keys) {
  event.key = keys.text_of(event.value.list()[0]);
  event.value = without_key(event.value.list());
}

void remove_repeated_key(const Event& invocation, Value& output) {
  if (repeats_key(invocation, output)) output = without_key(output.list());
}

}  // namespace checkers
