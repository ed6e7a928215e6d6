#include "checkers/formats/syntax/json.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <span>
#include <utility>
#include <vector>

#include "checkers/base/json_writer.h"
#include "checkers/base/utf8.h"
#include "checkers/formats/syntax/characters.h"

namespace checkers {
namespace {

// A stream for RapidJSON's parsing in situ that leaves the text as it is. Only a string with escapes is copied.
struct JsonInput {
  using Ch = char;

  char Peek() const { return next < end ? *next : '\0'; }
  char Take() { return next < end ? *next++ : '\0'; }
  size_t Tell() const { return static_cast<size_t>(next - begin); }

  char* PutBegin() { return const_cast<char*>(put = first = next); }
  void Put(char c) {
    if (++put != next) [[unlikely]]
      copy(*decoded, {first, put - 1}, c);
  }
  [[gnu::noinline]] static void copy(std::string& out, std::string_view before, char c) {
    if (out.empty()) out = before;
    out += c;
  }
  size_t PutEnd(char*) const { return static_cast<size_t>(put - first); }

  const char *begin, *next, *end;
  std::string* decoded;
  const char* first = nullptr;  // the start of the current string
  const char* put = nullptr;    // falls behind `next` at the first escape, which is longer than what it stands for
};

}  // namespace
}  // namespace checkers

template <>
struct rapidjson::StreamTraits<checkers::JsonInput> {
  enum { copyOptimization = 1 };  // keeps the stream in registers while a string or a number is read
};

namespace checkers {
namespace {

// Reads an integer of up to 18 digits at `next`, and moves `next` behind it. Returns false for anything else.
inline bool short_integer(const char*& next, const char* end, int64_t& out) {
  const bool negative = next < end && *next == '-';
  const char *const digits = next + negative, *p = digits;
  uint64_t value = 0;
  while (p < end && is_digit(*p)) value = value * 10 + static_cast<uint64_t>(*p++ - '0');
  if (p < end && (*p == '.' || *p == 'e' || *p == 'E')) return false;
  if (p == digits || p - digits > 18 || (*digits == '0' && p != digits + 1)) return false;
  out = negative ? -static_cast<int64_t>(value) : static_cast<int64_t>(value);
  next = p;
  return true;
}

// Builds a Value from RapidJSON's events.
class JsonBuilder : public rapidjson::BaseReaderHandler<rapidjson::UTF8<>, JsonBuilder> {
 public:
  JsonBuilder(JsonInput& in, Value& out, Repeats* repeats, bool is_data)
      : in_(in), out_(out), repeats_(repeats), is_data_(is_data) {}

  bool Null() { return add(Value()); }
  bool Bool(bool b) { return add(b); }
  bool String(const char* chars, size_t length, bool /*copy*/) {
    const auto text = text_of(chars, length);
    return text && add(repeats_ != nullptr ? repeats_->text(*text) : Value(*text));
  }
  bool Key(const char* chars, size_t length, bool /*copy*/) {
    const auto text = text_of(chars, length);
    if (text) names_.emplace_back(*text);
    return text.has_value();
  }
  bool RawNumber(const char* chars, size_t length, bool /*copy*/) {
    int64_t integer = 0;
    return short_integer(chars, chars + length, integer) ? add(integer) : add_number({chars, length});
  }

  bool StartArray() {
    if (!open()) return false;
    if (repeated_ == nullptr) take_scalars();
    return true;
  }
  bool EndArray(size_t /*without_leading_scalars*/) {
    if (repeated_ != nullptr) return add(*std::exchange(repeated_, nullptr));
    const size_t count = values_.size() - open_[depth_ - 1].values_before;
    List list;
    // A later, longer read of the same list can share the elements only if there is room behind them.
    list.reserve(count <= 3 ? count : std::bit_ceil(count + 1) - 1);
    for (Value& element : std::span(values_).last(count)) list.push_back(std::move(element));
    if (repeats_ != nullptr) repeats_->share(list);
    return close(std::move(list), count);
  }

