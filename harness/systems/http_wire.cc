// A minimal HTTP/1.0 client. Every server understands HTTP/1.0. Each connection carries one request, so a late answer
// cannot be mistaken for the answer to the next request.
#include <fmt/format.h>
#include <strings.h>

#include <charconv>

#include "harness/systems/wire.h"

namespace harness {
namespace {

constexpr size_t kLongestAnswer = 64u << 20;

void append_http(std::string& out, const Request& request) {
  const std::string& body = request.at(2);
  out += fmt::format("{} {} HTTP/1.0\r\nAccept: application/json\r\n", request[0], request[1]);
  // Content-Length is sent only with a body, because some servers refuse a GET that has this header.
  if (!body.empty()) out += fmt::format("Content-Type: application/json\r\nContent-Length: {}\r\n", body.size());
  out += "\r\n" + body;
}

class HttpReader : public WireReader {
 public:
  void feed(std::string_view bytes) override { text_.append(bytes); }

  tl::expected<std::optional<Reply>, std::string> next() override {
    if (text_.size() > kLongestAnswer) return tl::unexpected(std::string("the response is longer than 64 MiB"));
    if (body_ == 0) {
      if (std::string error = read_head(); !error.empty()) return tl::unexpected(error);
      if (body_ == 0) return std::nullopt;
    }
    if (!length_ || text_.size() - body_ < *length_) return std::nullopt;
    return reply(*length_);
  }
  std::optional<Reply> at_end() override {
    if (body_ == 0 || length_) return std::nullopt;
    Reply last = reply(text_.size() - body_);
    last.ends_with_connection = true;
    return last;
  }
  bool has_rest() const override { return true; }
  bool is_garbled() const override { return garbled_; }

 private:
  std::string garbled(const std::string& why) {
    garbled_ = true;
    return "broken reply: " + why;
  }

  Reply reply(size_t length) const {
    Reply reply;
    reply.kind = Reply::Kind::kString;
    reply.integer = status_;
    reply.text = text_.substr(body_, length);
    if (!location_.empty()) reply.elements.emplace_back().text = location_;
    return reply;
  }

  // Parses the head once it is complete. Returns an error, or "".
  std::string read_head() {
    constexpr std::string_view kVersion = "HTTP/1.", kEnd = "\r\n\r\n";
    constexpr size_t kStatus = 9;  // the offset of the status, after "HTTP/1.0 "
    constexpr int kNoContent = 204, kNotModified = 304;
    if (text_.compare(0, kVersion.size(), kVersion, 0, text_.size()) != 0) return garbled("the response is not HTTP");
    const size_t end = text_.find(kEnd);
    if (end == std::string::npos) return "";
    if (std::from_chars(text_.data() + kStatus, text_.data() + end, status_).ec != std::errc()) {
      return garbled("the response has no status code");
    }
    if (status_ == kNoContent || status_ == kNotModified) length_ = 0;
    for (size_t line = text_.find("\r\n"); line < end; line = text_.find("\r\n", line + 2)) {
      if (const std::string_view value = value_of("content-length:", line + 2); !value.empty()) {
        size_t length = 0;
        const auto read = std::from_chars(value.data(), value.data() + value.size(), length);
        if (read.ec != std::errc()) return garbled("Content-Length is not a number");
        length_ = length;
      }
      if (const std::string_view value = value_of("location:", line + 2); !value.empty()) location_ = value;
      if (!value_of("transfer-encoding:", line + 2).empty()) {
        return "the response uses chunked encoding, which HTTP/1.0 does not support";
      }
    }
    body_ = end + kEnd.size();
    return "";
  }

  // The value of the header that begins at offset `line`, if that header is called `name`.
  std::string_view value_of(std::string_view name, size_t line) const {
    if (strncasecmp(text_.data() + line, name.data(), name.size()) != 0) return {};
    const size_t begin = text_.find_first_not_of(' ', line + name.size());
    return std::string_view(text_).substr(begin, text_.find("\r\n", begin) - begin);
  }

  bool garbled_ = false;
  std::string text_;
  size_t body_ = 0;  // the offset of the body; 0 until the head is complete
  int64_t status_ = 0;
  std::optional<size_t> length_;
  std::string location_;
};

}  // namespace

const Wire& http_wire() {
  static const Wire wire = {append_http,
                            []() -> std::unique_ptr<WireReader> { return std::make_unique<HttpReader>(); }};
  return wire;
}

}  // namespace harness
