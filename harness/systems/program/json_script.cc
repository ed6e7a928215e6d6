#include "harness/systems/program/json_script.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checkers/formats/syntax/json.h"
#include "harness/systems/attempts.h"
#include "harness/systems/padding.h"
#include "workloads/kind_usage.h"

namespace harness {
namespace {

using checkers::EventType;
using checkers::List;
using checkers::Map;
using checkers::Value;
using workloads::Operation;

constexpr int kAttempts = 3;  // the most attempts at an increment; it carries a request id, so it can be retried

// For a line that is no JSON: true if it is one answer `ok` all the same, whose value the client has passed on, such as
// NaN.
bool claims_success(std::string line) {
  std::erase_if(line, [](char c) { return c == ' ' || c == '\r'; });
  return line.starts_with('{') && line.ends_with('}') && line.find("}{") == std::string::npos &&
         line.find("\"type\":\"ok\"") != std::string::npos && line.find("\"value\":") != std::string::npos &&
         line.find("\"type\"") == line.rfind("\"type\"");
}

class JsonScript : public RetryingScript {
 public:
  // `context` is set for a register with siblings. A write sends it, unless it is null; a read replaces it.
  explicit JsonScript(Operation operation, std::optional<Value> context = std::nullopt)
      : RetryingScript({.writes = workloads::writes(operation),
                        .repeatable = operation.retried,
                        .most = operation.retried ? kAttempts : 1}),
        operation_(std::move(operation)),
        context_(std::move(context)) {}

  Request next_request() const override {
    Value line(Map{{"f", operation_.f}});
    if (!operation_.key.empty()) line.set("key", operation_.key);
    const workloads::KindUsage& usage = usage_of(operation_.kind);
    for (const auto& [name, field] : usage.request_fields) line.set(name, field);
    const Value& value = usage.argument != nullptr ? usage.argument(operation_) : operation_.value;
    if (!value.is_null()) line.set("value", padding_.added(value));
    if (!context().is_null()) line.set("context", context());
    if (operation_.retried) line.set("request_id", fmt::format("{}.{}", operation_.session, operation_.seq));
    return {to_json(line)};
  }

  Value context() const { return context_.value_or(Value()); }
  // Always true: the operation is a single request, so any further request is a retry.
  bool new_attempt() const override { return true; }
  std::string redirect() const override { return redirect_; }

  std::optional<Completion> read_reply(const Reply& reply) override {
    redirect_.clear();
    const Value answer = checkers::parse_json(reply.text).value_or(Value());
    const std::string& type = answer["type"].string();
    const std::string& error = answer["error"].string();
    if (answer.is_null() && claims_success(reply.text))
      return malformed_answer(operation_.value, "its value is not valid JSON: " + beginning_of(reply.text), reply.text);
    if (type == "fail") redirect_ = answer["redirect"].string();
    if (!redirect_.empty()) return closed(attempts_.redirected(error.empty() ? "redirected to " + redirect_ : error));
    if (type == "fail") {
      auto completion = closed(attempts_.refused(error.empty() ? "refused" : error, true));
      if (!completion || completion->outcome != EventType::kFail) return completion;
      const bool is_mismatch = operation_.f == "cas" && answer["mismatch"].boolean();
      if (is_mismatch || answer["refused"].boolean()) completion->fields.set("refused", true);
      if (is_mismatch) completion->fields.set("mismatch", true);
      return completion;
    }
    if (answer["malformed"].is_string()) return malformed_answer(operation_.value, error, answer["malformed"].string());
    if (type != "ok") {
      auto completion = closed(attempts_.unanswered(error.empty() ? "unknown outcome" : error));
      if (completion && answer["undescribed"].boolean()) completion->fields.set("undescribed", true);
      if (completion && answer["stray"].is_string())
        completion->fields.set("stray", beginning_of(answer["stray"].string()));
      return completion;
    }
    if (context_) context_ = answer["context"];
    Parsed<Completion> done = succeeded(padding_.removed(answer["value"]));
    if (done) return std::move(*done);
    return malformed_answer(operation_.value, done.error(), to_json(answer["value"]));
  }

 private:
  Parsed<Completion> succeeded(const Value& value) const {
    const workloads::OperationForm& form = workloads::form_of(operation_);
    if (form.answer == nullptr) {
      return (form.remark != nullptr ? form.remark(value) : Value()).transform([this](Value fields) {
        return Completion{EventType::kOk, operation_.value, std::move(fields)};
      });
    }
    return (context_ ? usage_of(operation_.kind).held(value) : form.answer(operation_, value))
        .transform([](Value read) {
          return Completion{EventType::kOk, std::move(read), {}};
        });
  }
  void describe_failure(Completion& failed) const override { failed.value = operation_.value; }

