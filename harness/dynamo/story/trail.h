// The way of one write through the replicas, as their change logs record it.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "harness/report/story/draft.h"
#include "harness/report/story/trace.h"

namespace harness {

struct Trail {
  using Place = std::pair<std::string, std::string>;  // a node, and the home of its hint (empty: its own copy)
  struct Copy {
    bool held() const { return holder != nullptr; }
    const checkers::Operation* holder = nullptr;  // the write itself, one of its heirs, or null
    std::string loss = {};                        // how it last went away, as a clause: "n1 restarted without it"
    bool reaped = false;                          // it last went away with its tombstone
  };
  using Copies = std::map<Place, Copy>;  // each replica or hint that has ever held the write

  Trace trace;
  const KeyLife& life;
  int number = 0;           // among the writes of the story
  Copies copies = {};       // at the end of the story
  Copies before_read = {};  // when the wrong read began
  // The loss that matters, as a clause with its time: a replacement by another version, unless a restart came
  // last.
  std::string loss = {};
  checkers::Nanos last_loss{0};                   // when a copy last went away
  const checkers::Operation* replacer = nullptr;  // the first write that took its place
  const Change* winner = nullptr;                 // the change that made the cart that won by last-write-wins
  const Change* stray = nullptr;                  // the first handoff of it to a node that is never a replica
};

inline bool holds(const Trail::Copies& copies, const std::string& node) {
  return copies.contains({node, ""}) && copies.at({node, ""}).held();
}

// These three are in follower.cc. The first adds the rows of the story's write with this number.
Trail follow(Draft& draft, const checkers::Operation& write, const KeyLife& life, int number);
std::string source_of(const Change& change);  // the node whose data it brought, or ""
std::string route_of(const Change& change);   // how it came to its node: " from n2 by read repair"

// Adds a conclusion on where the write was in the end. Returns the same as a clause for the story's sentence, or "" if
// the logs show nothing that is wrong.
std::string tell_fate(Draft& draft, const Trail& trail);

}  // namespace harness
