#include "harness/cli/help.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/cli/grammar.h"
#include "harness/report/terminal.h"

namespace harness {

namespace {

constexpr int kHelpWidth = 80;
constexpr int kHelpColumn = 26;  // where descriptions begin

std::string help_entry(const std::string& name, const std::string& description) {
  const std::string left = "  " + name;
  return (width_of(left) + 2 <= kHelpColumn ? pad(left, kHelpColumn) : left + "\n" + pad("", kHelpColumn)) +
         wrap(description, kHelpColumn, kHelpWidth) + "\n";
}

std::string sorted_flags(const std::set<CLI::Option*>& options) {
  std::set<std::string> names;
  for (const CLI::Option* option : options) names.insert(option->get_name());
  return fmt::format("{}", fmt::join(names, ", "));
}

std::string help_entry(const CLI::Option& option) {
  std::vector<std::string> notes;
  const auto note = [&notes](const char* words, const std::string& text) {
    if (!text.empty()) notes.push_back(words + text);
  };
  note("not with ", sorted_flags(option.get_excludes()));
  note("needs ", sorted_flags(option.get_needs()));
  note("", range_of(option));
  if (takes_value(option)) note("default ", option.get_default_str());

  std::string text = option.get_description();
  if (!notes.empty()) {
    text = text.ends_with(')') ? text.substr(0, text.size() - 1) + "; " : text + " (";
    text += fmt::format("{})", fmt::join(notes, "; "));
  }
  if (option.get_positional()) return help_entry(value_name(option), text);
  return help_entry(option.get_name(false, true) + (takes_value(option) ? " " + value_name(option) : ""), text);
}

std::string usage_of(const CLI::App& command) {
  std::string usage = full_name(command) + " [OPTIONS]";
  const auto add = [&usage](const std::string& word, bool required) {
    usage += required ? " " + word : " [" + word + "]";
  };
  for (const CLI::Option* option : shown_options(command)) {
    const std::string value = value_name(*option) + (option->get_items_expected_max() > 1 ? "..." : "");
    if (option->get_positional()) {
      add(value, option->get_required());
    } else if (option->get_required()) {
      add(option->get_name() + " " + value, true);
    }
  }
  if (!shown_commands(command).empty()) add("SUBCOMMAND", command.get_require_subcommand_min() > 0);
  return usage;
}

}  // namespace

std::string help_text(const CLI::App& command) {
  std::vector<std::pair<std::string, std::string>> groups{{"Positionals", ""}};  // heading and entries
  const auto group = [&groups](const std::string& heading) -> std::string& {
    const auto known =
        std::find_if(groups.begin(), groups.end(), [&](const auto& each) { return each.first == heading; });
    return known != groups.end() ? known->second : groups.emplace_back(heading, "").second;
  };
  for (const CLI::Option* option : shown_options(command)) {
    const bool plain = option->get_group() == "OPTIONS";  // as CLI11 spells it from version 2.5 on
    group(option->get_positional() ? "Positionals" : plain ? "Options" : option->get_group()) += help_entry(*option);
  }
  for (const CLI::App* below : shown_commands(command))
    group("Subcommands") += help_entry(below->get_name(), below->get_description());

  std::string text = wrap(command.get_description(), 0, kHelpWidth) + "\nUsage: " + usage_of(command) + "\n";
  for (const auto& [heading, entries] : groups) {
    if (!entries.empty()) text += fmt::format("\n{}:\n{}", heading, entries);
  }
  text += "\n" + command.get_footer();
  return text.ends_with('\n') ? text : text + "\n";
}

}  // namespace harness
