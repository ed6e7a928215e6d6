#include "harness/systems/program/json_dumps.h"

#include "checkers/formats/syntax/json.h"
#include "checkers/replicas/replicas.h"
#include "workloads/kind_usage.h"

namespace harness {
namespace {

using checkers::List;
using checkers::Value;

class JsonDumps : public Dumps {
 public:
  Request page_request(const std::string& /*cursor*/) const override { return {R"({"f":"dump"})"}; }

  Parsed<std::string> read_page(const Reply& reply, DumpReader& /*reader*/, checkers::Dump& dump) const override {
    const Value answer = checkers::parse_json(reply.text).value_or(Value());
    if (answer["type"].string() != "ok" || !answer["value"].is_map())
      return std::unexpected("expected \"ok\" with an object of all keys, got " + beginning_of(reply.text));
    for (const auto& [key, held] : answer["value"].map()) {
      for (const checkers::DataKind kind : checkers::all_kinds()) {
        const auto read_held = workloads::usage_of(kind).held;
        const std::string name(workloads::name_of(kind));
        if (read_held == nullptr || (!key.starts_with(name + ":") && !key.starts_with("{" + name))) continue;
        Parsed<List> versions = read_held(held).transform(checkers::versions_shown);
        if (!versions) return std::unexpected(beginning_of(key) + ": " + versions.error());
        dump.records.push_back({key, std::move(*versions), "", ""});
      }
    }
    return "0";
  }
};

class CartDumps : public JsonDumps {
  bool covers(checkers::DataKind data) const override { return workloads::usage_of(data).has_tags; }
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
