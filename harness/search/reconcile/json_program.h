// A child program that answers requests: one line of JSON to its standard input, one line back from its standard
// output.
#pragma once

#include <chrono>
#include <functional>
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
  struct Options {
    std::string name = {};                 // the program's name in error messages; empty: argv[0]
    bool quiet = false;                    // discard the program's standard error
    std::function<bool()> cancelled = {};  // polled while waiting; true ends the wait with an error
  };
  // argv[0] is searched on PATH. The program and its descendants are killed by the destructor. If an answer takes
  // longer than `timeout` (as ProgramTimer counts), that request and all later ones fail.
  static tl::expected<std::unique_ptr<JsonProgram>, std::string> start(const std::vector<std::string>& argv,
                                                                       std::chrono::milliseconds timeout,
                                                                       Options options);
  static tl::expected<std::unique_ptr<JsonProgram>, std::string> start(const std::vector<std::string>& argv,
                                                                       std::chrono::milliseconds timeout) {
    return start(argv, timeout, {});
  }

  // The answer is a JSON object. The error names the program and what it did wrong.
  tl::expected<nlohmann::json, std::string> ask(const nlohmann::json& request);
  // Like ask(), for a request that is JSON text already. With `last`, the program's input is closed after the request.
  tl::expected<nlohmann::json, std::string> ask_line(const std::string& request, bool last = false);
  // The error for an answer with the wrong content: "PROGRAM answered ANSWER to REQUEST: why".
  std::string complaint(const nlohmann::json& answer, const nlohmann::json& request, const std::string& why) const;
  bool timed_out() const { return timed_out_; }

 private:
  JsonProgram(std::string name, Subprocess program, Fd in, Fd out, std::chrono::milliseconds timeout, Options options);
  tl::expected<std::string, std::string> exchange(const std::string& request, bool last);
  tl::unexpected<std::string> give_up(const std::string& why);

  const std::string name_;
  Subprocess program_;
  Fd in_;
  LineReader out_;
  const std::chrono::milliseconds timeout_;
  const Options options_;
  std::vector<std::string> lines_;  // lines that the program wrote and that are not yet taken as answers
  std::string given_up_;            // why the program is no longer asked, or empty
  bool timed_out_ = false;
};

// Cuts a text that is longer than `bytes`, and appends "…". Used for quoting in error messages.
std::string abbreviated(const std::string& text, size_t bytes = 400);

}  // namespace harness
