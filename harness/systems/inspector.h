// How people look at a cluster while it runs, and try it by hand (harness/browser/dashboard/): what its nodes say of
// themselves and of each other, under the same names for every store. Pure, as scripts are: requests out, replies in.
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

  // Asked of every node several times a second: cheap, and without effect on what the node does.
  virtual std::vector<Request> report_requests() const = 0;
  // What `node` said, one reply for each of these. A map with what the store knows of
  //   items, hints             records that the node holds, and those that it keeps for others
  //   requests, served         a second: of its own clients, and for other nodes
  //   delay_us                 how late it gets to what comes in
  //   table                    version of the routing table that it goes by: a number that grows
  //   digest                   of that table
  //   change                   of the members, under way: "n6 joins"
  //   members                  {node: member, joining, leaving, lost or left}
  //   sees                     {node: up, down, …}: its opinion of every member, itself included
  //   shares                   {node: percent of all keys that have their first home there}
  virtual tl::expected<checkers::Value, std::string> report(const std::string& node,
                                                            const std::vector<Reply>& replies) const = 0;

  // Who owns what, asked when a node goes by a newer table: {"slots": how many, "ranges": [[first, last, node], …]} in
  // the order of the ring, each slot once.
  virtual Request ranges_request() const = 0;
  virtual tl::expected<checkers::Value, std::string> ranges(const Reply& reply) const = 0;

  // A value read, or written, through one node by hand; the requests go to it in this order, over a connection with
  // System::greeting. `context`: of the read whose values this write replaces; empty: it has seen none.
  virtual std::vector<Request> get(const std::string& key) const = 0;
  virtual std::vector<Request> put(const std::string& key, const std::string& value,
                                   const std::string& context) const = 0;
  // A map with values (only of a read), context, coordinator, acks, homes (nodes in the order in which they are asked),
  // slot; or error beside what is known nevertheless.
  virtual checkers::Value answer(const std::vector<Reply>& replies) const = 0;
};

}  // namespace harness
