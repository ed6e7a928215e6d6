#include "node/runtime/config_file.h"

#include <fmt/format.h>
#include <toml++/toml.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <optional>
#include <sstream>
#include <string_view>
#include <vector>

#include "node/runtime/toml_depth.h"

namespace node {

namespace {

struct Entry {
  std::string name;
  std::vector<std::string> values;  // written as they would be on the command line
  size_t line = 0;
};
using Entries = std::vector<Entry>;
using Wrong = std::unexpected<std::string>;

Wrong at_line(size_t line, std::string_view what) { return Wrong(fmt::format("line {}: {}", line, what)); }

CLI::Option* option_of(CLI::App& app, const std::string& name) {
  CLI::Option* option = app.get_option_no_throw(name.rfind("--", 0) == 0 ? name : "--" + name);
  return option != nullptr && option->get_configurable() ? option : nullptr;
}

// Converts a TOML value to command line text. Returns nullopt for a table or an array.
std::optional<std::string> word_of(const toml::node& value) {
  if (value.is_table() || value.is_array()) return std::nullopt;
  if (const auto* text = value.as_string()) return text->get();
  if (const auto* number = value.as_integer()) return std::to_string(number->get());
  std::ostringstream written;
  value.visit([&written](const auto& other) { written << other; });
  return written.str();
}

// Collects the settings from all sections, whose names have no meaning. The exception is [peers], where each line is
// name = "ip:port".
std::expected<void, std::string> collect(const toml::table& table, Entries& settings) {
  for (const auto& [key, value] : table) {
    const size_t line = value.source().begin.line;
    Entry setting{std::string(key.str()), {}, line};
    std::vector<std::optional<std::string>> words;
    if (const toml::table* section = value.as_table(); section != nullptr && setting.name != "peers") {
      if (auto collected = collect(*section, settings); !collected) return collected;
      continue;
    } else if (section != nullptr) {
      for (const auto& [name, address] : *section) {
        words.push_back(word_of(address));
        if (words.back()) words.back()->insert(0, std::string(name.str()) + "=");
      }
    } else if (const toml::array* list = value.as_array()) {
      for (const toml::node& each : *list) words.push_back(word_of(each));
    } else {
      words.push_back(word_of(value));
    }
    for (const auto& word : words) {
      if (!word) return at_line(line, fmt::format("{}: expected words or numbers, found a list or a table", key.str()));
      setting.values.push_back(*word);
    }
    const auto same = [&](const Entry& other) { return other.name == setting.name; };
    if (const auto first = std::find_if(settings.begin(), settings.end(), same); first != settings.end()) {
      return at_line(std::max(line, first->line),
                     fmt::format("{} stands in line {} already", key.str(), std::min(line, first->line)));
    }
    settings.push_back(std::move(setting));
  }
  return {};
}

std::expected<Entries, std::string> read_settings(const std::string& text) {
  if (text.find('\0') != std::string::npos) return Wrong("it is no text in UTF-8; is it UTF-16? Save it as UTF-8");
  if (const std::string why = why_toml_is_too_deep(text); !why.empty()) return Wrong(why);
  try {
    Entries settings;
    if (auto collected = collect(toml::parse(text), settings); !collected) return Wrong(collected.error());
    return settings;
  } catch (const toml::parse_error& error) {
    return at_line(error.source().begin.line,
                   fmt::format("{}. (This is TOML: words stand in \"quotes\")", error.description()));
  }
}

std::expected<std::string, std::string> read_file(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  in.peek();  // a directory can be opened, but not read
  if (!in.is_open() || in.bad()) return Wrong(fmt::format("cannot be read: {}", std::strerror(errno)));
  std::ostringstream text;
  text << in.rdbuf();
  return text.str();  // toml++ skips a byte-order mark
}

}  // namespace

std::expected<void, std::string> take_config_file(CLI::App& app, const std::string& path) {
  const auto text = read_file(path);
  if (!text) return Wrong(text.error());
  const auto settings = read_settings(*text);
  if (!settings) return Wrong(settings.error());
  for (const Entry& setting : *settings) {
    CLI::Option* option = option_of(app, setting.name);
    if (option == nullptr) return at_line(setting.line, fmt::format("there is no setting {}", setting.name));
    if (option->count() > 0) continue;
    try {
      option->add_result(setting.values.empty() ? std::vector<std::string>{""} : setting.values);
      option->run_callback();
    } catch (const CLI::ParseError& error) {
      return at_line(setting.line, error.what());
    }
  }
  return {};
}

}  // namespace node
