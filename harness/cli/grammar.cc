#include "harness/cli/grammar.h"

namespace harness {

std::vector<const CLI::App*> shown_commands(const CLI::App& app) {
  return app.get_subcommands([](const CLI::App* command) { return !command->get_group().empty(); });
}

std::vector<const CLI::Option*> shown_options(const CLI::App& app) {
  return app.get_options([](const CLI::Option* option) { return !option->get_group().empty(); });
}

std::string full_name(const CLI::App& command) {
  return (command.get_parent() == nullptr ? "" : full_name(*command.get_parent()) + " ") + command.get_name();
}

bool asks_for_help(const CLI::App& command, const CLI::Option& option) {
  return &option == command.get_help_ptr() || &option == command.get_help_all_ptr();
}

bool takes_value(const CLI::Option& option) { return option.get_items_expected_max() > 0; }

std::string value_name(const CLI::Option& option) {
  if (option.get_positional()) return option.get_name(true);
  // CLI11 appends the option's constraint to its type name: "COUNT:INT in [1 - 100]".
  const std::string name = option.get_type_name();
  const size_t range = name.find(" in [");
  return range == std::string::npos ? name : name.substr(0, name.rfind(':', range));
}

std::string range_of(const CLI::Option& option) {
  const std::string name = option.get_type_name();
  const size_t begin = name.find(" in [");
  if (begin == std::string::npos) return "";
  std::string range = name.substr(begin + 5, name.find(']', begin) - begin - 5);
  return range.replace(range.find(" - "), 3, " to ");
}

}  // namespace harness