  bool StartObject() { return open(); }
  bool EndObject(size_t count) {
    if (repeated_ != nullptr) return add(*std::exchange(repeated_, nullptr));
    Map map;
    map.reserve(count);
    for (size_t back = count; back > 0; --back)
      map.emplace_back(std::move(names_[names_.size() - back]), std::move(values_[values_.size() - back]));
    names_.resize(names_.size() - count);
    if (const std::string_view twice = name_twice(map); twice.data() != nullptr)
      return refuse(open_[depth_ - 1].start, fmt::format("field \"{}\" appears twice", twice));
    return close(std::move(map), count);
  }

  const char* refused = nullptr;  // where the text has something that is JSON, but that a Value cannot hold
  std::string reason;

 private:
  // The limit on nesting. No real record is this deep; the limit keeps a hostile file from exhausting the stack.
  static constexpr int kMaxDepth = 64;

  struct Open {
    const char* start;
    Repeats::Written* place;  // in the cache
    size_t values_before;
  };

  bool refuse(const char* at, std::string why) {
    refused = at;
    reason = std::move(why);
    return false;
  }
  template <typename T>
  bool add(T&& value) {
    if (depth_ == 0) {
      out_ = Value(std::forward<T>(value));
    } else {
      values_.emplace_back(std::forward<T>(value));
    }
    return true;
  }
  bool add_number(std::string_view number) {
    if (is_data_ && number == "NaN") return Null();
    if (number.find_first_of("NI") != std::string_view::npos)
      return refuse(number.data(), fmt::format("expected a value, found {}", number));
    const bool is_integer = number.find_first_of(".eE") == std::string_view::npos;
    if (int64_t integer = 0; is_integer && std::from_chars(number.begin(), number.end(), integer).ec == std::errc())
      return add(integer);
    const double real = nearest_double(number);
    if (std::isinf(real)) return refuse(number.data(), "the number is out of range");
    if (is_integer) return add(Notation{Notation::Kind::kNumber, std::string(number) + "N", Value(real), {}});
    const bool is_whole = is_data_ && std::abs(real) < 0x1p53 && std::floor(real) == real;
    return is_whole ? add(static_cast<int64_t>(real)) : add(real);
  }
  std::optional<std::string_view> text_of(const char* chars, size_t length) {
    if (in_.decoded->empty()) return std::string_view(chars, length);
    text_ = std::exchange(*in_.decoded, {});
    if (find_no_utf8(text_) == std::string::npos) return std::string_view(text_.data(), length);
    refuse(chars, "half a surrogate pair");  // RapidJSON 1.1 lets a lone \uDC00 pass
    return std::nullopt;
  }

  // Most reads in a history return the same result as an earlier read. The parser skips such a list or map, up to its
  // closing bracket.
  bool open() {
    const char* const start = in_.next - 1;
    Repeats::Written* const place = repeats_ != nullptr ? repeats_->place_of({start, in_.end}) : nullptr;
    if (place != nullptr && place->begins({start, in_.end}, depth_)) {
      repeated_ = &place->value;
      in_.next = start + place->text.size() - 1;
      return true;
    }
    if (depth_ == kMaxDepth) return refuse(start, fmt::format("values are nested deeper than {}", kMaxDepth));
    values_.reserve(kMaxDepth);
    open_[depth_++] = {start, place, values_.size()};
    return true;
  }
  // Reads the scalars with which a list begins by a cursor, so that the plain ones bypass the library here too. The
  // library continues at the next element or at the closing bracket, and reports every error.
  void take_scalars() {
    const char* const start = in_.next;
    JsonReader rest({start, in_.end}, repeats_);
    for (char next = rest.peek(); next != '[' && next != '{' && next != ']'; in_.next = start + rest.offset()) {
      Value element;
      if (!(is_data_ ? rest.read_data(element) : rest.read(element))) return;
      const bool has_comma = rest.skip(',');
      next = rest.peek();
      if (has_comma == (next == ']')) return;
      values_.push_back(std::move(element));
    }
  }
  bool close(Value&& value, size_t count) {
    values_.resize(values_.size() - count);
    const Open& closed = open_[--depth_];
    if (closed.place != nullptr) repeats_->keep(*closed.place, {closed.start, in_.next}, value, depth_);
    return add(std::move(value));
  }

