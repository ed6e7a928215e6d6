// Adapts the node's own record type to the Reconciler interface. States and deltas are records, encoded in hexadecimal.
#include <algorithm>

#include "harness/reconcile/base/reconciler.h"
#include "node/causality/record.h"
#include "node/replica/operations.h"

namespace harness::reconcile {

namespace {

using node::Actor;
using node::Context;
using node::Dot;
using node::Record;

Record record_of(const Json& state) {
  Record record;
  if (state.is_null()) return record;
  (void)Record::decode(node::from_hex(state.get_ref<const std::string&>()), record);
  return record;
}

Json state_of(const Record& record) { return node::to_hex(record.encode()); }

// Returns the causal context as a list of ranges [actor, first, last]. Unlike the opaque token that a node gives to
// clients, this form lets the test count the context's entries.
Json runs_of(const Context& context) {
  Json runs = Json::array();
  for (const Context::Run& run : context.runs()) runs.push_back({run.actor.to_string(), run.first, run.last});
  return runs;
}

Context context_of(const Json& runs) {
  Context context;
  for (const Json& run : runs) {
    const Actor actor = Actor::parse(run[0].get<std::string>());
    for (uint64_t n = run[1]; n <= run[2].get<uint64_t>(); ++n) context.add(node::Dot{actor, n});
  }
  return context;
}

// Returns the delta that applies `update` to `record`. If the update has neither a causal context nor observed tags, it
// supersedes the record's current contents.
Record delta_of(const Record& record, const Actor& self, const Json& update) {
  const std::string op = update.at("op");
  const Dot next{self, record.context.last(self) + 1};
  Record delta;
  if (op == "increment") {
    const node::Tally* before = record.find(self);
    node::Tally tally = before == nullptr ? node::Tally{self, 0, 0, 0} : *before;
    const int64_t amount = update.at("amount");
    ++tally.n;
    (amount < 0 ? tally.minus : tally.plus) += static_cast<uint64_t>(std::abs(amount));
    delta.put(tally);
  } else if (op == "add") {
    delta.put({update.contains("tag") ? Dot::parse(update["tag"].get<std::string>()) : next,
               node::CartLine{update.at("item"), 1}});
  } else if (op == "remove" && update.contains("observed")) {
    for (const Json& tag : update["observed"]) delta.context.add(Dot::parse(tag.get<std::string>()));
  } else if (op == "remove") {
    for (const node::Sibling& sibling : record.siblings) {
      const auto* line = std::get_if<node::CartLine>(&sibling.content);
      if (line != nullptr && line->item == update.at("item").get<std::string>()) delta.context.add(sibling.dot);
    }
  } else if (update.contains("time")) {  // a write in the linearizable mode (MODE lin), whose tags only grow
    delta.linear.tag = {std::max(update["time"].get<uint64_t>(), record.linear.tag.counter + 1), self};
    delta.linear.value = update.at("value").get<std::string>();
  } else {
    delta.context = update.contains("context") ? context_of(update["context"]) : record.context;
    delta.put({next, node::PlainValue{update.at("value"), 0}});
  }
  return delta;
}

Json read_record(const std::string& kind, const Record& record) {
  if (kind == "laws") return {{"value", state_of(record)}};  // equal records have equal bytes
  if (kind.ends_with("counter")) return {{"value", std::stoll(node::counter_text(record))}};
  if (kind == "lww-register") return {{"value", record.linear.value ? Json(*record.linear.value) : Json()}};
  Json values = Json::array();
  Json cart = Json::object();
  for (const node::Sibling& sibling : record.siblings) {
    if (const auto* value = std::get_if<node::PlainValue>(&sibling.content)) values.push_back(value->bytes);
    if (const auto* line = std::get_if<node::CartLine>(&sibling.content)) {
      cart[line->item].push_back(sibling.dot.to_string());
    }
  }
  if (kind == "cart") return {{"value", cart}};
  for (const auto& item : cart.items()) values.push_back(item.key());
  return {{"value", values}, {"context", runs_of(record.context)}};
}

// Returns the operations for --kind laws, which applies updates of every data type to the same record.
Json all_operations(const Record& record) {
  return {
      {{"op", "write"}, {"value", "v"}},    {{"op", "add"}, {"item", "milk"}},
      {{"op", "remove"}, {"item", "milk"}}, {{"op", "increment"}, {"amount", 2}},
      {{"op", "add"}, {"item", "tea"}},     {{"op", "write"}, {"value", "w"}, {"time", record.linear.tag.counter + 1}},
      {{"op", "increment"}, {"amount", -3}}};
}

class NodeReconciler : public Reconciler {
 public:
  // These kinds of CRDT are tested unless --kind names others.
  Json describe() override { return {{"kinds", {"values", "cart", "counter"}}, {"deltas", "any"}}; }

  tl::expected<Json, NoAnswer> ask(const std::string& text) override {
    static const std::vector<std::string> kKinds = {"values",       "cart",        "counter",      "grow-only-counter",
                                                    "add-wins-set", "mv-register", "lww-register", "laws",
                                                    "grow-only-set"};
    const Json request = Json::parse(text);
    const std::string op = request.at("op");
    const std::string kind = request.at("kind");
    if (std::find(kKinds.begin(), kKinds.end(), kind) == kKinds.end()) {
      return tl::unexpected(NoAnswer{"the node has no " + kind});
    }
    Record record = record_of(request.at(op == "merge" ? "a" : "state"));
    if (op == "read") return read_record(kind, record);
    if (op == "operations") return Json{{"operations", all_operations(record)}};
    if (op == "merge" || op == "apply") {
      record.merge(record_of(request.at(op == "merge" ? "b" : "delta")));
      return Json{{"state", state_of(record)}};
    }
    const Actor self = Actor::session(request.at("actor").get<std::string>());
    const Record delta = delta_of(record, self, op == "update" ? request.at("operation") : request);
    record.merge(delta);
    return Json{{"state", state_of(record)}, {"delta", state_of(delta)}};
  }
};

}  // namespace

std::unique_ptr<Reconciler> make_node_reconciler() { return std::make_unique<NodeReconciler>(); }

}  // namespace harness::reconcile
