#include "harness/cli/completion.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "checkers/history_file.h"
#include "checkers/verdict.h"
#include "harness/base/shell.h"
#include "harness/cli/grammar.h"
#include "harness/cli/spellings.h"
#include "harness/dynamo/system/bugs.h"
#include "harness/systems/all.h"
#include "harness/systems/system.h"
#include "nemesis/nemesis.h"
#include "workloads/workload.h"

namespace harness {

namespace {

// The completions to offer for an option's value.
struct Candidates {
  enum class Kind { kAnything, kWords, kFiles, kFolders } kind = Kind::kAnything;
  std::vector<std::string> words;
  bool several = false;  // several values may be given, separated by commas
};

template <typename Table>
std::vector<std::string> names_of(const Table& table) {
  std::vector<std::string> names;
  for (const auto& row : table) names.emplace_back(row.name);
  return names;
}

// Returns the values to offer for an option that takes one of the harness's built-in names, such as a workload.
std::vector<std::string> words_of_table(const std::string& option) {
  if (option == "--workload") return names_of(workloads::all_workloads());
  if (option == "--nemesis") return names_of(nemesis::all_nemeses());
  if (option == "--partition") return names_of(nemesis::partition_shapes());
  if (option == "--target") {
    std::vector<std::string> names = bundled_targets();
    for (const SystemInfo& system : all_systems()) names.emplace_back(system.name);
    return names;
  }
  if (option == "--bug") return names_of(all_bugs());
  if (option == "--checker") return names_of(checkers::all_checkers());
  if (option == "--format") return names_of(checkers::history_formats());
  if (option == "WHAT") return {"workloads", "nemeses", "partitions", "checkers", "bugs", "systems"};
  return {};
}

// Returns the literal choices in a value's placeholder. For example, "memory|lmdb|redis://…" gives memory and lmdb.
std::vector<std::string> words_of_name(const std::string& name) {
  std::vector<std::string> words;
  if (name.find('|') == std::string::npos) return words;
  std::istringstream parts(name);
  for (std::string word; std::getline(parts, word, '|');) {
    if (word.find("…") == std::string::npos) words.push_back(word);
  }
  return words;
}

Candidates candidates(const CLI::Option& option) {
  using Kind = Candidates::Kind;
  const std::string value = value_name(option);
  const std::string name = option.get_positional() ? value : "--" + option.get_lnames().front();
  Candidates found{.words = words_of_name(value), .several = value == "LIST" || value.ends_with(",…")};
  if (found.words.empty()) found.words = words_of_table(name);
  if (!found.words.empty()) {
    // Also offer the default value, which may be a special word such as "all".
    const std::string usual = option.get_default_str();
    const bool new_word = !usual.empty() && usual.find(' ') == std::string::npos &&
                          std::count(found.words.begin(), found.words.end(), usual) == 0;
    if (new_word) found.words.push_back(usual);
    found.kind = Kind::kWords;
  } else if (value == "DIR") {
    found.kind = Kind::kFolders;
  } else if (value == "FILE" || value == "PROGRAM" || option.get_positional()) {
    found.kind = Kind::kFiles;
  }
  return found;
}

std::vector<std::string> spellings(const CLI::App& command, const CLI::Option& option) {
  std::vector<std::string> all = other_spellings(command, option);
  for (const std::string& name : option.get_snames()) all.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) all.push_back("--" + name);
  return all;
}

// ---- bash

// Returns shell code that passes `candidates` to the bash completion function (kBashEnd).
std::string bash_offer(const Candidates& candidates) {
  switch (candidates.kind) {
    case Candidates::Kind::kWords:
      return fmt::format("words={}{}", shell_quoted(fmt::format("{}", fmt::join(candidates.words, " "))),
                         candidates.several ? " several=yes" : "");
    case Candidates::Kind::kFiles:
      return "paths=-f";
    case Candidates::Kind::kFolders:
      return "paths=-d";
    case Candidates::Kind::kAnything:
      return ":";
  }
  return ":";
}

// Appends one command's branches to the `case` statements of the bash script. Branches in `values` match "COMMAND
// OPTION" and complete that option's value. Branches in `others` match "COMMAND" and complete everything else.
void bash_cases(const CLI::App& command, const std::string& path, std::string& commands, std::string& values,
                std::string& others) {
  std::vector<std::string> words;
  std::string more;
  for (const CLI::Option* option : shown_options(command)) {
    if (option->get_positional()) {
      const Candidates found = candidates(*option);
      if (found.kind == Candidates::Kind::kWords) words.insert(words.end(), found.words.begin(), found.words.end());
      if (found.kind == Candidates::Kind::kFiles) more = " paths=-f";
      continue;
    }
    for (const std::string& name : spellings(command, *option)) {
      words.push_back(name);
      if (!takes_value(*option)) continue;
      values += fmt::format("    '{} {}') {} ;;\n", path, name, bash_offer(candidates(*option)));
    }
  }
  for (const CLI::App* next : shown_commands(command)) {
    const std::string there = path + " " + next->get_name();
    words.push_back(next->get_name());
    commands += (commands.empty() ? "'" : " | '") + there + "'";
    bash_cases(*next, there, commands, values, others);
  }
  others += fmt::format("        '{}') words='{}'{} ;;\n", path, fmt::join(words, " "), more);
}

constexpr const char* kBashBegin = R"(() {
  local word=${COMP_WORDS[COMP_CWORD]} option=${COMP_WORDS[COMP_CWORD - 1]} command='' i
  # Of --option=value bash makes three words.
  if [[ $word == = ]]; then
    word=''
  elif [[ $option == = ]]; then
    option=${COMP_WORDS[COMP_CWORD - 2]}
  fi
)";
constexpr const char* kBashEnd = R"(  esac
  COMPREPLY=()
  local start=''
  if [[ $several ]]; then # the words before the last comma stay
    start=${word%"${word##*,}"}
    word=${word##*,}
  fi
  [[ ! $words ]] || mapfile -t COMPREPLY < <(compgen -P "$start" -W "$words" -- "$word")
  if [[ $paths ]]; then
    compopt -o filenames 2>/dev/null
    mapfile -t -O ${#COMPREPLY[@]} COMPREPLY < <(compgen "$paths" -- "$word")
  fi
}
)";

