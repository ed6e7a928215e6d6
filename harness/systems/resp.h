// RESP2 on the wire: requests as arrays of bulk strings, replies parsed by hiredis straight into Reply.
#pragma once

#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "harness/systems/system.h"
#include "harness/systems/wire.h"

struct redisReader;

namespace harness {

void append_request(std::string& out, const Request& request);

class ReplyReader final : public WireReader {
 public:
  ReplyReader();
  ~ReplyReader() override;
  ReplyReader(const ReplyReader&) = delete;
  ReplyReader& operator=(const ReplyReader&) = delete;

  void feed(std::string_view bytes) override;
  std::expected<std::optional<Reply>, std::string> next() override;
  bool has_rest() const override;

 private:
  struct Free {
    void operator()(redisReader* reader) const;
  };
  std::unique_ptr<redisReader, Free> reader_;
};

}  // namespace harness
