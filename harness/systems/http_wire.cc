// An HTTP/1.1 client, with the parser of Boost.Beast. Each connection carries one request, so a late answer cannot be
// mistaken for the answer to the next request.
#include <fmt/format.h>

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "harness/systems/wire.h"

namespace harness {
namespace {

namespace beast = boost::beast;

void append_http(const std::map<std::string, std::string>& own, std::string& out, const Request& request,
                 const std::string& address) {
  const std::string& body = request.at(2);
  std::map<std::string, std::string, beast::iless> headers(own.begin(), own.end());
  headers.insert({{"Host", address}, {"Accept", "application/json"}, {"Connection", "close"}});
  if (!body.empty()) headers.emplace("Content-Type", "application/json");
  out += fmt::format("{} {} HTTP/1.1\r\n", request[0], request[1]);
  for (const auto& [name, value] : headers) out += fmt::format("{}: {}\r\n", name, value);
  // Some servers refuse a GET that has a length, and some a PUT that has none.
  if (!body.empty() || request[0] == "PUT" || request[0] == "POST")
    out += fmt::format("Content-Length: {}\r\n", body.size());
  out += "\r\n" + body;
}

class HttpReader : public WireReader {
 public:
  HttpReader() { expect_response(); }

  void feed(std::string_view bytes) override {
    unread_.append(bytes);
    // Small servers omit the space after the status, which the parser insists on.
    constexpr size_t kAfterStatus = std::string_view("HTTP/1.1 200").size();
    if (!parser_->is_header_done() && unread_.starts_with(kVersion) && unread_.find('\r') == kAfterStatus)
      unread_.insert(kAfterStatus, " ");
  }

  std::expected<std::optional<Reply>, std::string> next() override {
    constexpr unsigned kFirstFinalStatus = 200;
    if (!parser_->got_some() && !kVersion.starts_with(unread_.substr(0, kVersion.size())))
      return std::unexpected(std::string("broken reply: the response is not HTTP"));
    while (!unread_.empty() && !parser_->is_done()) {
      beast::error_code error;
      unread_.erase(0, parser_->put(boost::asio::buffer(unread_), error));
      if (error == beast::http::error::need_more) break;
      is_too_long_ = error == beast::http::error::body_limit || error == beast::http::error::header_limit;
      if (is_too_long_)
        return std::unexpected(std::string("the response is longer than 64 MiB, or its head longer than 60 KiB"));
      if (error) return std::unexpected("broken reply: " + error.message());
      if (parser_->is_done() && parser_->get().result_int() < kFirstFinalStatus) expect_response();
    }
    return parser_->is_done() ? std::optional(reply()) : std::nullopt;
  }

  std::optional<Reply> at_end() override {
    return parser_->is_header_done() && parser_->need_eof() ? std::optional(reply()) : std::nullopt;
  }

  bool has_rest() const override { return true; }
  bool is_garbled() const override { return !is_too_long_; }

 private:
  static constexpr std::string_view kVersion = "HTTP/1.";

  void expect_response() {
    parser_.emplace();
    parser_->body_limit(uint64_t{64} << 20);
    parser_->header_limit(60 << 10);
  }

  Reply reply() const {
    const auto& response = parser_->get();
    Reply reply{Reply::Kind::kString, response.body(), response.result_int(), {}, !parser_->is_done()};
    if (const auto location = response[beast::http::field::location]; !location.empty())
      reply.elements.emplace_back().text.assign(location.data(), location.size());
    return reply;
  }

  std::optional<beast::http::response_parser<beast::http::string_body>> parser_;
  std::string unread_;
  bool is_too_long_ = false;
};

}  // namespace

Wire http_wire(const std::map<std::string, std::string>& headers) {
  return {std::bind_front(append_http, headers),
          []() -> std::unique_ptr<WireReader> { return std::make_unique<HttpReader>(); }};
}

}  // namespace harness
