#include "node/wire/replies.h"

#include <utility>

#include "node/wire/resp.h"

namespace node {

std::string ok_reply() {
  std::string resp;
  resp::status(resp, "OK");
  return resp;
}

std::string bulk_reply(std::string_view text) {
  std::string resp;
  resp::bulk(resp, text);
  return resp;
}

std::string error_line(std::string_view line) {
  std::string resp;
  resp::error(resp, line);
  return resp;
}

std::string error_reply(const Error& error) { return error_line(to_line(error)); }

std::string error_reply(std::string text) { return error_reply(Error{Error::Kind::kBadRequest, std::move(text)}); }

void put_pair(std::string& resp, std::string_view name, std::string_view value) {
  resp::bulk(resp, name);
  resp::bulk(resp, value);
}

void put_pair(std::string& resp, std::string_view name, int64_t value) {
  resp::bulk(resp, name);
  resp::integer(resp, value);
}

}  // namespace node
