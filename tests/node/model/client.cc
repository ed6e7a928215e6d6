#include "tests/node/model/client.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <limits>

namespace node::model {

namespace {

template <typename List>
auto chosen(const List& list, size_t choice) {
  return list[choice % list.size()];
}

void refuse(Request& request, bool condition, const char* error) {
  if (condition && request.refusal.empty()) request.refusal = error;
}

void add_context(Request& request, const Call& call, const Model& model) {
  if (request.form->type == Type::kPlain) {
    const std::vector<Token> tokens = model.tokens(request.key);
    if (!tokens.empty()) request.token = call.choice % 2 == 0 ? tokens.back() : chosen(tokens, call.choice / 2);
    if (request.token) request.words.insert(request.words.end(), {"CTX", request.token->text});
    return;
  }
  std::vector<std::string> tags = model.tags(request.key, request.text);
  if (tags.empty()) return;
  tags.resize(1 + call.choice % tags.size());
  request.words.insert(request.words.end(), {"CTX", fmt::format("{}", fmt::join(tags, ","))});
  request.tags = std::move(tags);
}

}  // namespace

Client::Client(const Plan& plan, Store& store) : store_(store) {
  for (const Plan::Key& key : plan.keys) {
    keys_.push_back(bytes(key.name, kMaxKeyBytes - 1, {}) + std::to_string(keys_.size()));
  }
}

std::string Client::bytes(const Text& text, size_t limit, const Snapshot& snapshot) const {
  const auto variant = static_cast<size_t>(text.variant);
  const size_t length = std::min(chosen(std::array<size_t, 3>{24, 700, 9000}, variant), limit);
  switch (text.kind) {
    case Text::Kind::kWord:
      return chosen(std::array{"milk", "eggs", "lin"}, variant);
    case Text::Kind::kNumber:
      return chosen(std::array{"0", "-17", "9223372036854775807"}, variant);
    case Text::Kind::kProtocol:
      return chosen(std::array{"", "\r\n*1\r\n$4\r\nPING\r\n", "-TIMEOUT {\xff\xfe}"}, variant);
    case Text::Kind::kZeros:
      return std::string(length, '\0');
    case Text::Kind::kIntegers: {
      std::string integers;
      for (uint64_t n = 1; integers.size() + sizeof n <= length; ++n)
        integers.append(reinterpret_cast<const char*>(&n), sizeof n);
      return integers;
    }
    case Text::Kind::kStoredFile:
      return store_.stored_file(variant).substr(0, limit);
    case Text::Kind::kSnapshot:
      return snapshot.bytes.substr(0, limit);
    case Text::Kind::kLargest:
    case Text::Kind::kTooLarge:
      return std::string(limit + (text.kind == Text::Kind::kTooLarge), static_cast<char>('a' + variant));
  }
  return "";
}

Request Client::request(const Call& call, const Model& model, const Snapshot& snapshot) {
  Request request;
  request.form = call.form;
  request.key = keys_[call.key];
  request.words = {call.form->name, request.key};
  if (call.form->name == "ECHO") {
    request.redis_words = request.words;
    return request;
  }
  const bool is_identified = call.options.contains("ID");
  const auto retry = to_retry_.find({request.key, call.choice % 2 == 0 ? "ann" : "bob"});
  if (is_identified && call.choice % 5 == 0 && retry != to_retry_.end() && !store_.is_degraded()) return retry->second;

  refuse(request, request.key.size() > kMaxKeyBytes, "TOOBIG");
  add_arguments(request, call, snapshot);
  const Words fixed = request.words;
  if (call.options.contains("CTX")) add_context(request, call, model);
  refuse(request, call.form->name == "VDEL" && !request.token, "ERR");
  if ((request.with_tags = call.options.contains("WITHTAGS"))) request.words.emplace_back("withtags");
  if (is_identified) add_id(request, call);
  if (call.form->in_redis && request.words.size() == fixed.size()) request.redis_words = fixed;
  add_common_options(request, call);
  // A write that may be refused now would be executed by its retry, perhaps after later ones of its session.
  if (request.id && store_.is_degraded()) to_retry_.erase({request.key, request.id->session});
  if (request.id && !store_.is_degraded()) to_retry_[{request.key, request.id->session}] = request;
  return request;
}

void Client::add_arguments(Request& request, const Call& call, const Snapshot& snapshot) const {
  using Arguments = Form::Arguments;
  const Arguments arguments = call.form->arguments;
  if (arguments == Arguments::kValue) {
    request.words.push_back(request.text = bytes(call.text, kMaxValueBytes, snapshot));
    refuse(request, request.text.size() > kMaxValueBytes, "TOOBIG");
  } else if (arguments == Arguments::kItem || arguments == Arguments::kItemAndQuantity) {
    request.words.push_back(request.text = bytes(call.text, kMaxItemBytes, snapshot));
    refuse(request, request.text.empty() || request.text.size() > kMaxItemBytes, "ERR");
  } else if (arguments == Arguments::kRecord) {
    const auto found = snapshot.requests.find(request.key);
    const bool is_known = found != snapshot.requests.end();
    request.words = is_known ? chosen(found->second, call.choice) : Words{"RESTORE", request.key, "rubbish"};
    const auto at = std::find(request.words.begin() + 3, request.words.end(), "AT");
    if (at != request.words.end() && !call.options.contains("AT")) request.words.erase(at, at + 2);
    request.restores = snapshot.model.type_of(request.key);
    refuse(request, !is_known, "ERR");
  }
  request.amount = call.form->type == Type::kCounter ? 1 : 0;
  if (arguments == Arguments::kAmount || arguments == Arguments::kItemAndQuantity) {
    request.amount = chosen(std::array<int64_t, 7>{1, 2, 5, -1, -3, 0, 1'000'000'000'000}, call.choice);
    if (call.form->name == "INCRBY" && call.text.kind == Text::Kind::kNumber)
      request.amount = std::numeric_limits<int64_t>::max();
    request.words.push_back(std::to_string(request.amount));
    refuse(request, request.amount == 0 && arguments == Arguments::kItemAndQuantity, "ERR");
  }
  if (call.form->name.starts_with("DECR")) request.amount = -request.amount;
}

void Client::add_id(Request& request, const Call& call) {
  std::string session = call.choice % 2 == 0 ? "ann" : "bob";
  if (call.choice % 3 == 0) session = "brief-" + std::to_string(sessions_.size());  // it sends only this request
  Request::Id& id = sessions_[{request.key, session}];
  id.session = session;
  request.words.insert(request.words.end(), {"ID", session, std::to_string(++id.seq)});
  if (call.form->type == Type::kCounter) {
    (request.amount < 0 ? id.minus : id.plus) += std::abs(request.amount);
    request.words.insert(request.words.end(), {std::to_string(id.plus), std::to_string(id.minus)});
  }
  request.id = id;
}

// With N=3, any two of these quorums overlap, so every read must reflect the writes before it.
void Client::add_common_options(Request& request, const Call& call) const {
  const auto add = [&](const char* option, const std::string& value) {
    if (call.options.contains(option)) request.words.insert(request.words.end(), {option, value});
  };
  const bool is_ahead = call.options.contains("TABLE") && call.choice % 16 == 15;
  const auto quorum = [this](size_t choice) {
    return std::to_string(std::min(chosen(std::array{2, 3}, choice), store_.max_quorum()));
  };
  add("R", quorum(call.choice / 2));
  add("W", quorum(call.choice / 4));
  add("MODE", chosen(std::array{"strict", "SLOPPY"}, call.choice / 8));
  add("TIMEOUT", chosen(std::array{"30000", "600000"}, call.choice / 3));
  if (call.options.contains("TABLE")) add("TABLE", std::to_string(store_.epoch() + is_ahead));
  refuse(request, is_ahead, "STALE");
  const Words last = store_.last_options();
  request.words.insert(request.words.end(), last.begin(), last.end());
  if (call.form->type == Type::kLinear) request.words.insert(request.words.end(), {"MODE", "lin"});
}

}  // namespace node::model
