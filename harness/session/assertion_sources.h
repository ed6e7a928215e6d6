// Finds assertions in what a store writes: in the output of an Antithesis SDK, and in its log.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/cluster/assertions.h"
#include "checkers/cluster/line_pattern.h"
#include "harness/systems/system.h"

namespace harness {

// Reads one file of an SDK. These files are not strict JSON Lines:
//
//   Python               writes NaN, Infinity, half surrogate pairs, repeated keys, and any value as a condition.
//                        Up to version 0.1.17 it indents each object over many lines
//   C++                  writes nan, inf, and the raw bytes of strings
//   Python, Java, Rust   write an object and its line end apart, so two threads can put two objects on one line
//
// So only the few fields that decide are parsed. Of all others, the reader merely finds the end.
class SdkOutput {
 public:
  explicit SdkOutput(std::string process) : process_(std::move(process)) {}

  // Returns the assertions that this line completes. At the end of the file, pass an empty line.
  std::vector<checkers::Assertion> read(const std::string& line);
  const std::string& first_unreadable() const { return first_unreadable_; }  // a printable excerpt, or ""

 private:
  void note_unreadable(std::string_view text);

  std::string process_;
  std::string indented_;  // the lines so far of an indented object
  std::string first_unreadable_;
};

// The patterns in [log] of a target file.
class LogPatterns {
 public:
  explicit LogPatterns(const Traits& traits);

  bool empty() const { return patterns_.empty(); }
  std::vector<checkers::Assertion> read(const std::string& process, const std::string& line) const;
  std::vector<checkers::Assertion> awaited() const;  // one for each pattern that should match sometimes

 private:
  struct Pattern {
    Pattern(const std::string& text, bool forbidden);
    checkers::CompiledPattern compiled;
    bool is_forbidden;
    std::string name;
  };
  std::deque<Pattern> patterns_;
};

// Removes carriage returns, and the zeros that appear when one of two writers has emptied their file.
std::string without_padding(std::string line);

}  // namespace harness
