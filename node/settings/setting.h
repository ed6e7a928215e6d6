// The types that describe one row of the table of settings (settings.h).
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <string>
#include <vector>

#include "node/options.h"

namespace node {

// The syntax of a setting's value, and the functions that read and write its field in Options.
struct Form {
  enum class Kind {
    kText,
    kWord,        // one of `words`
    kList,        // a list of texts, separated by commas on the command line
    kNumber,      // a number from `least` to `most`, in the unit that --help shows, such as MS
    kLongNumber,  // a number from 0 to 2^64 - 1
    kSwitch,      // true or false; the flag by itself means true
  };
  Kind kind = Kind::kText;
  std::vector<std::string> words = {};
  int64_t least = INT32_MIN;
  int64_t most = INT32_MAX;
  // Returns the current value as a user would write it, or an empty string if there is none.
  std::function<std::string(const Options&)> show = {};
  // Stores the given text (or texts, for a list) in the options. The caller has already checked the text against the
  // allowed words or the number range. The error says what is wrong with the value.
  std::function<std::expected<void, std::string>(Options&, const std::vector<std::string>&)> take = {};
};

struct Setting {
  std::string group = {};     // the heading under which --help lists the setting
  std::string name;           // "request-timeout": the flag without its dashes
  std::string argument = {};  // what the flag takes: "MS"; empty for a switch
  // The description, in one to three lines. Text after a line break appears only in --help. Empty for a derived
  // setting, which has no flag and appears only in CONFIG GET.
  std::string help = {};
  std::string more = {};  // further sentences, for the example file
  Form form;
  std::string otherwise = {};  // describes the default in words, if it depends on other settings
  std::string example = {};    // the value for the example file, if there is no fixed default
  std::string below = {};      // if set, this setting's value must be less than that of the setting named here
  bool in_files = true;        // the setting may also be given in a config file or the environment
};

}  // namespace node
