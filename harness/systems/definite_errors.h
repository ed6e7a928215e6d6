// Which errors of a store are definite: they say that the request had no effect, and will never have one. After any
// other error a write may have happened. A write that is recorded as failed and takes effect is a violation, so the
// defaults hold only errors that are given before a request is carried out.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace harness {

// In Redis' protocol an entry is the first words of an error: "MOVED", "ERR unknown command".
const std::vector<std::string>& definite_redis_errors();
bool is_redis_error(std::string_view entry);
bool names_redis_error(const std::vector<std::string>& entries, std::string_view error);

// In HTTP an entry is a status, and perhaps a text that the body must contain: "412", "503 no leader".
const std::vector<std::string>& definite_http_errors();
bool is_http_error(std::string_view entry);
bool names_http_error(const std::vector<std::string>& entries, int64_t status, std::string_view body);

}  // namespace harness
