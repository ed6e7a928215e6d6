// An optional interface of a store, for the dashboard (harness/browser/dashboard/). It queries the state of each node,
// and reads and writes values for the dashboard's user. An Inspector does no I/O: it only builds requests and parses
// replies.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "checkers/value.h"
#include "harness/systems/system.h"

namespace harness {

class Inspector {
 public:
  virtual ~Inspector() = default;

  // The requests that ask a node about its state. They are sent to every node several times a second, so they must be
  // cheap and have no side effects.
  virtual std::vector<Request> report_requests() const = 0;
  // Turns the replies of `node` to report_requests() into a map. The map may have these entries:
  //   items, hints       the number of the node's own records, and of the records that it keeps for other nodes
  //   requests, served   requests per second from the node's own clients, and from other nodes
  //   delay_us           how long incoming work waits
  //   table, digest      the version of the node's routing table, which only grows, and a digest of that table
  //   change             the change of members that is under way: "n6 joins"
  //   members            {node: member, joining, leaving, lost or left}
  //   sees               {node: up, down, …}: the node's opinion of every member, itself included
  //   shares             {node: percent of all keys whose first home is that node}
  virtual std::expected<checkers::Value, std::string> report(const std::string& node,
                                                             const std::vector<Reply>& replies) const = 0;

  // Returns the request that asks which node owns which hash slots. It is sent when a node reports a newer routing
  // table. Its reply is parsed into {"slots": count, "ranges": [[first, last, node], …]}, in ring order.
  virtual Request ranges_request() const = 0;
  virtual std::expected<checkers::Value, std::string> ranges(const Reply& reply) const = 0;

  // What the dashboard's user asks of a key. kAdd, kRemove and kList are for carts. The verbs after them read a set, a
  // counter and a linearizable register.
  enum class Verb { kGet, kPut, kAdd, kRemove, kList, kMembers, kTotal, kGetLinear };
  struct Order {
    Verb verb = Verb::kGet;
    std::string key;
    std::string value = {};    // to put, or the item to add or remove
    std::string context = {};  // for kPut: the causal context of an earlier read, or empty if there was none
  };
  // The requests that carry out `order`. They are sent one after the other, after the connection's setup commands.
  virtual std::vector<Request> requests(const Order& order) const = 0;
  // Turns their replies into a map with these entries: values (for a read), context, coordinator, acks, slot, and homes
  // (the key's preference list). A read of anything but plain values has `kind`: cart, set, counter or register. After
  // a failure the map has `error` and whatever else is known.
  virtual checkers::Value answer(Verb verb, const std::vector<Reply>& replies) const = 0;
  // If a read was refused because the key holds another kind of data, returns the read to try next.
  virtual std::optional<Verb> other_read(Verb verb, const std::vector<Reply>& replies) const = 0;

  // The next request that finds out what a node holds for `key`, or nothing if `replies` are enough. These requests
  // have no side effects.
  virtual std::optional<Request> next_look(const std::string& key, const std::vector<Reply>& replies) const = 0;
  // Turns all those replies into `Held` of harness/pages/copies.js, with the key's preference list as `preference`.
  virtual checkers::Value holdings(const std::string& key, const std::vector<Reply>& replies) const = 0;
};

}  // namespace harness
