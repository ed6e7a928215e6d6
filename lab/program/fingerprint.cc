#include "lab/program/fingerprint.h"

#include <algorithm>
#include <cctype>
#include <string>
#include <utility>

namespace harness::lab {

namespace {

// Reserved in most of the four languages, and unlikely names in the others.
constexpr std::string_view kKeywords[] = {"and",   "break", "class", "continue", "def", "elif",   "else",   "for",
                                          "func",  "if",    "in",    "lambda",   "not", "or",     "return", "struct",
                                          "while", "try",   "case",  "function", "is",  "switch", "import"};

bool is_in_word(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return std::isalnum(byte) != 0 || c == '_' || c == '$' || byte >= 0x80;
}

// FNV-1a, because an autograder stores these hashes. They are cut to what JSON readers keep exactly.
int64_t hash_of_shape(std::string_view shape) {
  uint64_t hash = 0xCBF29CE484222325;
  for (const char c : shape) hash = (hash ^ static_cast<uint8_t>(c)) * 0x100000001B3;
  return static_cast<int64_t>(hash >> 11);
}

// Splits a text into statements. It needs no grammar, and accepts any text. In the shape of a statement, each name is
// N, each number 0, and each string a quotation mark.
class StatementReader {
 public:
  StatementReader(std::string extension, std::string_view text, Fingerprint& fingerprint)
      : language_(std::move(extension)), is_python_(language_ == ".py"), rest_(text), fingerprint_(fingerprint) {
    if (!is_python_ && language_ != ".js" && language_ != ".go") language_ = ".cc";
  }

  void read() {
    while (!rest_.empty() && fingerprint_.size() < kMaxStatements) read_token();
    end_statement();
  }

 private:
  void read_token() {
    const char c = rest_.front();
    // Outside Python, # begins a directive or the line "#!", which tell as little as a comment.
    if (c == '#' || (!is_python_ && rest_.starts_with("//"))) return skip(rest_.find('\n'));
    if (!is_python_ && rest_.starts_with("/*")) return skip(std::min(rest_.find("*/", 2), rest_.size()) + 2);
    if (c == '"' || c == '\'' || c == '`') return read_string();
    if (is_in_word(c)) return read_word();
    skip(1);
    if (ends_statement(c)) return end_statement();
    if (c == '(' || c == '[' || c == '{') ++depth_;
    if (c == ')' || c == ']' || c == '}') depth_ = std::max(0, depth_ - 1);
    // Formatters add and remove commas at the ends of lines.
    if (std::isspace(static_cast<unsigned char>(c)) == 0 && c != ',') shape_ += c;
  }

  bool ends_statement(char c) const {
    if (is_python_) return c == ';' || (c == '\n' && depth_ == 0);
    return c == ';' || c == '{' || c == '}' || (c == '\n' && language_ == ".go");
  }

  void read_string() {
    const bool is_triple = is_python_ && (rest_.starts_with(R"(""")") || rest_.starts_with("'''"));
    const std::string_view quote = rest_.substr(0, is_triple ? 3 : 1);
    const bool spans_lines = is_triple || quote == "`", has_escapes = quote != "`" || language_ != ".go";
    skip(quote.size());
    while (!rest_.empty() && !rest_.starts_with(quote) && (spans_lines || rest_.front() != '\n'))
      skip(has_escapes && rest_.front() == '\\' ? 2 : 1);
    if (rest_.starts_with(quote)) skip(quote.size());
    shape_ += '"';
  }

  void read_word() {
    const bool is_number = std::isdigit(static_cast<unsigned char>(rest_.front())) != 0;
    const auto continues = [is_number](char c) { return is_in_word(c) || (is_number && (c == '.' || c == '\'')); };
    const std::string_view word(rest_.begin(), std::ranges::find_if_not(rest_, continues));
    skip(word.size());
    shape_ += is_number ? "0" : std::ranges::count(kKeywords, word) > 0 ? word : "N";
  }

  void end_statement() {
    const bool is_docstring = is_python_ && shape_ == "\"";
    if (!shape_.empty() && !is_docstring) fingerprint_.push_back(hash_of_shape(language_ + shape_));
    shape_.clear();
  }

  void skip(size_t count) { rest_.remove_prefix(std::min(count, rest_.size())); }

  std::string language_;
  const bool is_python_;
  std::string_view rest_;
  Fingerprint& fingerprint_;
  std::string shape_;  // of the statement so far
  int depth_ = 0;      // of brackets
};

}  // namespace

void add_statements(Fingerprint& fingerprint, const std::filesystem::path& file, std::string_view text) {
  if (fingerprint.size() >= kMaxStatements) return;
  const auto before = std::ssize(fingerprint);
  StatementReader(file.extension(), text, fingerprint).read();
  std::sort(fingerprint.begin() + before, fingerprint.end());
  std::inplace_merge(fingerprint.begin(), fingerprint.begin() + before, fingerprint.end());
}

}  // namespace harness::lab
