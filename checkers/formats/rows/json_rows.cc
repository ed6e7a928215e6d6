// Finds the rows in a file of JSON.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/base/names.h"
#include "checkers/formats/rows/rows.h"
#include "checkers/formats/syntax/json.h"

namespace checkers {
namespace {

// As many fields of the next object as the text holds. One that breaks off is null.
Value fields_of_next(JsonReader& json) {
  Map fields;
  for (bool more = json.skip('{'); more && fields.size() < 1000; more = json.skip(',')) {
    Value name, value;
    if (!json.read(name) || !json.skip(':')) break;
    const bool whole = json.read_data(value);
    fields.emplace_back(name.string(), whole ? std::move(value) : Value());
    if (!whole) break;
  }
  json.skip('}');
  return fields;
}

RowFields fields_in(const Value& row) {
  RowTable table;
  for (const auto& [name, value] : row.map()) table.add(name, value);
  table.end_row(1);
  return *guess_fields(table, {});
}

bool is_row(const Value& object) {
  const RowFields fields = fields_in(object);
  return fields.has(FieldRole::kStart) || fields.has(FieldRole::kEvent) ||
         (fields.has(FieldRole::kEnd) && !event_type(object["type"].string())) ||
         (fields.has(FieldRole::kTime) && fields.has(FieldRole::kDuration));
}

// Walks an object that is around the rows, as far as the text goes.
class Wrapper {
 public:
  struct Array {
    std::string path;
    size_t offset = 0;
    bool has_rows = false;
  };

  explicit Wrapper(std::string_view text) : json(text) { whole = json.peek() == '{' && walk("", 0); }

  JsonReader json;
  std::vector<Array> arrays;  // those of objects
  std::vector<std::string> others;
  bool whole = false;

 private:
  bool walk(const std::string& prefix, int depth) {
    constexpr int kMaxLevels = 3;
    json.skip('{');
    if (json.skip('}')) return true;
    do {
      Value name, value;
      if (!json.read(name) || !json.expect(':')) return false;
      const std::string path = prefix + name.string();
      if (json.peek() == '{' && depth < kMaxLevels) {
        if (!walk(path + ".", depth + 1)) return false;
      } else if (json.peek() == '[') {
        if (!walk_array(path)) return false;
      } else {
        others.push_back(path);
        if (!json.read_data(value)) return false;
      }
    } while (json.skip(','));
    return json.expect('}');
  }

