// Why a request failed. The kind becomes the prefix of the error reply, which tells the client whether the request may
// have taken effect.
#pragma once

#include <expected>
#include <string>

namespace node {

struct Error {
  enum class Kind {
    kBadRequest,   // -ERR: the request is wrong; nothing happened
    kWrongType,    // -WRONGTYPE: the key holds another type; nothing happened
    kTooBig,       // -TOOBIG: over a limit; nothing happened
    kUnavailable,  // -UNAVAIL: too few nodes are reachable; no node received the write
    kBusy,         // -BUSY: overloaded; nothing happened
    kTimeout,      // -TIMEOUT: unknown whether it happened
  };
  Kind kind = Kind::kBadRequest;
  std::string text;
};

template <typename T>
using Result = std::expected<T, Error>;

// The error as a RESP error line, without the leading '-'.
std::string to_line(const Error& error);

}  // namespace node
