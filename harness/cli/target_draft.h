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
  template <typename T>
  struct Explained {
    T value = {};
    std::string about = {};  // a comment, which says where the value comes from
    bool is_guess = false;
    bool operator==(const Explained& other) const { return value == other.value; }
  };
  struct Role {
    std::string name = {}, image = {}, user = {};
    size_t nodes = 1;
    Words after = {};
    bool serves_clients = false, is_restarted = false, is_job = false;
  };
  struct Node {
    Words command = {}, ready = {};
    std::map<std::string, std::string> environment = {};
    std::string host_name = {};
    Words aliases = {};
    std::optional<Words> entry_point = {};
    std::string working_directory = {};
    Explained<Words> data = {};
    Explained<int> port = {};
    std::map<std::string, std::string> mounts = {};  // paths of the machine, by their path in the image
    Role role = {};                                  // if it has a name, this stands for all nodes of that role
  };
  std::vector<Node> nodes;  // at least one
  std::string image = {}, user = {};
  std::string protocol = {};        // "redis" or "http", or else
  std::string client_program = {};  // the name of a file beside the target file
  Words left_out = {};              // of a compose file

  bool has_roles() const { return !nodes.front().role.name.empty(); }
};

// Escapes the braces that a target file would take for a placeholder.
std::string without_placeholders(const std::string& text);

std::string data_line(const TargetDraft::Words& folders);  // such as: data = "/data"
std::string target_file_text(const TargetDraft& draft);

}  // namespace harness