  bool walk_array(const std::string& path) {
    const size_t offset = json.offset();
    json.skip('[');
    if (json.peek() == '{') {
      JsonReader ahead = json;
      arrays.push_back({path, offset, is_row(fields_of_next(ahead))});
    }
    if (json.skip(']')) return true;
    others.push_back(path);
    do {
      if (Value element; !json.read_data(element)) return false;
    } while (json.skip(','));
    return json.expect(']');
  }
};

// A run may have a start and an end too, but no operation of its own.
bool is_wrapped(std::string_view head) {
  if (std::ranges::none_of(Wrapper(head).arrays, &Wrapper::Array::has_rows)) return false;
  JsonReader json(head);
  const Value first = fields_of_next(json);
  const RowFields fields = fields_in(first);
  return first["type"].string() != "test" &&
         !(is_row(first) && (fields.has(FieldRole::kOperation) || fields.has(FieldRole::kInput)));
}

std::optional<ReadError> add_objects(RowTable& table, std::string_view text, size_t from, const Reading& how) {
  Repeats repeats;
  JsonReader json(text, &repeats);
  json.back_to(from);
  ProgressMeter progress(how, "bytes read", text.size());
  const auto error = [&](std::string reason) { return error_in(text, json.offset(), std::move(reason)); };
  int64_t line = 1;
  bool in_array = false;
  std::string name;
  for (size_t counted = 0; json.peek() != '\0' || !json.at_end();) {
    if (json.skip(',')) continue;
    if (json.skip(in_array ? ']' : '[')) {
      in_array = !in_array;
      if (!in_array && from > 0) break;
      continue;
    }
    const std::string_view passed = text.substr(counted, json.offset() - counted);
    line += std::count(passed.begin(), passed.end(), '\n');
    counted = json.offset();
    if (!progress.advance(passed.size())) return error("interrupted while it was read");
    if (!json.skip('{')) return error("expected a JSON object");
    // A row that broke off is not left out as a last event is: others may have seen what its operation did.
    for (bool more = json.peek() != '}'; more; more = json.skip(',')) {
      std::string_view written;
      if (!json.string(written)) return error(json.reason());
      name = written;
      Value value;
      if (!json.expect(':') || !json.read_data(value)) return error(json.reason());
      if (!table.add(name, std::move(value))) return error(fmt::format("field \"{}\" appears twice", name));
      if (table.is_too_wide()) return error(too_many_fields());
    }
    if (!json.skip('}') && !json.expected("',' or '}'")) return error(json.reason());
    table.end_row(line);
  }
  return in_array ? std::optional(error("expected ']', found the end of the file")) : std::nullopt;
}

std::optional<ReadError> add_wrapped(RowTable& table, std::string_view text, const GivenReading& given,
                                     const Reading& how) {
  Wrapper wrapper(text);
  if (!wrapper.whole && !wrapper.json.reason().empty())
    return error_in(text, wrapper.json.offset(), wrapper.json.reason());
  std::vector<Wrapper::Array> chosen;
  std::string choices;
  for (const Wrapper::Array& array : wrapper.arrays) {
    if (given.rows ? matches(*given.rows, array.path) : array.has_rows) chosen.push_back(array);
    choices += (choices.empty() ? ": choose one of " : ", ") + as_typed({{"rows", array.path}});
  }
  if (chosen.empty()) return ReadError{1, 1, "there is no such array of objects" + choices};
  if (chosen.size() > 1 && !given.rows)
    return ReadError{1, 1, "several arrays may hold the operations" + choices + "; a * in the path joins arrays"};
  if (!wrapper.json.end())
    return error_in(text, wrapper.json.offset(),
                    "expected the end of the file after the JSON object that contains the rows");
  table.rows_path = given.rows.value_or(chosen[0].path);
  table.beside = std::move(wrapper.others);
  std::erase_if(table.beside, [&](const std::string& path) { return matches(table.rows_path, path); });
  for (const Wrapper::Array& array : chosen) {
    if (auto error = add_objects(table, text, array.offset, how)) return error;
  }
  return std::nullopt;
}

// True for events whose names and words are Jepsen's, which json_lines.cc reads. Such an event may have a field
// `start`.
bool are_jepsens_events(const Value& first, JsonReader& rest) {
  constexpr int kLookedAt = 100;
  const std::string& type = first["type"].string();
  if (type != "invoke")
    return type == "test" || (event_type(type) && !fields_in(first).has(FieldRole::kEnd) && !first["time"].is_null());
  const RowFields fields = fields_in(first);
  const bool renames = (first["f"].is_null() && fields.has(FieldRole::kOperation)) ||
                       (first["process"].is_null() && (fields.has(FieldRole::kProcess) || fields.has(FieldRole::kId)));
  for (int i = 0; i < kLookedAt && (rest.skip(',') || rest.peek() == '{'); ++i) {
    if (is_word_of(fields_of_next(rest)["type"].string(), " return response complete ")) return false;
  }
  return !renames;
}

}  // namespace

bool looks_like_json_rows(std::string_view head) {
  JsonReader json(head);
  json.skip('[');
  const Value first = fields_of_next(json);
  JsonReader rest = json;
  if (first.map().empty() || are_jepsens_events(first, rest)) return false;
  // A first line may describe the run.
  return is_row(first) || is_wrapped(head) ||
         (first["type"].is_null() && first["process"].is_null() && is_row(fields_of_next(json)));
}

std::optional<ReadError> add_json_rows(RowTable& table, std::string_view text, const GivenReading& given,
                                       const Reading& how) {
  if (given.rows || is_wrapped(text.substr(0, TextInput::kBlock))) return add_wrapped(table, text, given, how);
  return add_objects(table, text, 0, how);
}

}  // namespace checkers