  const Operation operation_;
  const Padding padding_{operation_.padding};
  std::optional<Value> context_;
  std::string redirect_;  // the node to which the last answer redirected the client, if any
};

std::unique_ptr<JsonScript> with_context(Operation operation, Value context = {}) {
  if (usage_of(operation.kind).has_tags) return std::make_unique<JsonScript>(std::move(operation));
  return std::make_unique<JsonScript>(std::move(operation), std::move(context));
}

// A removal from a cart, or a write or deletion of a register with siblings. Its completion names what it was meant to
// replace.
class ReplacingWrite : public Script {
 public:
  explicit ReplacingWrite(Operation operation) : operation_(std::move(operation)) {
    if (operation_.blind || operation_.has_observed) {
      write(List(operation_.observed.begin(), operation_.observed.end()), {});
      return;
    }
    Operation read = operation_;
    read.f = "read";
    read.value = {};
    step_ = with_context(std::move(read));
  }

  Request request() const override { return step_->request(); }
  std::string redirect() const override { return step_->redirect(); }
  std::optional<Completion> on_reply(const Reply& reply) override {
    std::optional<Completion> done = step_->on_reply(reply);
    if (!done) return done;
    if (writing_ || done->outcome != EventType::kOk) return completed(std::move(*done));
    write(removes() ? tags_in(done->value) : done->value.list(), step_->context());
    return std::nullopt;
  }
  std::optional<Completion> on_loss(Loss loss, const std::string& why) override {
    std::optional<Completion> done = step_->on_loss(loss, why);
    return done ? completed(std::move(*done)) : done;
  }
  Completion give_up(const std::string& why) override { return completed(step_->give_up(why)); }

 private:
  bool removes() const { return usage_of(operation_.kind).has_tags; }

  List tags_in(const Value& cart) const {
    List tags;
    for (const Value& line : cart.list()) {
      if (!(line["item"] == operation_.value["item"])) continue;
      for (const auto& [tag, quantity] : line["tags"].map()) tags.emplace_back(tag);
    }
    return tags;
  }

  void write(List seen, Value context) {
    seen_ = std::move(seen);
    writing_ = true;
    Operation sent = operation_;
    if (removes()) sent.value.set("tags", seen_);
    step_ = with_context(std::move(sent), std::move(context));
  }

  Completion completed(Completion done) const {
    done.value = operation_.value;
    if (removes() && done.outcome == EventType::kOk) done.value.set("removed", seen_);
    done.fields.set(removes() ? "observed" : "parents", seen_);
    return done;
  }

  const Operation operation_;
  std::unique_ptr<JsonScript> step_;
  bool writing_ = false;
  List seen_;  // the tags or the siblings that the write replaces
};

}  // namespace

std::unique_ptr<Script> json_script(const Operation& operation) { return std::make_unique<JsonScript>(operation); }

std::unique_ptr<Script> context_script(const Operation& operation) {
  if (operation.f == "remove" || operation.f == "write" || operation.f == "delete")
    return std::make_unique<ReplacingWrite>(operation);
  return with_context(operation);
}

Request json_ping(DataType data) {
  const Value& own = usage_of(data).ping;
  return {to_json(own.is_null() ? Map{{"f", "read"}, {"key", fmt::format("{}:ping", name_of(data))}} : own)};
}

bool is_alive(const Reply& reply) {
  const Value answer = checkers::parse_json(reply.text).value_or(Value());
  return answer["type"].string() == "ok" || answer["refused"].boolean() || !answer["redirect"].string().empty();
}

bool is_success(const Reply& reply) {
  return checkers::parse_json(reply.text).value_or(Value())["type"].string() == "ok";
}

bool is_answer_line(const std::string& line) {
  const Value answer = checkers::parse_json(line).value_or(Value());
  const std::string& type = answer["type"].string();
  if (answer.is_null()) return claims_success(line);
  if (type != "info") return type == "ok" || type == "fail";
  // Loggers write lines such as {"type":"info","message":"connected"}. If one was meant as an answer, its operation
  // times out, which has the same outcome.
  return answer.map().size() == 1 || std::any_of(answer.map().begin(), answer.map().end(), [](const auto& field) {
           return field.first == "error" || field.first == "value" || field.first == "malformed";
         });
}

}  // namespace harness
