#include "checkers/formats/syntax/repeats.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <functional>
#include <utility>

namespace checkers {
namespace {

constexpr size_t kLongText = 64;    // strings with more bytes than this are not cached, because they seldom repeat
constexpr size_t kLongList = 4096;  // lists and maps with more bytes than this are not cached, to limit memory
constexpr size_t kBeginning = 16;   // the number of leading bytes that select the cache slot of a list or map
constexpr size_t kShortList = 3;    // lists this short are not shared, because that would save no memory

size_t hash_of(std::string_view text) { return std::hash<std::string_view>()(text); }

bool same_element(const Value& a, const Value& b) {
  return a.notation() == nullptr && b.notation() == nullptr && a.is_int() && b.is_int() ? a.integer() == b.integer()
                                                                                        : a == b;
}

}  // namespace

Repeats::Written* Repeats::place_of(std::string_view rest) {
  if (rest.size() < kBeginning) return nullptr;
  std::array<uint64_t, kBeginning / sizeof(uint64_t)> words{};
  std::memcpy(words.data(), rest.data(), kBeginning);
  const uint64_t mixed = (words[0] * 0x9E3779B97F4A7C15u ^ words[1]) * 0xD6E8FEB86659FD93u;
  return &written_[(mixed >> 32) % kPlaces];
}

void Repeats::keep(Written& place, std::string_view text, const Value& value, int depth) {
  if (text.size() < kBeginning || text.size() > kLongList) return;
  place.text = text;
  place.value = value;
  place.depth = depth;
}

Value Repeats::text(std::string_view text) {
  if (text.size() > kLongText) return Value(text);
  Value& known = texts_[hash_of(text) % kPlaces];
  if (known.notation() != nullptr || !known.is_string() || known.string() != text) known = Value(text);
  return known;
}

Value Repeats::name(Notation::Kind kind, std::string_view text) {
  Value& known = texts_[(hash_of(text) + 1) % kPlaces];
  if (known.notation() == nullptr || known.notation()->kind != kind || known.string() != text)
    known = Value(Notation{kind, {}, this->text(text), {}});
  return known;
}

void Repeats::share(List& list) {
  const List& read = list;
  if (read.size() <= kShortList) return;
  const Value& first = read.front();
  if (!first.is_int() && !first.is_string()) return;
  const size_t hash = first.is_int() ? static_cast<size_t>(first.integer()) : hash_of(first.string());
  List& known = lists_[hash % kPlaces];
  const size_t common = std::min(read.size(), known.size());
  if (common == 0 || !std::equal(read.begin(), read.begin() + common, std::as_const(known).begin(), same_element)) {
    known = list;
    return;
  }
  for (size_t i = common; i < read.size(); ++i) known.push_back(read[i]);
  list = known.first(read.size());
}

}  // namespace checkers
