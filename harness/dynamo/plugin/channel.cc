#include "harness/dynamo/plugin/channel.h"

#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstring>

namespace harness::isolated {

namespace {

using Length = uint32_t;
constexpr Length kLongestFrame = 64u << 20;
constexpr size_t kSmallChunk = 4u << 10, kChunk = 64u << 10;

void append_field(std::string& bytes, std::string_view field) {
  const auto length = static_cast<Length>(field.size());
  bytes.append(reinterpret_cast<const char*>(&length), sizeof length).append(field);
}

Length length_at(const char* bytes) {
  Length length = 0;
  std::memcpy(&length, bytes, sizeof length);
  return length;
}

}  // namespace

std::string pack(const Fields& fields) {
  std::string bytes;
  for (const std::string& field : fields) append_field(bytes, field);
  return bytes;
}

Fields unpack(std::string_view bytes) {
  Fields fields;
  while (bytes.size() >= sizeof(Length)) {
    fields.emplace_back(bytes.substr(sizeof(Length), length_at(bytes.data())));
    bytes.remove_prefix(sizeof(Length) + fields.back().size());
  }
  return fields;
}

uint64_t number_in(const std::string& field) {
  uint64_t number = 0;
  std::from_chars(field.data(), field.data() + field.size(), number);
  return number;
}

Fields fields_of(const plugin::Message& message) {
  Fields fields{message.kind, message.key, message.state};
  for (const uint64_t number : message.numbers) fields.push_back(std::to_string(number));
  return fields;
}

plugin::Message message_in(const std::string& packed) {
  const Fields fields = unpack(packed);
  plugin::Message message{fields.at(0), fields.at(1), fields.at(2)};
  for (size_t i = 3; i < fields.size(); ++i) message.numbers.push_back(number_in(fields[i]));
  return message;
}

void Channel::send(Op op, const Fields& fields) {
  append_field(unsent_, static_cast<char>(op) + pack(fields));
  if (unsent_.size() > kChunk) flush();
}

void Channel::flush() {
  for (std::string_view rest = unsent_; !rest.empty();) {
    const ssize_t sent = ::send(out_.get(), rest.data(), rest.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno != EINTR) break;  // the next receive() reports the failure
    if (sent > 0) rest.remove_prefix(static_cast<size_t>(sent));
  }
  unsent_.clear();
}

bool Channel::read_at_least(size_t bytes) {
  while (received_.size() - taken_ < bytes) {
    received_.erase(0, std::exchange(taken_, 0));
    chunk_.resize(std::max(chunk_.size(), std::clamp(bytes, kSmallChunk, kChunk)));
    const ssize_t got = ::recv(in_.get(), chunk_.data(), chunk_.size(), 0);
    timed_out_ = got < 0 && errno == EAGAIN;
    if (got > 0) received_.append(chunk_, 0, static_cast<size_t>(got));
    if (got == 0 || (got < 0 && errno != EINTR)) return false;
  }
  return true;
}

std::optional<Frame> Channel::receive() {
  flush();
  if (!read_at_least(sizeof(Length))) return std::nullopt;
  const Length length = length_at(received_.data() + taken_);
  if (length == 0 || length > kLongestFrame || !read_at_least(sizeof(Length) + length)) return std::nullopt;
  const std::string_view bytes = std::string_view(received_).substr(taken_ + sizeof(Length), length);
  taken_ += sizeof(Length) + length;
  return Frame{static_cast<Op>(bytes.front()), unpack(bytes.substr(1))};
}

}  // namespace harness::isolated
