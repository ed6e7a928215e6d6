// The adapter for the node's own record type. Deltas are records too.
#include <algorithm>

#include "harness/reconcile/adapter.h"
#include "harness/reconcile_command/reconcilers.h"
#include "node/causality/record.h"
#include "node/replica/operations.h"

namespace harness::reconcile {

namespace {

using node::Actor;
using node::Context;
using node::Dot;
using node::Record;

std::string in_hex(const Record& record) { return node::to_hex(record.encode()); }

// Records reach another node as bytes.
void merge_as_sent(Record& record, const Record& other) {
  Record received;
  (void)Record::decode(other.encode(), received);
  record.merge(received);
}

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
  if (kind == "laws") return in_hex(record);  // equal records have equal bytes
  if (kind.ends_with("counter")) return std::stoll(node::counter_text(record));
  if (kind == "lww-register") return record.linear.value ? Json(*record.linear.value) : Json();
  Json values = Json::array();
  Json cart = Json::object();
  for (const node::Sibling& sibling : record.siblings) {
    if (const auto* value = std::get_if<node::PlainValue>(&sibling.content)) values.push_back(value->bytes);
    if (const auto* line = std::get_if<node::CartLine>(&sibling.content)) {
      cart[line->item].push_back(sibling.dot.to_string());
    }
  }
  if (kind == "cart") return cart;
  for (const auto& item : cart.items()) values.push_back(item.key());
  return values;
}

// Returns the operations for --kind laws, which applies updates of every data type to the same record.
Json all_operations(const Record& record) {
  return {
      {{"op", "write"}, {"value", "v"}},    {{"op", "add"}, {"item", "milk"}},
      {{"op", "remove"}, {"item", "milk"}}, {{"op", "increment"}, {"amount", 2}},
      {{"op", "add"}, {"item", "tea"}},     {{"op", "write"}, {"value", "w"}, {"time", record.linear.tag.counter + 1}},
      {{"op", "increment"}, {"amount", -3}}};
}

// `kind` is that of the current request.
Adapter<Record> node_adapter(const std::string& kind) {
  return {.kind = "values",
          .merge = merge_as_sent,
          .read = [&kind](const Record& record) { return read_record(kind, record); },
          // These kinds of CRDT are tested unless --kind names others.
          .description = {{"kinds", {"values", "cart", "counter"}}, {"deltas", "any"}},
          .update_with_delta =
              [](Record& record, const Json& update) {
                const Actor self = Actor::session(update.at("actor").get<std::string>());
                Record delta = delta_of(record, self, update.contains("operation") ? update["operation"] : update);
                record.merge(delta);
                return delta;
              },
          .apply = merge_as_sent,
          .operations = all_operations,
          .context =
              [&kind](const Record& record) {
                return kind == "cart" || kind.ends_with("counter") ? Json() : runs_of(record.context);
              },
          .show = in_hex,
          .show_delta = in_hex};
}

// A record holds every kind of data, so one adapter serves them all.
class NodeReconciler : public Reconciler {
 public:
  std::expected<Answer, NoAnswer> ask(const Request& request) override {
    constexpr std::string_view kKinds[] = {"values",       "cart",        "counter",      "grow-only-counter",
                                           "add-wins-set", "mv-register", "lww-register", "laws",
                                           "grow-only-set"};
    if (std::ranges::find(kKinds, request.kind) == std::end(kKinds))
      return std::unexpected(NoAnswer{"the node has no " + std::string(request.kind), "unsupported kind"});
    kind_ = request.kind;
    return records_.ask(request);
  }
  Json describe() override { return records_.describe(); }
  void begin_history() override { records_.begin_history(); }
  std::string show_state(const std::string& state) const override { return records_.show_state(state); }
  std::string show_delta(const std::string& delta) const override { return records_.show_delta(delta); }

 private:
  std::string kind_;
  Adapted<Record, Record> records_{node_adapter(kind_)};
};

}  // namespace

std::unique_ptr<Reconciler> make_node_reconciler() { return std::make_unique<NodeReconciler>(); }

}  // namespace harness::reconcile
