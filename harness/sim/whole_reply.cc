#include "harness/sim/whole_reply.h"

#include <charconv>

namespace harness::sim {

namespace {

constexpr int kDeepestReply = 8;  // the limit on arrays within arrays

// Consumes a number and the line end after it.
bool take_number(std::string_view& bytes, int64_t& number) {
  // Nearly every number is a length of one digit, for which from_chars is slow.
  if (bytes.size() > 2 && bytes[0] >= '0' && bytes[0] <= '9' && bytes.substr(1).starts_with("\r\n")) {
    number = bytes[0] - '0';
    bytes.remove_prefix(3);
    return true;
  }
  const auto [end, error] = std::from_chars(bytes.data(), bytes.data() + bytes.size(), number);
  bytes.remove_prefix(static_cast<size_t>(end - bytes.data()));
  if (error != std::errc() || !bytes.starts_with("\r\n")) return false;
  bytes.remove_prefix(2);
  return true;
}

// Consumes `length` bytes and the line end after them.
bool take_text(std::string_view& bytes, size_t length, std::string& text) {
  if (length > bytes.size() || !bytes.substr(length).starts_with("\r\n")) return false;
  text.append(bytes.data(), length);
  bytes.remove_prefix(length + 2);
  return true;
}

bool take_reply(std::string_view& bytes, Reply& reply, int depth) {
  if (bytes.empty()) return false;
  const char type = bytes.front();
  bytes.remove_prefix(1);
  if (type == '+' || type == '-') {
    reply.kind = type == '+' ? Reply::Kind::kStatus : Reply::Kind::kError;
    return take_text(bytes, bytes.find("\r\n"), reply.text);
  }
  int64_t number = 0;
  if (!take_number(bytes, number)) return false;
  if (type == ':') {
    reply.kind = Reply::Kind::kInteger;
    reply.integer = number;
    return true;
  }
  if (type != '$' && type != '*') return false;
  if (number == -1) return true;  // null
  const auto size = static_cast<size_t>(number);
  reply.kind = type == '$' ? Reply::Kind::kString : Reply::Kind::kArray;
  if (type == '$') return take_text(bytes, size, reply.text);
  if (size > bytes.size() || depth == kDeepestReply) return false;
  reply.elements.reserve(size);
  while (reply.elements.size() < size) {
    if (!take_reply(bytes, reply.elements.emplace_back(), depth + 1)) return false;
  }
  return true;
}

}  // namespace

std::optional<Reply> parse_whole_reply(std::string_view bytes) {
  Reply reply;
  if (!take_reply(bytes, reply, 0)) return std::nullopt;
  return reply;
}

}  // namespace harness::sim
