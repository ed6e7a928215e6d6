// The features and guarantees that a store can declare. The runner and the checkers assume only the declared ones.
#pragma once

#include <string>
#include <vector>

#include "harness/base/named_enum.h"

namespace harness {

enum class Capability {
  kDump,             // a replica can list all that it holds (Dumps)
  kSiblings,         // concurrent values are all kept
  kContexts,         // a write carries a causal context that says which values it replaces
  kSloppy,           // either of two concurrent writes may win, or the store uses sloppy quorums
  kOperationIds,     // an operation is carried out once, however often it is sent
  kRequestIds,       // a retried increment carries an id by which nodes can recognise it
  kOrderedWrites,    // if the quorums of two writes overlap, the later write wins, regardless of clocks
  kCas,              // registers have compare-and-set
  kRestart,          // acknowledged writes are on disk
  kAcks,             // a reply names the nodes that acknowledged the write
  kRepair,           // replicas that missed a write are brought up to date
  kMembership,       // nodes join and leave (Membership, or Launch::join and leave)
  kSimulation,       // the nodes can run in the simulated world
  kPlugins,          // a plug-in library can replace some of the node's algorithms (--plugin)
  kBlackBox,         // only the store's guarantees are known, not how it replicates
  kOneCopy,          // the store keeps one copy of the data, so it is linearizable
  kStandardStreams,  // the nodes talk on standard input and output, and the harness carries their messages
  kRules,            // a program checks the user's own rules at the end of a run (Launch::rules)
};

// The names in histories (docs/reference/files.md).
inline std::vector<std::string> enum_names(Capability) {
  return {"dump",           "siblings",     "contexts",  "sloppy",   "operation-ids",    "request-ids",
          "ordered-writes", "cas",          "restart",   "acks",     "repair",           "membership",
          "simulation",     "mended-parts", "black-box", "one-copy", "standard-streams", "rules"};
}

}  // namespace harness
