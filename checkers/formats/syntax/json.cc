#include "checkers/formats/syntax/json.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>

#include "checkers/base/utf8.h"
#include "checkers/formats/syntax/characters.h"

namespace checkers {
namespace {

constexpr size_t kFewElements = 3;  // the room reserved for a new list: enough for one step of a transaction
constexpr size_t kFewEntries = 4;   // most maps have at most this many entries
// The limit on nesting. No real record is this deep; the limit keeps a hostile file from exhausting the stack.
constexpr int kMaxDepth = 64;

}  // namespace

std::string_view name_twice(const Map& map) {
  if (map.size() <= 8) {
    for (size_t i = 1; i < map.size(); ++i) {
      for (size_t j = 0; j < i; ++j) {
        if (map[i].first == map[j].first) return map[i].first;
      }
    }
    return {};
  }
  std::vector<std::string_view> names;
  for (const auto& entry : map) names.push_back(entry.first);
  std::sort(names.begin(), names.end());
  const auto twice = std::adjacent_find(names.begin(), names.end());
  return twice != names.end() ? *twice : std::string_view();
}

double nearest_double(std::string_view number) {
  double real = 0;
  const auto parsed = std::from_chars(number.data(), number.data() + number.size(), real);
  if (parsed.ec == std::errc()) return real;
  // Fall back on strtod, which, unlike from_chars, distinguishes underflow from overflow.
  return std::strtod(std::string(number).c_str(), nullptr);
}

bool JsonReader::fail(std::string reason) {
  reason_ = std::move(reason);
  return false;
}

std::string JsonReader::found() const {
  if (next_ == end_) return "the end of the line";
  const auto c = static_cast<unsigned char>(*next_);
  return c < 0x20 || c >= 0x7F ? fmt::format("byte 0x{:02x}", c) : fmt::format("'{}'", *next_);
}

bool JsonReader::expected(std::string_view what) { return fail(fmt::format("expected {}, found {}", what, found())); }

bool JsonReader::expected(char c) { return expected(fmt::format("'{}'", c)); }

bool JsonReader::end() {
  peek();
  return next_ == end_ || expected("the end of the line");
}

bool JsonReader::read(Value& out) { return read(out, 0); }

bool JsonReader::read(Value& out, int depth) {
  switch (peek()) {
    case '"': {
      std::string_view text;
      if (!string(text)) return false;
      out = repeats_ != nullptr ? repeats_->text(text) : Value(text);
      return true;
    }
    case '{':
    case '[':
      return list_or_map(out, depth);
    case 'n':
      return word("null", Value(), out);
    case 'N':
      return in_data_ ? word("NaN", Value(), out) : number(out);
    case 't':
      return word("true", Value(true), out);
    case 'f':
      return word("false", Value(false), out);
    default:
      return number(out);
  }
}

bool JsonReader::word(std::string_view word, Value value, Value& out) {
  for (const char c : word) {
    if (next_ == end_ || *next_ != c) return expected(word);
    ++next_;
  }
  out = std::move(value);
  return true;
}

// Reads a list or a map, reusing the cached value if the same text was parsed before. This pays off because most reads
// in a history return the same result as an earlier read.
bool JsonReader::list_or_map(Value& out, int depth) {
  const char* const start = next_;
  const std::string_view rest(start, static_cast<size_t>(end_ - start));
  Repeats::Written* const place = repeats_ != nullptr ? repeats_->place_of(rest) : nullptr;
  if (place != nullptr && place->begins(rest, depth)) {
    out = place->value;
    next_ += place->text.size();
    return true;
  }
  if (!(*start == '{' ? map(out, depth) : list(out, depth))) return false;
  if (place != nullptr) repeats_->keep(*place, rest.substr(0, static_cast<size_t>(next_ - start)), out, depth);
  return true;
}

bool JsonReader::list(Value& out, int depth) {
  if (depth == kMaxDepth) return fail(fmt::format("values are nested deeper than {}", kMaxDepth));
  ++next_;
  List elements;
  if (!skip(']')) {
    elements.reserve(kFewElements);
    do {
      Value element;
      if (!read(element, depth + 1)) return false;
      elements.push_back(std::move(element));
    } while (skip(','));
    if (!skip(']')) return expected("',' or ']'");
    if (repeats_ != nullptr) repeats_->share(elements);
  }
  out = Value(std::move(elements));
  return true;
}

bool JsonReader::map(Value& out, int depth) {
  if (depth == kMaxDepth) return fail(fmt::format("values are nested deeper than {}", kMaxDepth));
  const char* const start = next_++;
  Map entries;
  if (!skip('}')) {
    do {
      std::string_view name;
      if (!string(name)) return false;
      if (entries.empty()) entries.reserve(kFewEntries);
      entries.emplace_back(std::string(name), Value());
      if (!expect(':') || !read(entries.back().second, depth + 1)) return false;
    } while (skip(','));
    if (!skip('}')) return expected("',' or '}'");
  }
  if (const std::string_view twice = name_twice(entries); twice.data() != nullptr) {
    next_ = start;
    return fail(fmt::format("field \"{}\" appears twice", twice));
  }
  if (entries.size() > kFewEntries) entries.shrink_to_fit();
  out = Value(std::move(entries));
  return true;
}

// The fast path for integers of up to 18 digits. Returns false and consumes nothing if something else is next.
inline bool JsonReader::short_integer(int64_t& out) {
  const char* p = next_;
  const bool negative = p < end_ && *p == '-';
  if (negative) ++p;
  const char* const digits = p;
  uint64_t value = 0;
  while (p < end_ && is_digit(*p)) value = value * 10 + static_cast<uint64_t>(*p++ - '0');
  if (p < end_ && (*p == '.' || *p == 'e' || *p == 'E')) return false;
  if (p == digits || p - digits > 18 || (*digits == '0' && p != digits + 1)) return false;
  out = negative ? -static_cast<int64_t>(value) : static_cast<int64_t>(value);
  next_ = p;
  return true;
}

bool JsonReader::integer(int64_t& out) {
  peek();
  if (short_integer(out)) return true;
  const char* const start = next_;
  Value number;
  if (!this->number(number)) return false;
  if (number.is_int()) {
    out = number.integer();
    return true;
  }
  next_ = start;
  return fail("expected an integer");
}

bool JsonReader::number(Value& out) {
  int64_t integer = 0;
  if (short_integer(integer)) {
    out = integer;
    return true;
  }
  const char* p = next_;
  const auto digits = [&] {
    const char* const start = p;
    while (p < end_ && is_digit(*p)) ++p;
    return p != start;
  };
  if (p < end_ && *p == '-') ++p;
  const char* const first = p;
  if (!digits()) {
    if (p == next_) return expected("a value");
    next_ = p;
    return expected("a digit");
  }
  if (*first == '0' && p > first + 1) {
    next_ = first + 1;
    return fail("a number may not begin with 0");
  }
  bool whole = true;
  if (p < end_ && *p == '.') {
    ++p;
    whole = false;
    if (!digits()) return next_ = p, expected("a digit");
  }
  if (p < end_ && (*p == 'e' || *p == 'E')) {
    ++p;
    whole = false;
    if (p < end_ && (*p == '+' || *p == '-')) ++p;
    if (!digits()) return next_ = p, expected("a digit");
  }
  const std::string_view text(next_, static_cast<size_t>(p - next_));
  if (whole && std::from_chars(next_, p, integer).ec == std::errc()) {
    out = Value(integer);
    next_ = p;
    return true;
  }
  const double real = nearest_double(text);
  if (std::isinf(real)) return fail(fmt::format("number {} is out of range", text));
  out = whole ? Value(Notation{Notation::Kind::kNumber, std::string(text) + "N", Value(real), {}}) : Value(real);
  if (in_data_ && std::abs(real) < 0x1p53 && std::floor(real) == real) out = static_cast<int64_t>(real);
  next_ = p;
  return true;
}

bool JsonReader::any_string(std::string_view& out) {
  if (peek() != '"' || next_ == end_) return expected("'\"'");
  const char* start = ++next_;
  next_ = end_of_plain(next_);
  decoded_.clear();
  for (;;) {
    decoded_.append(start, next_);
    if (next_ == end_) return expected("'\"'");
    const char c = *next_;
    if (c == '"') break;
    if (c == '\\') {
      ++next_;
      if (!escape(decoded_)) return false;
    } else if (static_cast<unsigned char>(c) < 0x20) {
      return fail(fmt::format("a string may not hold {}: write it as \\u{:04x}", found(), static_cast<int>(c)));
    } else {
      const size_t length = utf8_sequence(std::string_view(next_, static_cast<size_t>(end_ - next_)));
      if (length == 0) return no_character();
      decoded_.append(next_, length);
      next_ += length;
    }
    start = next_;
    next_ = end_of_plain(next_);
  }
  ++next_;
  out = decoded_;
  return true;
}

bool JsonReader::no_character() {
  const auto first = static_cast<unsigned char>(*next_);
  const ptrdiff_t length = first >= 0xF0 ? 4 : first >= 0xE0 ? 3 : 2;
  if (first >= 0xC2 && first < 0xF5 && end_ - next_ < length) {  // the text ends inside the character
    next_ = end_;
    return fail("expected the remaining bytes of a UTF-8 character, found the end of the line");
  }
  return fail(fmt::format("{} is not UTF-8", found()));
}

bool JsonReader::hex4(uint32_t& out) {
  if (end_ - next_ < 4) {
    next_ = end_;
    return fail("expected four hex digits after \\u");
  }
  const auto parsed = std::from_chars(next_, next_ + 4, out, 16);
  if (parsed.ec != std::errc() || parsed.ptr != next_ + 4) return fail("expected four hex digits after \\u");
  next_ += 4;
  return true;
}

bool JsonReader::escape(std::string& out) {
  static constexpr std::string_view kNames = "\"\\/bfnrt";
  static constexpr std::string_view kMeanings = "\"\\/\b\f\n\r\t";
  if (next_ == end_) return expected("'\"'");
  if (const size_t which = kNames.find(*next_); which != std::string_view::npos) {
    out += kMeanings[which];
    ++next_;
    return true;
  }
  if (*next_ != 'u') return fail(fmt::format("unknown escape: backslash and {}", found()));
  ++next_;
  uint32_t code = 0;
  if (!hex4(code)) return false;
  if (code >= 0xD800 && code < 0xDC00) {
    uint32_t low = 0;
    if (next_ + 1 == end_ && *next_ == '\\') next_ = end_;
    if (end_ - next_ < 2 || next_[0] != '\\' || next_[1] != 'u') return fail("half a surrogate pair");
    next_ += 2;
    if (!hex4(low)) return false;
    if (low < 0xDC00 || low > 0xDFFF) return fail("half a surrogate pair");
    code = 0x10000 + ((code - 0xD800) << 10) + (low - 0xDC00);
  } else if (code >= 0xDC00 && code < 0xE000) {
    return fail("half a surrogate pair");
  }
  append_utf8(out, code);
  return true;
}

std::optional<Value> parse_json(std::string_view text) {
  JsonReader reader(text);
  Value value;
  if (reader.read(value) && reader.end()) return value;
  return std::nullopt;
}

}  // namespace checkers
