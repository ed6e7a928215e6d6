// Decides which errors of a store are definite. A definite error guarantees that the request had no effect, and never
// will. After any other error, a write may have happened.
//
// Wrongly treating an error as definite would make the checkers report a false violation. So the default lists hold
// only errors that a store returns before it executes a request.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace harness {

// Returns the Redis errors which guarantee that a request had no effect. Each entry is the first words of an error,
// such as "MOVED" or "ERR unknown command".
const std::vector<std::string>& definite_redis_errors();
// Fewer of them: a script that fails halfway keeps what it has written.
const std::vector<std::string>& definite_errors_of_redis_scripts();
bool is_redis_error(std::string_view entry);
bool names_redis_error(const std::vector<std::string>& entries, std::string_view error);

// Returns the HTTP errors which guarantee that a request had no effect. Each entry is a status, optionally followed by
// a text that the body must contain: "412", "503 no leader".
const std::vector<std::string>& definite_http_errors();
bool is_http_error(std::string_view entry);
bool names_http_error(const std::vector<std::string>& entries, int64_t status, std::string_view body);

}  // namespace harness
