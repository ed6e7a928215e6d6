#include "harness/systems/resp.h"

#include <hiredis/read.h>

#include <charconv>
#include <utility>

namespace harness {
namespace {

// Returns where to store the next parsed element. hiredis parses depth first, so the enclosing array has already
// reserved room for the element. Only the outermost Reply is allocated here; next() takes ownership of it.
Reply* place(const redisReadTask* task) {
  if (task->parent == nullptr) return new Reply;
  auto* parent = static_cast<Reply*>(task->parent->obj);
  return &parent->elements[static_cast<size_t>(task->idx)];
}

void* create_string(const redisReadTask* task, char* text, size_t length) {
  Reply* reply = place(task);
  reply->kind = task->type == REDIS_REPLY_ERROR    ? Reply::Kind::kError
                : task->type == REDIS_REPLY_STATUS ? Reply::Kind::kStatus
                                                   : Reply::Kind::kString;
  reply->text.assign(text, length);
  return reply;
}

void* create_array(const redisReadTask* task, size_t elements) {
  // The maximum length of an array in a reply. The limit is far above any real reply, and keeps a corrupt length from
  // allocating 150 GB. Above the limit this callback returns null, which makes hiredis fail the reply.
  constexpr size_t kMostElements = 1'000'000;
  if (elements > kMostElements) return nullptr;
  Reply* reply = place(task);
  reply->kind = Reply::Kind::kArray;
  reply->elements.resize(elements);
  return reply;
}

void* create_integer(const redisReadTask* task, long long value) {
  Reply* reply = place(task);
  reply->kind = Reply::Kind::kInteger;
  reply->integer = value;
  return reply;
}

void* create_nil(const redisReadTask* task) {
  Reply* reply = place(task);
  reply->kind = Reply::Kind::kNull;
  return reply;
}

void free_reply(void* root) { delete static_cast<Reply*>(root); }

// Handles both hiredis 0.14 and 1.x. Since 1.0, array lengths are a size_t, and there are callbacks for RESP3's doubles
// and booleans.
template <typename Functions>
Functions all_functions() {
  Functions all{};
  all.createString = create_string;
  all.createArray = [](const redisReadTask* task, auto elements) {
    return create_array(task, static_cast<size_t>(elements));
  };
  all.createInteger = create_integer;
  all.createNil = create_nil;
  all.freeObject = free_reply;
  if constexpr (requires { all.createDouble; }) {
    all.createDouble = [](const redisReadTask* task, double, char* text, size_t length) {
      return create_string(task, text, length);
    };
    all.createBool = [](const redisReadTask* task, int value) { return create_integer(task, value); };
  }
  return all;
}

redisReplyObjectFunctions functions = all_functions<redisReplyObjectFunctions>();

void append_header(std::string& out, char kind, size_t number) {
  char digits[20];
  const auto end = std::to_chars(digits, digits + sizeof digits, number).ptr;
  out += kind;
  out.append(digits, end);
  out += "\r\n";
}

}  // namespace

void append_request(std::string& out, const Request& request) {
  append_header(out, '*', request.size());
  for (const std::string& argument : request) {
    append_header(out, '$', argument.size());
    out += argument;
    out += "\r\n";
  }
}

ReplyReader::ReplyReader() : reader_(redisReaderCreateWithFunctions(&functions)) {}
ReplyReader::~ReplyReader() = default;
void ReplyReader::Free::operator()(redisReader* reader) const { redisReaderFree(reader); }

void ReplyReader::feed(std::string_view bytes) { redisReaderFeed(reader_.get(), bytes.data(), bytes.size()); }

std::expected<std::optional<Reply>, std::string> ReplyReader::next() {
  void* root = nullptr;
  if (redisReaderGetReply(reader_.get(), &root) != REDIS_OK) {
    return std::unexpected(std::string("broken reply: ") + reader_->errstr);
  }
  if (root == nullptr) return std::nullopt;
  const std::unique_ptr<Reply> owned(static_cast<Reply*>(root));
  return std::move(*owned);
}

bool ReplyReader::has_rest() const { return reader_->pos < reader_->len; }

const Wire& resp_wire() {
  static const Wire wire = {
      [](std::string& out, const Request& request, const std::string&) { append_request(out, request); },
      []() -> std::unique_ptr<WireReader> { return std::make_unique<ReplyReader>(); }};
  return wire;
}

}  // namespace harness
