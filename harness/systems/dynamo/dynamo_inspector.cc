#include "harness/systems/dynamo/dynamo_inspector.h"

#include <cstdlib>

#include "harness/base/comma_list.h"
#include "harness/systems/dynamo/dynamo_reply.h"

namespace harness {
namespace {

using checkers::List;
using checkers::Map;
using checkers::Value;

int64_t number(const std::string& text) { return std::strtoll(text.c_str(), nullptr, 10); }

// Parses a list of members and their states, such as "n1=member,n6=joining".
Value members(const std::string& text) {
  Map all;
  for (const std::string& one : comma_list(text)) {
    const size_t sign = one.find('=');
    if (sign != std::string::npos) all.emplace_back(one.substr(0, sign), one.substr(sign + 1));
  }
  return all;
}

// The number of columns in the reply to RING: node, address, state, virtual nodes, share of the keys, and milliseconds
// since the node was last heard from.
constexpr size_t kRingRow = 6;
constexpr size_t kTableRow = 3;    // a row of the routing table begins with first slot, last slot and node
constexpr int64_t kSlots = 16384;  // the number of slots, as in Redis Cluster

class DynamoInspector : public Inspector {
 public:
  std::vector<Request> report_requests() const override {
    return {{"RING"}, {"RING", "LOAD"}, {"ADMIN", "STATUS"}, {"DEBUG", "STATS"}};
  }

  tl::expected<Value, std::string> report(const std::string& node, const std::vector<Reply>& replies) const override {
    for (const Reply& reply : replies) {
      if (reply.kind != Reply::Kind::kArray) return tl::unexpected("expected an array, got " + describe(reply));
    }
    const Reply &ring = replies[0], &load = replies[1], &status = replies[2], &stats = replies[3];
    Map sees, shares;
    for (const Reply& row : ring.elements) {
      if (row.elements.size() < kRingRow) return tl::unexpected("expected a row of RING, got " + describe(row));
      const std::string& peer = row.elements[0].text;
      sees.emplace_back(peer, row.elements[2].text);
      shares.emplace_back(peer, std::strtod(row.elements[4].text.c_str(), nullptr));
    }
    Value report = Map{{"items", number(named(stats, "records"))},
                       {"hints", number(named(stats, "hints"))},
                       {"table", number(named(status, "epoch"))},
                       {"digest", named(status, "digest")},
                       {"change", named(status, "change")},
                       {"members", members(named(status, "members"))},
                       {"sees", std::move(sees)},
                       {"shares", std::move(shares)}};
    for (const Reply& row : load.elements) {
      if (named(row, "node") != node) continue;
      report.set("requests", number(named(row, "ops")));
      report.set("served", number(named(row, "served")));
      report.set("delay_us", number(named(row, "delay_us")));
    }
    return report;
  }

  Request ranges_request() const override { return {"RING", "TABLE"}; }

  tl::expected<Value, std::string> ranges(const Reply& reply) const override {
    List ranges;
    for (size_t i = 1; i < reply.elements.size(); ++i) {  // element 0 is the table's version
      const std::vector<Reply>& row = reply.elements[i].elements;
      if (row.size() < kTableRow) return tl::unexpected("expected a row of RING TABLE, got " + describe(reply));
      ranges.emplace_back(List{number(row[0].text), number(row[1].text), row[2].text});
    }
    if (ranges.empty()) return tl::unexpected("expected a routing table, got " + describe(reply));
    return Map{{"slots", kSlots}, {"ranges", std::move(ranges)}};
  }

  std::vector<Request> get(const std::string& key) const override { return with_place({"VGET", key}, key); }

  std::vector<Request> put(const std::string& key, const std::string& value,
                           const std::string& context) const override {
    Request put{"VPUT", key, value};
    if (!context.empty()) put.insert(put.end(), {"CTX", context});
    return with_place(std::move(put), key);
  }

  Value answer(const std::vector<Reply>& replies) const override {
    Value told = Map{};
    if (replies.size() > 1) {
      List homes;
      for (const Reply& node : replies[1].elements) homes.emplace_back(node.text);
      told.set("homes", std::move(homes));
    }
    if (replies.size() > 2 && replies[2].kind == Reply::Kind::kInteger) told.set("slot", replies[2].integer);
    if (const std::string error = read_answer(replies[0], told); !error.empty()) told.set("error", error);
    return told;
  }

 private:
  // Copies the coordinator, acks, context and values of a VGET or VPUT reply into `told`. Returns an error, or "".
  static std::string read_answer(const Reply& reply, Value& told) {
    if (reply.kind == Reply::Kind::kError) return reply.text;
    const Parsed<Answer> parts = parse_answer(reply);
    if (!parts) return parts.error();
    told.set("coordinator", parts->fields["coordinator"]);
    told.set("acks", parts->fields["acks"]);
    if (parts->reply->kind != Reply::Kind::kArray) {  // the reply to a VPUT
      told.set("context", parts->reply->text);
      return "";
    }
    const Parsed<Versions> versions = parse_versions(*parts->reply);
    if (!versions) return versions.error();
    told.set("values", versions->siblings);
    told.set("context", versions->context);
    return "";
  }

  static std::vector<Request> with_place(Request request, const std::string& key) {
    return {std::move(request), {"WHERE", key}, {"CLUSTER", "KEYSLOT", key}};
  }
};

}  // namespace

const Inspector& dynamo_inspector() {
  static const DynamoInspector inspector;
  return inspector;
}

}  // namespace harness
