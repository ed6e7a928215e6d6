#include "harness/cli/spellings.h"

#include <algorithm>

#include "harness/cli/grammar.h"

namespace harness {

namespace {

// The spellings of one flag. "--mode=lin" stands for that flag with just that value.
struct Spellings {
  std::vector<std::string> names;
  std::string_view only_in = {};  // they mean the same only in this command and below it; empty: in all
};

const std::vector<Spellings> kSpellings = {
    {{"--workload", "-w"}},
    {{"--nodes", "--node-count"}},
    {{"--nodes", "--node"}, "test"},
    {{"--runs", "--test-count"}},
    {{"--runs", "--seeds"}, "matrix"},
    {{"--runs", "--seeds", "--rounds"}, "bench"},
    {{"--states", "--runs"}, "explore"},
    {{"--runs", "--histories"}, "fuzz reconcile"},
    {{"--runs", "--clusters"}, "fuzz placement"},
    {{"--runs", "--tries"}, "fuzz recheck"},
    {{"--runs", "--repeats"}, "shrink"},
    {{"--time", "--time-limit"}, "fuzz reconcile"},
    {{"--time", "--time-limit"}, "fuzz placement"},
    {{"--keys", "--key-count"}},
    {{"--model", "--consistency-models"}},
    {{"--require-availability", "--availability"}},
    {{"--fail-fast", "--first-only"}},
    {{"--keep-running", "--leave-db-running"}},
    {{"--hosts", "--nodes-file"}},
    {{"--sloppy", "--mode=sloppy"}},
    {{"--strict", "--mode=strict"}},
    {{"--lin", "--mode=lin"}},
};

std::string without_value(const std::string& word) { return word.substr(0, word.find('=')); }

const CLI::Option* flag_named(const CLI::App& command, const std::string& word) {
  return word.starts_with('-') ? command.get_option_no_throw(without_value(word)) : nullptr;
}

// How `command` spells what others spell `typed`; "" if it has no such flag. Hidden flags are left out, because they
// are accepted only to be ignored.
std::string own_spelling(const CLI::App& command, const std::string& typed) {
  for (const auto& [row, only_in] : kSpellings) {
    if (std::ranges::count(row, typed) == 0 || full_name(command).find(only_in) == std::string::npos) continue;
    for (const std::string& spelling : row) {
      const CLI::Option* option = flag_named(command, spelling);
      if (option != nullptr && !option->get_group().empty()) return spelling;
    }
  }
  return "";
}

// Respells the flag at `word`. Moves `word` on if the next argument has become part of the result.
std::string respelled(const CLI::App& command, std::vector<std::string>::const_iterator& word,
                      std::vector<std::string>::const_iterator end) {
  if (!word->starts_with('-') || flag_named(command, *word) != nullptr) return *word;
  if (std::string own = own_spelling(command, *word); !own.empty()) return own;
  const std::string name = without_value(*word);
  if (const std::string own = own_spelling(command, name); !own.empty()) return own + word->substr(name.size());
  if (word + 1 == end) return *word;
  std::string own = own_spelling(command, *word + "=" + word[1]);
  if (own.empty()) return *word;
  ++word;
  return own;
}

}  // namespace

std::vector<std::string> in_own_spelling(const CLI::App& harness, const std::vector<std::string>& arguments) {
  std::vector<std::string> own;
  const CLI::App* command = &harness;
  auto word = arguments.begin();
  for (; word != arguments.end() && *word != "--"; ++word) {
    const auto below = command->get_subcommands([&word](const CLI::App* each) { return each->get_name() == *word; });
    if (!below.empty()) command = below.front();
    own.push_back(respelled(*command, word, arguments.end()));
    const CLI::Option* option = flag_named(*command, own.back());
    const bool value_follows =
        option != nullptr && option->get_items_expected_min() > 0 && own.back() == without_value(own.back());
    if (value_follows && word + 1 != arguments.end()) own.push_back(*++word);
  }
  own.insert(own.end(), word, arguments.end());
  return own;
}

std::vector<std::string> other_spellings(const CLI::App& command, const CLI::Option& option) {
  std::vector<std::string> others;
  for (const auto& [row, only_in] : kSpellings) {
    const auto is_own = [&option](const std::string& spelling) { return option.check_name(spelling); };
    if (row.back() != without_value(row.back()) || std::ranges::none_of(row, is_own)) continue;
    for (const std::string& spelling : row) {
      if (flag_named(command, spelling) != nullptr || std::ranges::count(others, spelling) > 0) continue;
      if (flag_named(command, own_spelling(command, spelling)) == &option) others.push_back(spelling);
    }
  }
  return others;
}

std::vector<std::string> flag_names(const CLI::App& command) {
  std::vector<std::string> names;
  for (const CLI::Option* option : shown_options(command)) {
    for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
    for (const std::string& name : other_spellings(command, *option)) names.push_back(name);
  }
  return names;
}

std::string checker_named(const std::string& name) {
  return name == "fresh-reads" ? "quorum-reads" : name == "values" ? "siblings" : name;
}

}  // namespace harness
