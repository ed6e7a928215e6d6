// An optional part of a store: what the dashboard (harness/browser/dashboard/) shows of each node, and how it reads and
// writes by hand. Like a script, it only builds requests and parses replies.
#pragma once

#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "checkers/value.h"
#include "harness/systems/system.h"

namespace harness {

class Inspector {
 public:
  virtual ~Inspector() = default;

  // These are sent to every node several times a second, so they must be cheap and have no side effects.
  virtual std::vector<Request> report_requests() const = 0;
  // Turns the replies of `node` to those requests into a map. It may have these entries:
  //   items, hints       the number of its own records, and of those that it keeps for other nodes
  //   requests, served   requests per second from its own clients, and from other nodes
  //   delay_us           how long incoming work waits
  //   table, digest      the version of its routing table, which only grows, and a digest of that table
  //   change             the change of members that is under way: "n6 joins"
  //   members            {node: member, joining, leaving, lost or left}
  //   sees               {node: up, down, …}: its opinion of every member, itself included
  //   shares             {node: percent of all keys that have their first home there}
  virtual tl::expected<checkers::Value, std::string> report(const std::string& node,
                                                            const std::vector<Reply>& replies) const = 0;

  // Which node owns which slots. It is asked when a node reports a newer table. The result is {"slots": count,
  // "ranges": [[first, last, node], …]}, in the order of the ring.
  virtual Request ranges_request() const = 0;
  virtual tl::expected<checkers::Value, std::string> ranges(const Reply& reply) const = 0;

  // The requests that read or write a value by hand. They are sent in this order, after Traits::greeting. `context`
  // comes from the read whose values the write replaces, and is empty if there was none.
  virtual std::vector<Request> get(const std::string& key) const = 0;
  virtual std::vector<Request> put(const std::string& key, const std::string& value,
                                   const std::string& context) const = 0;
  // Turns their replies into a map: values (for a read), context, coordinator, acks, homes (in the order in which they
  // are asked) and slot. After a failure it has `error` and whatever else is known.
  virtual checkers::Value answer(const std::vector<Reply>& replies) const = 0;
};

}  // namespace harness
