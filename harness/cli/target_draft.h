// What `harness target new` has found out about a store, and the commented target file that says it.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace harness {

// All commands and values are written as in a target file, with placeholders.
struct TargetDraft {
  using Words = std::vector<std::string>;
  struct Node {
    Words command = {}, ready = {};
    std::map<std::string, std::string> environment = {};
    std::string host_name = {};
    Words aliases = {};
  };
  std::vector<Node> nodes;  // at least one
  std::string image = {}, user = {};
  std::optional<Words> entry_point = {};
  std::string data = {}, about_data = {};  // each `about_` is a comment, which says where the value comes from
  int port = 0;
  std::string about_port = {};
  std::string protocol = {};        // "redis" or "http", or else
  std::string client_program = {};  // the name of a file beside the target file
  Words left_out = {};              // of a compose file
};

// Escapes the braces that a target file would take for a placeholder.
std::string without_placeholders(const std::string& text);

std::string target_file_text(const TargetDraft& draft);
std::string client_program_text();  // in Python, with two functions to fill in

}  // namespace harness
