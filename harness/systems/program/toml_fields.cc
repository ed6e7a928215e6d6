#include "harness/systems/program/toml_fields.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <sstream>
#include <system_error>

#include "checkers/formats/syntax/text_input.h"
#include "harness/base/nearest.h"
#include "node/runtime/toml_depth.h"

namespace harness {

const toml::node* Fields::find(std::string_view name) {
  may_have(name);
  return error_.empty() ? table_.get(name) : nullptr;
}

void Fields::may_have(std::string_view name) {
  if (std::find(known_.begin(), known_.end(), name) == known_.end()) known_.push_back(name);
}

void Fields::wrong(const toml::node& node, std::string_view name, std::string_view expected) {
  if (!error_.empty()) return;
  error_ = fmt::format("line {}: {}{}: expected {}", node.source().begin.line, section_, name, expected);
}

void Fields::text(std::string_view name, std::string& out) {
  const toml::node* node = find(name);
  if (node == nullptr) return;
  if (!node->is_string()) return wrong(*node, name, "a quoted string");
  out = node->as_string()->get();
}

void Fields::one_of(std::string_view name, const std::vector<std::string>& words, std::string& out) {
  text(name, out);
  const toml::node* node = table_.get(name);
  if (node == nullptr || !error_.empty() || std::find(words.begin(), words.end(), out) != words.end()) return;
  wrong(*node, name, fmt::format("one of {}, not \"{}\"", fmt::join(words, ", "), out));
}

void Fields::number(std::string_view name, int least, int most, int& out) {
  const toml::node* node = find(name);
  if (node == nullptr) return;
  const auto* value = node->as_integer();
  if (value == nullptr || value->get() < least || value->get() > most) {
    return wrong(*node, name, fmt::format("a whole number from {} to {}", least, most));
  }
  out = static_cast<int>(value->get());
}

void Fields::boolean(std::string_view name, bool& out) {
  const toml::node* node = find(name);
  if (node == nullptr) return;
  if (!node->is_boolean()) return wrong(*node, name, "true or false");
  out = node->as_boolean()->get();
}

void Fields::seconds(std::string_view name, std::chrono::milliseconds least, std::chrono::milliseconds most,
                     std::chrono::milliseconds& out) {
  using Seconds = std::chrono::duration<double>;
  const toml::node* node = find(name);
  if (node == nullptr) return;
  const double from = Seconds(least).count(), to = Seconds(most).count();
  const double value = node->is_number() ? node->value_or(-1.0) : -1.0;
  const bool in_range = value >= from && value <= to;  // false for NaN
  if (!in_range) return wrong(*node, name, fmt::format("a number of seconds from {:g} to {:g}", from, to));
  out = std::chrono::round<std::chrono::milliseconds>(Seconds(value));
}

void Fields::codes(std::string_view name, std::vector<std::string>& out) {
  const toml::node* node = find(name);
  if (node == nullptr) return;
  const toml::array* list = node->as_array();
  if (list == nullptr) return wrong(*node, name, "a list, as in [\"a\", 404]");
  out.clear();
  for (const toml::node& each : *list) {
    if (!each.is_string() && !each.is_integer()) return wrong(each, name, "a quoted string, or a whole number");
    out.push_back(each.is_string() ? each.as_string()->get() : std::to_string(each.as_integer()->get()));
  }
}

void Fields::words(std::string_view name, std::vector<std::string>& out) {
  const toml::node* node = find(name);
  if (node == nullptr) return;
  const toml::array* list = node->as_array();
  if (list == nullptr || list->empty()) return wrong(*node, name, "a list of strings, as in [\"a\", \"b\"]");
  for (const toml::node& each : *list) {
    if (!each.is_string()) return wrong(each, name, "a quoted string");
    out.push_back(each.as_string()->get());
  }
}

const toml::table* Fields::section(std::string_view name) {
  const toml::node* node = find(name);
  if (node == nullptr) return nullptr;
  if (!node->is_table()) wrong(*node, name, fmt::format("a section [{}]", name));
  return node->as_table();
}

std::vector<const toml::table*> Fields::sections(std::string_view name) {
  std::vector<const toml::table*> all;
  const toml::node* node = find(name);
  if (node == nullptr) return all;
  const toml::array* list = node->as_array();
  if (list == nullptr || !list->is_homogeneous(toml::node_type::table)) {
    wrong(*node, name, fmt::format("sections [[{}]]", name));
    return all;
  }
  for (const toml::node& each : *list) all.push_back(each.as_table());
  return all;
}

void Fields::refuse(std::string_view name, std::string_view why) {
  if (error_.empty()) error_ = fmt::format("line {}: {}{}: {}", line_of(name), section_, name, why);
}

std::string Fields::error() {
  for (const auto& [key, value] : table_) {
    if (!error_.empty()) break;
    if (std::find(known_.begin(), known_.end(), key.str()) != known_.end()) continue;
    error_ = fmt::format("line {}: unknown field {}{}: {}", key.source().begin.line, section_, key.str(),
                         choices_for(key.str(), {known_.begin(), known_.end()}));
  }
  return error_;
}

std::expected<void, std::string> read_toml(const std::filesystem::path& file,
                                           const std::function<std::string(const toml::table&)>& read) {
  const auto bad = [&file](std::string_view why) { return std::unexpected(fmt::format("{}: {}", file.string(), why)); };
  std::ifstream in(file, std::ios::binary);
  in.peek();
  if (!in.is_open() || in.bad()) return bad("cannot be read: " + std::generic_category().message(errno));
  std::ostringstream text;
  text << in.rdbuf();
  const auto utf8 = checkers::as_utf8(text.str());
  if (!utf8) return bad(utf8.error());
  if (const std::string why = node::why_toml_is_too_deep(*utf8); !why.empty()) return bad(why);
  try {
    if (const std::string error = read(toml::parse(*utf8)); !error.empty()) return bad(error);
  } catch (const toml::parse_error& error) {
    const bool is_bare = error.description().ends_with("could not determine value type");
    const bool is_open = error.description().find("unescaped control characters") != std::string_view::npos;
    return bad(
        fmt::format("line {}: {}{}", error.source().begin.line,
                    is_open ? "a string has no closing quote, or contains a control character" : error.description(),
                    is_bare ? "; text needs quotes, as in name = \"text\"" : ""));
  }
  return {};
}

}  // namespace harness
