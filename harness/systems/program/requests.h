// Stores that speak HTTP or Redis' protocol need no client program: their target file has the requests as templates,
// and says where an answer has the value (docs/targets.md).
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/system.h"

namespace harness {

struct Requests {
  enum class Protocol { kNone, kHttp, kRedis } protocol = Protocol::kNone;
  struct Data {
    std::map<std::string, std::string> templates;  // by operation: "GET /{key}"
    std::string value;                             // path in an answer of JSON: "node.value"; empty: all of it
  };
  std::map<std::string, Data> data = {};          // by what a key holds: counter, register, set
  std::vector<std::string> definite_errors = {};  // after any other error a write may have happened (definite_errors.h)
};

// The operations on a kind of data, each with its default request in Redis' protocol. Data without any needs a client
// program.
struct KnownRequest {
  std::string_view operation;
  std::string_view redis;
};
std::vector<KnownRequest> known_requests(std::string_view data);

// Why `text` is not a valid template for that operation; empty if it is.
std::string template_error(Requests::Protocol protocol, std::string_view operation, const std::string& text);

// Fills in the template for an operation. `line` is the JSON that a client program would get for it.
Request filled_request(const Requests& requests, std::string_view data, const Request& line);
// Converts the store's answer into the JSON that a client program would return.
Reply read_answer(const Requests& requests, std::string_view data, bool reads, const Reply& answer);

// True if this answer to a read shows that the node has finished starting. A refusal can show that too.
bool is_ready_answer(const Requests& requests, std::string_view data, const Reply& answer);

// Wraps a script for a client program, so that it talks to the store directly. `requests` must outlive it.
std::unique_ptr<Script> template_script(const Requests& requests, std::string_view data,
                                        std::unique_ptr<Script> script);

}  // namespace harness
