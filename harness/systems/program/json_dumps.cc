#include "harness/systems/program/json_dumps.h"

#include <algorithm>

#include "checkers/formats/json.h"
#include "harness/systems/program/json_values.h"

namespace harness {
namespace {

using checkers::List;
using checkers::Map;
using checkers::Value;
using Kind = workloads::Operation::Kind;

// One version for each addition, member or sibling, or for a counter that is not 0.
Parsed<List> versions_in(Kind kind, const Value& held) {
  workloads::Operation read;
  read.kind = kind;
  const Parsed<Value> value = kind == Kind::kRegister ? siblings_of_answer(held) : value_of_answer(read, held);
  if (!value) return tl::unexpected(value.error());
  List versions;
  if (value->integer() != 0) versions.emplace_back(Map{{"value", *value}});
  for (const Value& entry : value->list()) {
    if (kind == Kind::kSet) versions.push_back(entry);
    if (kind == Kind::kRegister) versions.emplace_back(Map{{"value", entry}});
    for (const auto& [tag, quantity] : entry["tags"].map())
      versions.emplace_back(Map{{"item", entry["item"]}, {"quantity", quantity}, {"tag", tag}});
  }
  std::ranges::sort(versions, {}, [](const Value& version) { return to_json(version); });
  return versions;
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

}  // namespace

const Dumps& json_dumps() {
  static const JsonDumps kDumps;
  return kDumps;
}

}  // namespace harness
