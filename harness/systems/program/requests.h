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

// The operations on a kind of data, each with the request that stores with Redis' protocol take. None: it needs a
// client program.
struct KnownRequest {
  std::string_view operation;
  std::string_view redis;
};
std::vector<KnownRequest> known_requests(std::string_view data);

// Why this can be no template of that operation; empty if it can.
std::string template_error(Requests::Protocol protocol, std::string_view operation, const std::string& text);

// An operation as the store takes it: `line` is what a client program would be told.
Request filled_request(const Requests& requests, std::string_view data, const Request& line);
// What a client program would answer.
Reply read_answer(const Requests& requests, std::string_view data, bool reads, const Reply& answer);

// Does this answer to a read come from a node that has finished starting? One that refuses the read may have.
bool is_ready_answer(const Requests& requests, std::string_view data, const Reply& answer);

// A script for a client program, spoken to the store itself. `requests` outlives it.
std::unique_ptr<Script> template_script(const Requests& requests, std::string_view data,
                                        std::unique_ptr<Script> script);

}  // namespace harness
