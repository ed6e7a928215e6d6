// The greeting that opens a connection between nodes, `PEER name life`, and the rules for accepting it.
//
// `life` is the sender's incarnation, followed by its Origin, which nodes of commit db89b7f ignore. The receiver
// thereby detects a node of another cluster, a second node with the same name, or a copied disk, before it reads any
// message.
//
// These functions are pure. The core publishes what it knows in the Links effect (wire/effects.h), and the runtime
// calls them for each new connection.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "node/causality/dot.h"

namespace node {

// The cluster, disk and address of a node, as stated in its greeting.
struct Origin {
  Actor cluster;        // null: the node knows no cluster name yet
  Actor disk;           // the name of the node's disk (reconfiguration/voters.h)
  std::string address;  // where others find the node
  bool joins = false;   // the node wants to become a member

  std::string encode() const;  // the text to append to the incarnation in a greeting
  // Parses the last word of a greeting. Returns nullopt if the sender is an old version that states no origin.
  static std::optional<Origin> decode(std::string_view word);
  friend bool operator==(const Origin&, const Origin&) = default;
};

// What a node needs to know to accept or reject greetings.
struct KnownPeers {
  Origin self;
  std::map<std::string, std::string> members;  // name → expected address
  friend bool operator==(const KnownPeers&, const KnownPeers&) = default;
};

// Returns why the greeting of node `name` is rejected: a keyword for programs, then a sentence for people. Returns an
// empty string if the greeting is accepted.
std::string refusal(const KnownPeers& known, std::string_view self, std::string_view name,
                    const std::optional<Origin>& origin);
// The refusal for a node whose name is already used by a live, connected node.
std::string refusal_of_second(std::string_view name, const std::optional<Origin>& first,
                              const std::optional<Origin>& second);

// The keywords that begin a refusal.
inline constexpr std::string_view kStranger = "STRANGER";    // the sender belongs to another cluster
inline constexpr std::string_view kNoMember = "NOMEMBER";    // the sender is not a member
inline constexpr std::string_view kNameTaken = "NAMETAKEN";  // another node has the sender's name

}  // namespace node
