// Talks in JSON to a program that answers each line with a line.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "harness/base/line_program.h"

namespace harness {

// The answer is a JSON object. The error names the program and what it did wrong.
std::expected<nlohmann::json, std::string> ask_json(LineProgram& program, const std::string& request,
                                                    bool last = false);
// The error for an answer with the wrong content: "PROGRAM answered ANSWER to REQUEST: why".
std::string complaint(const LineProgram& program, const nlohmann::json& answer, const nlohmann::json& request,
                      const std::string& why);

}  // namespace harness
