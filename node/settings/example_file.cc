#include <sstream>

#include "node/settings/settings.h"

namespace node {

namespace {

constexpr size_t kWidth = 118;

// Wraps the text into TOML comment lines.
std::string commented(const std::string& text) {
  std::string lines, line = "#";
  std::istringstream words(text);
  for (std::string word; words >> word;) {
    if (line.size() + 1 + word.size() > kWidth) {
      lines += line + "\n";
      line = "#";
    }
    line += " " + word;
  }
  return lines + line + "\n";
}

std::string in_quotes(const std::string& text) { return "\"" + text + "\""; }

// The setting's example or default value in TOML syntax.
std::string value_of(const Setting& setting) {
  std::string text = setting.example.empty() ? setting.form.show(Options{}) : setting.example;
  switch (setting.form.kind) {
    case Form::Kind::kNumber:
    case Form::Kind::kLongNumber:
      return text;
    case Form::Kind::kSwitch:
      return text == "on" ? "true" : "false";
    case Form::Kind::kList: {
      std::string list;
      std::istringstream elements(text);
      for (std::string each; std::getline(elements, each, ',');) list += (list.empty() ? "" : ", ") + in_quotes(each);
      return "[" + list + "]";
    }
    case Form::Kind::kText:
    case Form::Kind::kWord:
      break;
  }
  return in_quotes(text);
}

std::string about(const Setting& setting) {
  std::string text = setting.help.substr(0, setting.help.find(":\n")) + ".";
  if (!setting.more.empty()) text += " " + setting.more;
  if (!setting.otherwise.empty()) text += " Default: " + setting.otherwise + ".";
  return text;
}

}  // namespace

std::string example_file() {
  std::string file = commented(
      "Settings of a node, for `dynamo-node --config FILE`. Each has the name of its flag. The command line and the "
      "environment (DYNAMO_NODE_REQUEST_TIMEOUT=2000) override this file. Each line that is commented out shows the "
      "default, or an example if there is none. Times are in milliseconds.");
  file += "#\n";
  file += commented(
      "The file is TOML. Sections may group settings, under any names; only [peers] has a meaning: there, each member "
      "is "
      "a line of its own, n1 = \"10.0.0.1:7000\".");
  file += "#\n";
  file += commented("`dynamo-node --example-config` prints this file.");
  std::string group;
  for (const Setting& setting : all_settings()) {
    if (setting.help.empty() || !setting.in_files) continue;
    if (setting.group != group) file += "\n# ---- " + setting.group + "\n";
    group = setting.group;
    file += "\n" + commented(about(setting)) + "#" + setting.name + " = " + value_of(setting) + "\n";
  }
  return file;
}

}  // namespace node
