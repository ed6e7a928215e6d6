#include "node/commands/transaction.h"

#include <utility>

#include "node/wire/replies.h"
#include "node/wire/resp.h"

namespace node {

bool Transaction::queues(std::string_view name) const {
  return open_ && name != "MULTI" && name != "EXEC" && name != "DISCARD" && name != "WATCH" && name != "QUIT" &&
         name != "RESET";
}

std::string Transaction::queue(Words words, const Result<void>& fits) {
  if (!fits) {
    failed_ = true;
    return error_reply(fits.error());
  }
  if (size_++ == 0) first_ = std::move(words);
  std::string resp;
  resp::status(resp, "QUEUED");
  return resp;
}

std::string Transaction::command(std::string_view name) {
  if (name == "MULTI") {
    if (open_) return error_reply("MULTI calls can not be nested");
    open_ = true;
  } else if (name == "WATCH") {
    if (open_) return error_reply("WATCH inside MULTI is not allowed");
    watches_ = true;
  } else if (name == "UNWATCH") {
    watches_ = false;
  } else {
    if (!open_) return error_reply("DISCARD without MULTI");
    *this = {};
  }
  return ok_reply();
}

std::optional<Words> Transaction::exec(std::string& reply) {
  if (!open_) {
    reply = error_reply("EXEC without MULTI");
    return std::nullopt;
  }
  Transaction ended = std::exchange(*this, {});
  const auto refuse = [&reply](const std::string& why) {
    resp::error(reply, "EXECABORT Transaction discarded because " + why);
    return std::nullopt;
  };
  if (ended.failed_) return refuse("of previous errors.");
  if (ended.size_ > 1) return refuse("no operation spans several items; send its commands without MULTI");
  if (ended.size_ == 0) {
    resp::array(reply, 0);
    return std::nullopt;
  }
  if (ended.watches_)
    return refuse("keys cannot be watched: a write that another node takes is not known here at once");
  return std::move(ended.first_);
}

}  // namespace node