// ---- zsh

// Escapes text for use inside a specification of zsh's _arguments.
std::string zsh_text(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '[' || c == ']' || c == ':' || c == '\\') out += '\\';
    out += c == '\n' ? ' ' : c;
  }
  return out;
}

std::string zsh_action(const Candidates& candidates) {
  switch (candidates.kind) {
    case Candidates::Kind::kWords:
      return candidates.several ? fmt::format("_values -s , value {}", fmt::join(candidates.words, " "))
                                : fmt::format("({})", fmt::join(candidates.words, " "));
    case Candidates::Kind::kFiles:
      return "_files";
    case Candidates::Kind::kFolders:
      return "_files -/";
    case Candidates::Kind::kAnything:
      return " ";
  }
  return " ";
}

std::string zsh_specification(const CLI::App& command, const CLI::Option& option) {
  std::string value;
  if (takes_value(option)) {
    value = fmt::format(":{}:{}", zsh_text(value_name(option)), zsh_action(candidates(option)));
  }
  if (option.get_positional()) return shell_quoted((option.get_required() ? "1" : "1:") + value);
  const std::string text = "[" + zsh_text(option.get_description()) + "]" + value;
  const std::vector<std::string> names = spellings(command, option);
  // `alone` lists all spellings of the option, so that zsh offers none of them once one has been typed.
  const std::string alone = fmt::format("({})", fmt::join(names, " "));
  std::string out;
  for (const std::string& name : names) {
    const bool joined = takes_value(option) && name.starts_with("--");  // zsh then accepts --option=value too
    out += (out.empty() ? "" : " ") + shell_quoted(alone + name + (joined ? "=" : "") + text);
  }
  return out;
}

std::string zsh_function(const CLI::App& command) {
  std::string name = "_" + full_name(command);
  std::replace(name.begin(), name.end(), ' ', '_');
  std::string inner, arguments;
  for (const CLI::Option* option : shown_options(command))
    arguments += " \\\n    " + zsh_specification(command, *option);
  const std::vector<const CLI::App*> commands = shown_commands(command);
  if (commands.empty()) return fmt::format("{}() {{\n  _arguments{}\n}}\n", name, arguments);

  std::string choices;
  for (const CLI::App* next : commands) {
    choices += " \\\n        " + shell_quoted(next->get_name() + ":" + zsh_text(next->get_description()));
    inner += zsh_function(*next);
  }
  return inner + fmt::format(R"({0}() {{
  local context state state_descr line
  typeset -A opt_args
  _arguments -C{1} \
    '1:command:->command' '*::argument:->argument'
  case $state in
    command)
      local -a commands=({2})
      _describe command commands
      ;;
    argument) (( $+functions[{0}_$line[1]] )) && {0}_$line[1] ;;
  esac
}}
)",
                             name, arguments, choices);
}

}  // namespace

std::string bash_completion(const CLI::App& program) {
  std::string commands, values, others;
  bash_cases(program, "", commands, values, others);
  std::string function = "_" + program.get_name();
  std::replace(function.begin(), function.end(), '-', '_');
  std::string script =
      "# Completion of " + program.get_name() + " for bash, made from its --help-all.\n" + function + kBashBegin;
  if (!commands.empty()) {
    script += fmt::format(R"(  for ((i = 1; i < COMP_CWORD; ++i)); do
    case "$command ${{COMP_WORDS[i]}}" in
      {}) command+=" ${{COMP_WORDS[i]}}" ;;
    esac
  done
)",
                          commands);
  }
  script += "  local words='' paths='' several=''\n  case \"$command $option\" in\n" + values +
            "    *)\n      case $command in\n" + others + "      esac\n      ;;\n" + kBashEnd;
  return script + fmt::format("complete -F {} {}\n", function, program.get_name());
}

std::string zsh_completion(const CLI::App& program) {
  const std::string& name = program.get_name();
  return fmt::format(R"(#compdef {0}
# Completion of {0} for zsh, made from its --help-all.
{1}
if [[ $funcstack[1] == _{0} ]]; then # zsh has read this file to complete something
  _{0} "$@"
else
  compdef _{0} {0}
fi
)",
                     name, zsh_function(program));
}

}  // namespace harness
