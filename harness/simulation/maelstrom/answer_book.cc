#include "harness/simulation/maelstrom/answer_book.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "checkers/explain.h"
#include "checkers/formats/syntax/json.h"

namespace harness::maelstrom {
namespace {

// Never 0. The order of the fields and the node's own msg_id do not count.
size_t hash_of_answer(const checkers::Value& body) {
  size_t sum = 0;
  for (const auto& [name, value] : body.map()) {
    if (name != "msg_id") sum += std::hash<std::string>()(name + to_json(value));
  }
  return sum | 1;
}

std::string quoted_body(const checkers::Value& body) { return checkers::excerpt(to_json(body)); }

}  // namespace

void AnswerBook::Tally::add(const std::string& words) {
  if (count++ == 0) first = words;
}

void AnswerBook::answered(const std::string& client, const std::string& asked, const checkers::Value& body,
                          const std::string& flaw) {
  ++answered_;
  std::vector<size_t>& hashes = hashes_[client];
  const auto number = static_cast<size_t>(body["in_reply_to"].integer());
  hashes.resize(std::max(hashes.size(), number + 1));
  hashes[number] = hash_of_answer(body);
  if (!flaw.empty()) {
    malformed_.add(fmt::format("{} was answered with {}, but {}", asked, quoted_body(body), flaw));
    lasting_flaws_.emplace(asked, flaw);
  } else if (body["type"].string() != "error") {
    lasting_flaws_[asked].clear();
  }
}

// A second answer is no violation: a right leader gives one if the network has doubled a forwarded request.
void AnswerBook::unawaited(const std::string& client, const checkers::Value& body) {
  if (!body["in_reply_to"].is_int()) return without_id_.add(quoted_body(body));
  const auto hashes = hashes_.find(client);
  const auto number = static_cast<size_t>(body["in_reply_to"].integer());
  if (hashes == hashes_.end() || number >= hashes->second.size() || hashes->second[number] == 0) return;
  if (hashes->second[number] != hash_of_answer(body)) changed_.add(quoted_body(body));
}

void AnswerBook::unanswered(const std::string& slip) { unanswered_.add(slip); }

std::string AnswerBook::malformed() const {
  if (malformed_.count == 0) return "";
  return fmt::format("Malformed answers: {}. The first: {}.", malformed_.count, malformed_.first);
}

checkers::Value AnswerBook::fields() const {
  checkers::Value fields, unjudged;
  const auto count = [&unjudged](const char* what, const Tally& tally) {
    if (tally.count > 0) unjudged.set(what + tally.first, tally.count);
  };
  count("second answers that differ from the first answer to the same request, such as ", changed_);
  count("answers whose \"in_reply_to\" is not the msg_id of a request, such as ", without_id_);
  // Faults leave requests unanswered too, but seldom most of them.
  if (unanswered_.count > answered_) count("requests without an answer; ", unanswered_);
  if (!unjudged.is_null()) fields.set("unjudged", std::move(unjudged));
  for (const auto& [asked, flaw] : lasting_flaws_) {
    if (!flaw.empty()) fields.set("doubt", fmt::format("every {}_ok is malformed: {}", asked, flaw));
  }
  return fields;
}

}  // namespace harness::maelstrom
