#include "harness/systems/program/json_dumps.h"

#include "checkers/formats/syntax/json.h"
#include "checkers/replicas/replicas.h"
#include "harness/systems/program/json_values.h"

namespace harness {
namespace {

using checkers::List;
using checkers::Value;
using Kind = workloads::Operation::Kind;

Parsed<List> versions_in(Kind kind, const Value& held) {
  workloads::Operation read;
  read.kind = kind;
  return (kind == Kind::kRegister ? siblings_of_answer(held) : value_of_answer(read, held))
      .map(checkers::versions_shown);
}

class JsonDumps : public Dumps {
 public:
  Request page_request(const std::string& /*cursor*/) const override { return {R"({"f":"dump"})"}; }

  Parsed<std::string> read_page(const Reply& reply, DumpReader& /*reader*/, checkers::Dump& dump) const override {
    const Value answer = checkers::parse_json(reply.text).value_or(Value());
    if (answer["type"].string() != "ok" || !answer["value"].is_map())
      return tl::unexpected("expected \"ok\" with an object of all keys, got " + beginning_of(reply.text));
    for (const auto& [key, held] : answer["value"].map()) {
      for (const Kind kind : {Kind::kCart, Kind::kCounter, Kind::kRegister, Kind::kSet}) {
        const std::string name(workloads::name_of(kind));
        if (!key.starts_with(name + ":") && !key.starts_with("{" + name)) continue;
        Parsed<List> versions = versions_in(kind, held);
        if (!versions) return tl::unexpected(beginning_of(key) + ": " + versions.error());
        dump.records.push_back({key, std::move(*versions), "", ""});
      }
    }
    return "0";
  }
};

class CartDumps : public JsonDumps {
  bool covers(Kind data) const override { return data == Kind::kCart; }
};

}  // namespace

const Dumps& json_dumps() {
  static const JsonDumps kDumps;
  return kDumps;
}

const Dumps& json_dumps_of_carts() {
  static const CartDumps kDumps;
  return kDumps;
}

}  // namespace harness
