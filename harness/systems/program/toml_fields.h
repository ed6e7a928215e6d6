// Reads typed fields from hand-written TOML files, with error messages that give the line number.
#pragma once

#include <toml++/toml.h>

#include <chrono>
#include <expected>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace harness {

// Reads the fields of one TOML table, and remembers the first error. An unknown field counts as an error.
class Fields {
 public:
  // `section` is the prefix of field names in errors, such as "client."
  Fields(const toml::table& table, std::string section) : table_(table), section_(std::move(section)) {}

  // Each function with a parameter `out` reads a field into `out`, and leaves `out` unchanged if the field is missing.
  void text(std::string_view name, std::string& out);
  void one_of(std::string_view name, const std::vector<std::string>& words, std::string& out);
  void number(std::string_view name, int least, int most, int& out);
  void boolean(std::string_view name, bool& out);
  // A time in seconds, which may have a fraction.
  void seconds(std::string_view name, std::chrono::milliseconds least, std::chrono::milliseconds most,
               std::chrono::milliseconds& out);
  void words(std::string_view name, std::vector<std::string>& out);
  // Reads a list of texts and whole numbers, and converts the numbers to texts. The list may be empty, and replaces the
  // contents of `out`.
  void codes(std::string_view name, std::vector<std::string>& out);
  const toml::table* section(std::string_view name);                // null if the section is missing
  std::vector<const toml::table*> sections(std::string_view name);  // all tables [[name]]

  // Marks a field as known without reading it now.
  void may_have(std::string_view name);

  // Reports an error that the caller found in the value of a field.
  void refuse(std::string_view name, std::string_view why);
  const toml::table& table() const { return table_; }
  std::string full_name(std::string_view name) const { return section_ + std::string(name); }
  bool has(std::string_view name) const { return table_.contains(name); }
  int line_of(std::string_view name) const { return static_cast<int>(table_.get(name)->source().begin.line); }
  const std::string& error_so_far() const { return error_; }
  // The first error with its line, or "". A field that was never asked for is an error.
  std::string error();

 private:
  const toml::node* find(std::string_view name);
  void wrong(const toml::node& node, std::string_view name, std::string_view expected);

  const toml::table& table_;
  const std::string section_;
  std::vector<std::string_view> known_;
  std::string error_;
};

// Parses a TOML file and passes its table to `read`, which returns what is wrong with the file, or nothing. The error
// names the file.
std::expected<void, std::string> read_toml(const std::filesystem::path& file,
                                           const std::function<std::string(const toml::table&)>& read);

}  // namespace harness
