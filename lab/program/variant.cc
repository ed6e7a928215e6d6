#include "lab/program/variant.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

#include "harness/systems/program/replaced.h"
#include "harness/systems/program/toml_fields.h"
#include "lab/program/code.h"

namespace harness::lab {

namespace {

// Returns what is wrong with the change, or "".
std::string apply_change(const toml::node& change, Bundle& files) {
  const toml::node_view pair(change);
  const std::string old_text = pair[0].value_or(std::string());
  if (old_text.empty() || !pair[1].is_string() || pair[2]) return "a change must be [old text, new text]";
  int found = 0;
  for (auto& [name, text] : files) {
    for (size_t at = text.find(old_text); at != std::string::npos; at = text.find(old_text, at + 1)) ++found;
    text = replaced(text, old_text, pair[1].value_or(std::string()));
  }
  return found == 1 ? "" : fmt::format("the old text of this change must occur once, but occurs {} times", found);
}

std::string make_variant(const Exercise& exercise, const toml::table& variant, Bundle& files) {
  Fields fields(variant, "variant.");
  std::string language, base = "solution";
  fields.may_have("name");
  fields.may_have("change");
  fields.text("language", language);
  fields.one_of("of", {"starter", "solution"}, base);
  const toml::array* changes = variant["change"].as_array();
  if (std::string error = fields.error(); !error.empty()) return error;
  if (language.empty() || changes == nullptr)
    return fmt::format("line {}: a variant needs a language and a list of changes", variant.source().begin.line);
  auto code = read_code(exercise, language, base == "starter" ? Code::kStarter : Code::kSolution);
  if (!code) return code.error();
  files = std::move(*code);
  for (const toml::node& change : *changes) {
    if (const std::string error = apply_change(change, files); !error.empty())
      return fmt::format("line {}: {}", change.source().begin.line, error);
  }
  return "";
}

}  // namespace

std::expected<Bundle, std::string> read_variant(const Exercise& exercise, const std::string& name) {
  const std::filesystem::path file = exercise.folder / "solutions/variants.toml";
  if (std::error_code ignored; !std::filesystem::exists(file, ignored))
    return std::unexpected(fmt::format("--variant: this lab has no variants of exercise {}", exercise.number));
  Bundle files;
  const auto find_and_make = [&](const toml::table& table) {
    Fields fields(table, "");
    const std::vector<const toml::table*> variants = fields.sections("variant");
    if (std::string error = fields.error(); !error.empty()) return error;
    std::vector<std::string> names;
    for (const toml::table* variant : variants) {
      names.push_back((*variant)["name"].value_or(std::string()));
      if (names.back() == name) return make_variant(exercise, *variant, files);
    }
    return fmt::format("there is no variant {}; the variants are {}", name, fmt::join(names, ", "));
  };
  return read_toml(file, find_and_make).transform([&files] { return std::move(files); });
}

}  // namespace harness::lab
