// Encoders for replies, and parts of replies, that many commands share.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "node/base/error.h"

namespace node {

std::string ok_reply();
std::string error_line(std::string_view line);  // for an error whose first word is in `line` already
std::string bulk_reply(std::string_view text);
std::string error_reply(const Error& error);
std::string error_reply(std::string text);  // encodes "-ERR text", the reply to a wrong request

// Appends a name and its value as two elements of an array.
void put_pair(std::string& resp, std::string_view name, std::string_view value);
void put_pair(std::string& resp, std::string_view name, int64_t value);

}  // namespace node
