#include "node/wire/greeting.h"

#include <algorithm>
#include <array>

namespace node {

namespace {

constexpr char kBetween = '/';  // a separator that occurs in no address or name

std::string sentence(std::string_view word, const std::string& text) { return std::string(word) + " " + text; }

std::string at(const Origin& origin) { return origin.address.empty() ? "" : " at " + origin.address; }

// A prefix of the cluster's name, long enough for people to tell clusters apart.
std::string short_name(const Actor& cluster) { return cluster.to_string().substr(0, 8); }

}  // namespace

std::string Origin::encode() const {
  std::string word;
  for (const std::string& part : {cluster.to_string(), disk.to_string(), address, std::string(joins ? "joins" : "")}) {
    word += kBetween + part;
  }
  return word;
}

Origin Origin::decode(std::string_view word) {
  std::array<std::string_view, 5> parts;
  for (std::string_view& part : parts) {
    const size_t end = std::min(word.find(kBetween), word.size());
    part = word.substr(0, end);
    word.remove_prefix(std::min(end + 1, word.size()));
  }
  return {Actor::parse(parts[1]), Actor::parse(parts[2]), std::string(parts[3]), parts[4] == "joins"};
}

std::string refusal(const KnownPeers& known, std::string_view self, std::string_view name, const Origin& origin) {
  const std::string who = std::string(name) + at(origin);
  if (name == self) return refusal_of_second(name, known.self, origin);
  const Origin& ours = known.self;
  const auto member =
      std::find_if(known.members.begin(), known.members.end(), [&](const auto& each) { return each.first == name; });
  if (!ours.cluster.is_null() && !origin.cluster.is_null()) {
    if (ours.cluster == origin.cluster || ours.joins) return "";
    return sentence(kStranger, who + " belongs to cluster " + short_name(origin.cluster) + ", " + std::string(self) +
                                   " to cluster " + short_name(ours.cluster));
  }
  if (!ours.cluster.is_null()) {
    if (origin.joins || member != known.members.end()) return "";
    return sentence(kNoMember, who + " is no member of the cluster of " + std::string(self) +
                                   ": it must --join, or be named by ADMIN JOIN");
  }
  // At this point, this node does not know its cluster's name, because it is new or has lost its disk. Accept the peer
  // if the peer has no cluster either, if this node wants to join a cluster, or if the peer is in this node's
  // configuration.
  if (origin.cluster.is_null() || ours.joins) return "";
  if (member != known.members.end() && member->second == origin.address) return "";
  return sentence(
      kStranger,
      who + " belongs to cluster " + short_name(origin.cluster) + ", and " + std::string(self) + " was told of " +
          (member == known.members.end() ? "no node of that name" : std::string(name) + " at " + member->second));
}

std::string refusal_of_second(std::string_view name, const Origin& first, const Origin& second) {
  const bool copied = first.disk == second.disk;
  return sentence(kNameTaken, std::string(name) + at(second) + " is a second node of that name, the first is up" +
                                  at(first) + (copied ? "; its disk is a copy of that one's" : ""));
}

}  // namespace node
