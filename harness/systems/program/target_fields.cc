#include "harness/systems/program/target_fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "harness/systems/program/replaced.h"

namespace harness {

void read_words(Fields& fields, std::string_view name, std::vector<std::string>& command, TargetFile& target) {
  fields.words(name, command);
  if (fields.has(name)) target.lines[fields.full_name(name)] = fields.line_of(name);
}

std::string read_variables(Fields& fields, std::vector<std::string>& environment, TargetFile& target) {
  for (const auto& [key, value] : fields.table()) {
    std::string text;
    fields.text(key.str(), text);
    if (!is_plain_name(replaced(std::string(key.str()), ".", "_")) || key.str().front() == '-')
      fields.refuse(key.str(), "this is not a valid name for an environment variable");
    environment.push_back(fmt::format("{}={}", key.str(), text));
  }
  const std::string prefix = fields.full_name("");
  target.lines[prefix.substr(0, prefix.size() - 1)] = static_cast<int>(fields.table().source().begin.line);
  return fields.error();
}

bool is_plain_name(std::string_view name) {
  const auto is_plain = [](unsigned char letter) {
    return std::isalnum(letter) != 0 || letter == '-' || letter == '_';
  };
  return !name.empty() && std::all_of(name.begin(), name.end(), is_plain);
}

}  // namespace harness
