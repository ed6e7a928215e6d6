#include "harness/systems/definite_errors.h"

#include <algorithm>
#include <cctype>

namespace harness {
namespace {

constexpr size_t kStatusDigits = 3;

// Matches whole words only: "MOVED" matches "MOVED 7 10.0.0.2:7001", but "BUSY" does not match "BUSYGROUP".
bool begins_with_words(std::string_view text, std::string_view words) {
  if (!text.starts_with(words)) return false;
  return text.size() == words.size() || std::isalnum(static_cast<unsigned char>(text[words.size()])) == 0;
}

}  // namespace

// Redis returns these before it runs a script, or before the script's first write.
const std::vector<std::string>& definite_errors_of_redis_scripts() {
  static const std::vector<std::string> kErrors = {// Another node has to be asked.
                                                   "MOVED", "ASK", "READONLY",
                                                   // The node accepts no requests of this kind at the moment.
                                                   "LOADING", "CLUSTERDOWN", "MASTERDOWN", "NOREPLICAS", "MISCONF",
                                                   "OOM", "BUSY", "ERR max number of clients reached",
                                                   // The request as a whole is wrong, or not allowed.
                                                   "CROSSSLOT", "NOSCRIPT", "NOAUTH", "DENIED", "ERR unknown command"};
  return kErrors;
}

// TIMEOUT, TRYAGAIN and a plain ERR are not in this list. Proxies and replicated stores return them after forwarding a
// write whose outcome they do not know.
const std::vector<std::string>& definite_redis_errors() {
  static const std::vector<std::string> kErrors = [] {
    std::vector<std::string> errors = definite_errors_of_redis_scripts();
    errors.insert(errors.end(), {"WRONGTYPE", "NOPERM", "ERR wrong number of arguments", "ERR syntax error",
                                 "ERR value is not an integer", "ERR increment or decrement would overflow"});
    return errors;
  }();
  return kErrors;
}

bool is_redis_error(std::string_view entry) {
  return !entry.empty() && entry.front() != '-' && entry.front() != ' ' && entry.back() != ' ';
}

bool names_redis_error(const std::vector<std::string>& entries, std::string_view error) {
  return std::any_of(entries.begin(), entries.end(),
                     [error](const std::string& entry) { return begins_with_words(error, entry); });
}

// These statuses are left out, because the write may have happened:
//   302, 303  may point to the result of the write
//   408, 499  only say that somebody stopped waiting
//   409       replicated stores return it when only some replicas took the write
//   all 5xx
const std::vector<std::string>& definite_http_errors() {
  static const std::vector<std::string> kErrors = {"301", "307", "308", "400", "401", "403", "404", "405", "410",
                                                   "411", "412", "413", "414", "415", "421", "422", "429", "431"};
  return kErrors;
}

bool is_http_error(std::string_view entry) {
  const std::string_view status = entry.substr(0, entry.find(' '));
  return status.size() == kStatusDigits && status.find_first_not_of("0123456789") == std::string_view::npos &&
         status >= "300" && status <= "599";
}

bool names_http_error(const std::vector<std::string>& entries, int64_t status, std::string_view body) {
  return std::any_of(entries.begin(), entries.end(), [&](std::string_view entry) {
    const std::string_view text = entry.substr(std::min(entry.size(), kStatusDigits + 1));
    return entry.substr(0, kStatusDigits) == std::to_string(status) && body.find(text) != std::string_view::npos;
  });
}

}  // namespace harness
