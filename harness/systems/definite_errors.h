// Which errors of a store are definite. A definite error says that the request had no effect, and will never have one.
// After any other error a write may have happened. A write that is recorded as failed but takes effect is a violation,
// so the default lists hold only errors that a store gives before it carries out a request.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace harness {

// The definite errors of Redis' protocol. Each entry is the first words of an error: "MOVED", "ERR unknown command".
const std::vector<std::string>& definite_redis_errors();
bool is_redis_error(std::string_view entry);
bool names_redis_error(const std::vector<std::string>& entries, std::string_view error);

// The definite errors of HTTP. Each entry is a status, optionally followed by a text that the body must contain: "412",
// "503 no leader".
const std::vector<std::string>& definite_http_errors();
bool is_http_error(std::string_view entry);
bool names_http_error(const std::vector<std::string>& entries, int64_t status, std::string_view body);

}  // namespace harness
