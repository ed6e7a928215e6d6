// The greeting that opens a connection between nodes, `PEER name life [HEARTBEATS]`, and the rules for accepting it.
//
// `life` is the sender's incarnation (a random id, new at every start), followed by its cluster, disk and address. The
// greeting lets the receiver detect three mistakes before it reads
// any message: a node of another cluster, a second node with the same name, and a copied disk.
//
// These functions are pure. The runtime calls them for each new connection, with the data that the core published in
// the Links effect (wire/effects.h).
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/causality/dot.h"

namespace node {

// The cluster, disk and address of a node, as stated in its greeting.
struct Origin {
  Actor cluster;        // null: the node knows no cluster name yet
  Actor disk;           // the random id of the node's disk (reconfiguration/voters.h)
  std::string address;  // the address at which other nodes reach this node
  bool joins = false;   // the node wants to become a member, or may be one without knowing

  std::string encode() const;  // the text to append to the incarnation in a greeting
  static Origin decode(std::string_view life);
  friend bool operator==(const Origin&, const Origin&) = default;
};

// What a node needs to know to accept or reject greetings.
struct KnownPeers {
  Origin self;
  std::vector<std::pair<std::string, std::string>> members;  // the name and expected address of each
  friend bool operator==(const KnownPeers&, const KnownPeers&) = default;
};

// Returns why the greeting of node `name` is rejected: a keyword for programs, then a sentence for people. Returns an
// empty string if the greeting is accepted.
std::string refusal(const KnownPeers& known, std::string_view self, std::string_view name, const Origin& origin);
// Returns the error for a connecting node whose name is already used by another live node.
std::string refusal_of_second(std::string_view name, const Origin& first, const Origin& second);

// The last word of the greeting of a connection that carries only heartbeats.
inline constexpr std::string_view kHeartbeats = "HEARTBEATS";

// The keywords that begin the error message for a rejected peer.
inline constexpr std::string_view kStranger = "STRANGER";    // the sender belongs to another cluster
inline constexpr std::string_view kNoMember = "NOMEMBER";    // the sender is not a member
inline constexpr std::string_view kNameTaken = "NAMETAKEN";  // another node has the sender's name

}  // namespace node
