#include "checkers/value.h"

#include <algorithm>
#include <cassert>
#include <memory>
#include <stdexcept>

namespace checkers {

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

}  // namespace checkers
