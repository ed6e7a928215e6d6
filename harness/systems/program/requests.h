// Stores that speak HTTP or Redis' protocol need no client program. Their target file gives the requests as templates,
// and says where the value is in an answer (docs/guides/targets.md).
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
    // The template of each operation's request, such as "GET /{key}", keyed by the operation.
    std::map<std::string, std::string> templates;
    // The path to the value in a JSON answer, such as "node.value". If the path is empty, the whole answer is the
    // value.
    std::string value;
    // The answers to a cas, as text or as JSON without spaces; * stands for anything. Any other is an unknown outcome.
    std::vector<std::string> swapped = {"", "OK", "ok", "1", "true"}, mismatch = {"0", "false"};
  };
  std::map<DataType, Data> data = {};  // for counters, registers, sets or logs
  // The errors which mean that a request had no effect. After any other error a write may have happened
  // (definite_errors.h).
  std::vector<std::string> definite_errors = {};
  std::vector<std::string> mismatch_errors = {};    // those which mean that a cas found another value, or none
  std::map<std::string, std::string> headers = {};  // of each request by HTTP
};

// An operation for which a target file can give a request template, and its default template for Redis' protocol. A
// workload that needs other operations needs a client program.
struct KnownRequest {
  std::string_view operation;
  std::string_view redis;
};
std::vector<KnownRequest> known_requests(std::string_view workload);

// True if one of the templates runs a script or a function in Redis.
bool sends_scripts(const Requests& requests);

// Says why `text` is not a valid template for `operation`; empty if the template is valid.
std::string template_error(Requests::Protocol protocol, std::string_view operation, const std::string& text);

// The parts of a request as a target file writes it, or none if it is malformed.
Request split_request(Requests::Protocol protocol, const std::string& text);

// Builds the store's request for an operation from its template. `line` is the operation, in the JSON format of client
// programs.
Request filled_request(const Requests& requests, DataType data, const Request& line);

// True if this answer to a read shows that the node has finished starting. An error also shows that, unless it is
// Redis' LOADING or an HTTP 5xx.
bool is_ready_answer(const Requests& requests, DataType data, const Reply& answer);
// True if `answer`, to a read, is no error or refusal.
bool is_served_read(const Requests& requests, DataType data, const Reply& answer);

// The question of a section [leader]. A client program gets `request` as the name of an operation, and answers true.
Question leader_question(Requests::Protocol protocol, const std::string& request, const std::string& answer_contains);

// Adapts a script that speaks the JSON format of client programs, by translating its requests and replies to and from
// the store's own protocol. `requests` must outlive the returned script.
std::unique_ptr<Script> template_script(const Requests& requests, DataType data, std::unique_ptr<Script> script);

}  // namespace harness
