#include "checkers/value.h"

#include <algorithm>
#include <cassert>
#include <charconv>
#include <cmath>
#include <memory>
#include <stdexcept>

#include "checkers/base/utf8.h"

namespace checkers {
namespace {

constexpr char kHex[] = "0123456789abcdef";

void append_escaped_byte(std::string& out, unsigned char c) {
  out += "\\u00";
  out += kHex[c >> 4];
  out += kHex[c & 15];
}

bool is_plain(unsigned char c) { return c >= 0x20 && c < 0x7F && c != '"' && c != '\\'; }

void append_double(std::string& out, double d) {
  if (!std::isfinite(d)) {  // JSON cannot express infinity or NaN
    out += "null";
    return;
  }
  char buffer[32];
  const auto end = std::to_chars(buffer, buffer + sizeof buffer, d).ptr;
  const std::string_view digits(buffer, static_cast<size_t>(end - buffer));
  out += digits;
  // Add ".0", so that the number is still a double when it is read back.
  if (digits.find_first_of(".e") == std::string_view::npos) out += ".0";
}

// Writes a non-integer number. EDN numbers such as 1.5M keep their original digits.
void append_real(std::string& out, const Value& value) {
  if (value.notation() == nullptr) return append_double(out, value.number());
  std::string_view digits = value.notation()->text;
  if (digits.find('/') != std::string_view::npos || !std::isfinite(value.number()))
    return append_json_string(out, digits);
  if (digits.back() == 'N' || digits.back() == 'M') digits.remove_suffix(1);
  out += digits;
}

}  // namespace

List::Elements* List::room_for(size_t capacity) {
  if (capacity > max_size()) throw std::length_error("a list of values is too long");
  void* const room = ::operator new(sizeof(Elements) + capacity * sizeof(Value));
  return new (room) Elements{.capacity = static_cast<uint32_t>(capacity)};
}

void List::release() {
  if (!elements_->has_one_owner() && elements_->owners.fetch_sub(1, std::memory_order_acq_rel) > 1) return;
  std::destroy_n(elements_->values(), elements_->used.load(std::memory_order_relaxed));
  elements_->~Elements();
  ::operator delete(elements_);
}

void List::separate(size_t capacity) {
  const bool alone = elements_ != nullptr && elements_->has_one_owner();
  if (alone) {
    std::destroy(elements_->values() + size_, elements_->values() + elements_->used);
    elements_->used = size_;
    if (capacity <= elements_->capacity) return;
  }
  List other;
  other.elements_ = room_for(std::max<size_t>(capacity, size_));
  if (elements_ != nullptr) {
    Value* const from = elements_->values();
    Value* const to = other.elements_->values();
    alone ? std::uninitialized_move(from, from + size_, to) : std::uninitialized_copy(from, from + size_, to);
    other.elements_->open = alone && elements_->open;
  }
  other.elements_->used = other.size_ = size_;
  swap(other);
}

Value* List::own() {
  if (elements_ == nullptr) return nullptr;
  separate(size_);
  elements_->open = true;
  return elements_->values();
}

const Value& List::at(size_t place) const {
  if (place >= size_) throw std::out_of_range("list index is out of range");
  return elements_->values()[place];
}
Value& List::at(size_t place) {
  static_cast<void>(std::as_const(*this).at(place));
  return own()[place];
}

void List::pop_back() {
  assert(size_ > 0);
  --size_;
}

void List::reserve(size_t capacity) {
  if (capacity > this->capacity()) separate(capacity);
}

void List::resize(size_t size) {
  reserve(size);
  while (size_ < size) push_back(Value());
  size_ = static_cast<uint32_t>(size);
}

Value* List::insert(const Value* place, const Value& value) { return insert(place, &value, &value + 1); }

Value* List::erase(const Value* first, const Value* last) {
  const auto at = static_cast<size_t>(first - std::as_const(*this).begin());
  const auto count = static_cast<size_t>(last - first);
  std::move(begin() + at + count, end(), begin() + at);
  size_ -= static_cast<uint32_t>(count);
  return begin() + at;
}
Value* List::erase(const Value* place) { return erase(place, place + 1); }

List List::first(size_t count) const {
  List beginning(*this);
  beginning.size_ = static_cast<uint32_t>(std::min<size_t>(count, size_));
  return beginning;
}

bool operator==(const List& a, const List& b) { return std::equal(a.begin(), a.end(), b.begin(), b.end()); }

Value::Value(Map m) : Value(ValueKind::kMap, {.map = new Shared<Map>{{}, std::move(m)}}) {}
Value::Value(Notation n) : Value(ValueKind::kNotation, {.notation = new Shared<Notation>{{}, std::move(n)}}) {}

void Value::share(const Value& other) {
  const auto one_more = [](Counted* shared) { shared->owners.fetch_add(1, std::memory_order_relaxed); };
  switch (plain_.kind) {
    case ValueKind::kText:
      return one_more(plain_.held.text);
    case ValueKind::kMap:
      if (plain_.held.map->open) {
        plain_.held.map = new Shared<Map>{{}, other.map()};
      } else {
        one_more(plain_.held.map);
      }
      return;
    case ValueKind::kNotation:
      return one_more(plain_.held.notation);
    default:
      new (&list_) List(other.list_);
  }
}

void Value::release() {
  const auto one_less = [](auto* shared) {
    if (shared->owners.load(std::memory_order_acquire) == 1 ||
        shared->owners.fetch_sub(1, std::memory_order_acq_rel) == 1)
      delete shared;
  };
  switch (plain_.kind) {
    case ValueKind::kText:
      return one_less(plain_.held.text);
    case ValueKind::kMap:
      return one_less(plain_.held.map);
    case ValueKind::kNotation:
      return one_less(plain_.held.notation);
    default:
      list_.~List();
  }
}

template <typename T>
const T& Value::nothing() {
  static const T none{};
  return none;
}
template const std::string& Value::nothing<std::string>();
template const List& Value::nothing<List>();
template const Map& Value::nothing<Map>();

double Value::number() const {
  const Value& value = shown();
  if (value.plain_.kind == ValueKind::kInt) return static_cast<double>(value.plain_.held.integer);
  return value.plain_.kind == ValueKind::kDouble ? value.plain_.held.real : 0;
}

namespace {

// Names of fields are so short that a loop is quicker than a call of memcmp.
bool same_name(const std::string& name, std::string_view other) {
  if (name.size() != other.size()) return false;
  for (size_t i = 0; i < other.size(); ++i) {
    if (name[i] != other[i]) return false;
  }
  return true;
}

bool same_entries(const Map& a, const Map& b) {
  if (a.size() != b.size()) return false;
  const auto same = [](const auto& x, const auto& y) { return x.first == y.first && x.second == y.second; };
  if (std::equal(a.begin(), a.end(), b.begin(), same)) return true;
  const auto sorted = [](const Map& map) {
    std::vector<const Map::value_type*> entries;
    for (const auto& entry : map) entries.push_back(&entry);
    std::sort(entries.begin(), entries.end(), [](const auto* x, const auto* y) { return x->first < y->first; });
    return entries;
  };
  const auto in_a = sorted(a), in_b = sorted(b);
  return std::equal(in_a.begin(), in_a.end(), in_b.begin(), [&](const auto* x, const auto* y) { return same(*x, *y); });
}

// Compares the original keys of two EDN maps, so that the keys 1 and "1" differ although both have the text "1".
bool same_keys(const Notation& a, const Notation& b) {
  return std::all_of(a.keys.begin(), a.keys.end(),
                     [&b](const Value& key) { return std::find(b.keys.begin(), b.keys.end(), key) != b.keys.end(); });
}

// Returns the value's Notation (the details of its EDN form) if it affects equality, else null. For example, (1 2) and
// 3N give null, because (1 2) equals [1 2] and 3N equals 3.
const Notation* telling(const Value& value) {
  const Notation* notation = value.notation();
  if (notation == nullptr || notation->kind == Notation::Kind::kSequence) return nullptr;
  if (notation->kind == Notation::Kind::kNumber && value.is_int()) return nullptr;
  return notation;
}

}  // namespace

bool operator==(const Value& a, const Value& b) {
  const Notation* left = telling(a);
  const Notation* right = telling(b);
  if ((left == nullptr) != (right == nullptr)) return false;
  if (left != nullptr) {
    if (left == right) return true;
    return left->kind == right->kind && left->text == right->text && left->plain == right->plain &&
           same_keys(*left, *right);
  }
  if (a.is_null()) return b.is_null();
  if (a.is_int()) return b.is_int() && a.integer() == b.integer();
  if (a.is_string()) return b.is_string() && a.string() == b.string();
  if (a.is_list()) return b.is_list() && a.list() == b.list();
  if (a.is_map()) return b.is_map() && same_entries(a.map(), b.map());
  if (a.is_bool()) return b.is_bool() && a.boolean() == b.boolean();
  return b.is_double() && a.number() == b.number();
}

const Value& Value::operator[](std::string_view field) const {
  for (const auto& entry : map()) {
    if (same_name(entry.first, field)) return entry.second;
  }
  static const Value null;
  return null;
}

Value& Value::set(std::string_view field, Value value) {
  if (plain_.kind != ValueKind::kMap || plain_.held.map->owners.load(std::memory_order_acquire) > 1) *this = Map(map());
  plain_.held.map->open = true;
  Map& entries = plain_.held.map->what;
  for (auto& entry : entries) {
    if (same_name(entry.first, field)) return entry.second = std::move(value);
  }
  return entries.emplace_back(std::string(field), std::move(value)).second;
}

void append_json_string(std::string& out, std::string_view text) {
  out += '"';
  size_t i = 0;
  while (i < text.size()) {
    size_t end = i;
    while (end < text.size() && is_plain(static_cast<unsigned char>(text[end]))) ++end;
    out.append(text, i, end - i);
    i = end;
    if (i == text.size()) break;
    const auto c = static_cast<unsigned char>(text[i]);
    if (c >= 0x80) {
      const size_t length = utf8_sequence(text.substr(i));
      if (length > 0) {
        out.append(text, i, length);
      } else {
        append_escaped_byte(out, c);  // a byte 0xNN that is not valid UTF-8 becomes U+00NN
      }
      i += length > 0 ? length : 1;
      continue;
    }
    switch (c) {
      case '"':
        out += "\\\"";
        break;
      case '\\':
        out += "\\\\";
        break;
      case '\n':
        out += "\\n";
        break;
      case '\r':
        out += "\\r";
        break;
      case '\t':
        out += "\\t";
        break;
      default:
        append_escaped_byte(out, c);
    }
    ++i;
  }
  out += '"';
}

void append_json_integer(std::string& out, int64_t integer) {
  char buffer[24];
  out.append(buffer, std::to_chars(buffer, buffer + sizeof buffer, integer).ptr);
}

void append_json(std::string& out, const Value& value) {
  if (value.is_null()) {
    out += "null";
  } else if (value.is_string()) {
    append_json_string(out, value.string());
  } else if (value.is_int()) {
    append_json_integer(out, value.integer());
  } else if (value.is_bool()) {
    out += value.boolean() ? "true" : "false";
  } else if (value.is_double()) {
    append_real(out, value);
  } else if (value.is_list()) {
    out += '[';
    bool first = true;
    for (const Value& element : value.list()) {
      if (!first) out += ',';
      first = false;
      append_json(out, element);
    }
    out += ']';
  } else {
    out += '{';
    bool first = true;
    for (const auto& entry : value.map()) {
      if (!first) out += ',';
      first = false;
      append_json_string(out, entry.first);
      out += ':';
      append_json(out, entry.second);
    }
    out += '}';
  }
}

std::string to_json(const Value& value) {
  std::string out;
  append_json(out, value);
  return out;
}

}  // namespace checkers
