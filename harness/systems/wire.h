// How a connection over TCP writes requests and reads replies: by Redis' protocol (resp.h), or by HTTP.
#pragma once

#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <functional>
#include <map>
#include "harness/systems/system.h"

namespace harness {

class WireReader {
 public:
  virtual ~WireReader() = default;
  virtual void feed(std::string_view bytes) = 0;
  // The next reply, if it has arrived whole. An error means that the protocol was violated, and that the connection can
  // no longer be used.
  virtual std::expected<std::optional<Reply>, std::string> next() = 0;
  // After an error: true if it is the node's fault, and no limit of the harness.
  virtual bool is_garbled() const { return true; }
  // Called when the node has closed the connection. Returns the last reply, if the protocol marks the end of a reply by
  // closing.
  virtual std::optional<Reply> at_end() { return std::nullopt; }
  // Called after a reply. True if the connection cannot be reused, because it has extra bytes or serves only one
  // request.
  virtual bool has_rest() const = 0;
};

struct Wire {
  // `address` is the node's IP:PORT.
  std::function<void(std::string& out, const Request& request, const std::string& address)> append;
  std::unique_ptr<WireReader> (*reader)();
};

const Wire& resp_wire();
// The Wire for HTTP. A request is {method, path, body}, and each request gets its own connection. A reply has its
// status in `integer`, and its body in `text`. If there is a header Location, it is the reply's only element.
// `headers` are sent with each request, and replace the usual ones of the same names.
Wire http_wire(const std::map<std::string, std::string>& headers = {});

}  // namespace harness