  JsonInput& in_;
  Value& out_;
  Repeats* const repeats_;
  const bool is_data_;
  const Value* repeated_ = nullptr;
  std::string text_;
  // The lists and maps that are open, with their values and names so far.
  std::vector<Value> values_;
  std::vector<std::string> names_;
  Open open_[kMaxDepth];
  int depth_ = 0;
};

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

bool JsonReader::parse(Value& out, bool is_data) {
  // Numbers arrive as their digits, so that none is rounded.
  constexpr unsigned kFlags = rapidjson::kParseInsituFlag | rapidjson::kParseStopWhenDoneFlag |
                              rapidjson::kParseValidateEncodingFlag | rapidjson::kParseNumbersAsStringsFlag |
                              rapidjson::kParseNanAndInfFlag;
  std::string decoded;
  JsonInput in{begin_, next_, end_, &decoded};
  JsonBuilder builder(in, out, repeats_, is_data);
  const rapidjson::ParseResult result = rapidjson::Reader().Parse<kFlags>(in, builder);
  next_ = builder.refused != nullptr ? builder.refused : in.next;
  if (!result.IsError()) return true;
  return builder.refused != nullptr ? fail(std::move(builder.reason)) : explain(result.Code(), result.Offset());
}

bool JsonReader::explain(int code, size_t offset) {
  switch (code) {
    case rapidjson::kParseErrorObjectMissColon:
      return expected(':');
    case rapidjson::kParseErrorObjectMissCommaOrCurlyBracket:
      return expected("',' or '}'");
    case rapidjson::kParseErrorArrayMissCommaOrSquareBracket:
      return expected("',' or ']'");
    case rapidjson::kParseErrorObjectMissName:
    case rapidjson::kParseErrorStringMissQuotationMark:
      return expected('"');
    case rapidjson::kParseErrorStringUnicodeEscapeInvalidHex:
      return expected("four hex digits after \\u");
    case rapidjson::kParseErrorStringUnicodeSurrogateInvalid:
      return fail("half a surrogate pair");
    case rapidjson::kParseErrorStringInvalidEncoding:
      back_to(offset);
      if (static_cast<unsigned char>(*next_) >= ' ') return fail(found() + " is not UTF-8");
      [[fallthrough]];  // the versions of the library differ in their code for a control character
    case rapidjson::kParseErrorStringEscapeInvalid:
      return expected("a printable character or a valid escape");
    case rapidjson::kParseErrorNumberTooBig:
      back_to(offset);
      return fail("the number is out of range");
    case rapidjson::kParseErrorNumberMissFraction:
    case rapidjson::kParseErrorNumberMissExponent:
      return expected("a digit");
    default:
      return expected("a value");
  }
}

bool JsonReader::read(Value& out, bool is_data) {
  if (std::string_view text; plain_string(text)) {
    out = repeats_ != nullptr ? repeats_->text(text) : Value(text);
  } else if (int64_t integer = 0; short_integer(next_, end_, integer)) {
    out = integer;
  } else if (std::string_view(next_, end_).starts_with("null")) {
    out = Value();
    next_ += 4;
  } else {
    return parse(out, is_data);
  }
  return true;
}

bool JsonReader::any_string(std::string_view& out) {
  Value text;
  if (peek() != '"') return expected('"');
  if (!parse(text, false)) return false;
  out = decoded_ = text.string();
  return true;
}

bool JsonReader::integer(int64_t& out) {
  const bool is_number = peek() == '-' || is_digit(peek());
  if (short_integer(next_, end_, out)) return true;
  const char* const start = next_;
  if (Value number; is_number && parse(number, false) && number.is_int()) {
    out = number.integer();
    return true;
  }
  next_ = start;
  return fail("expected an integer");
}

std::optional<Value> parse_json(std::string_view text) {
  JsonReader reader(text);
  Value value;
  if (reader.read(value) && reader.end()) return value;
  return std::nullopt;
}

}  // namespace checkers
