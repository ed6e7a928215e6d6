// A program that is asked in JSON: one line to its standard input, one line back from its standard output.
#pragma once

#include <chrono>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "harness/base/line_reader.h"
#include "harness/base/subprocess.h"

namespace harness {

class JsonProgram {
 public:
  // argv[0] is searched on PATH. The program and its descendants end with the object. One that leaves a request without
  // an answer for longer than `patience` is not asked again.
  static tl::expected<std::unique_ptr<JsonProgram>, std::string> start(const std::vector<std::string>& argv,
                                                                       std::chrono::milliseconds patience);

  // The answer is an object. Its error names the program, and what it did wrong.
  tl::expected<nlohmann::json, std::string> ask(const nlohmann::json& request);
  // "PROGRAM answered ANSWER to REQUEST: why", for an object that does not say what was asked for.
  std::string complaint(const nlohmann::json& answer, const nlohmann::json& request, const std::string& why) const;

 private:
  JsonProgram(std::string name, Subprocess program, Fd in, Fd out, std::chrono::milliseconds patience);
  tl::unexpected<std::string> given_up(const std::string& why);

  const std::string name_;
  Subprocess program_;
  const Fd in_;
  LineReader out_;
  const std::chrono::milliseconds patience_;
  std::vector<std::string> lines_;  // read, and not yet taken as answers
  std::string given_up_;            // why; empty: it has not been
};

}  // namespace harness
