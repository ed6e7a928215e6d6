// What a store can do. The runner and the checkers rely on nothing else.
#pragma once

#include <string_view>

namespace harness {

enum class Capability {
  kDump,             // a replica can list all that it holds (Dumps)
  kSiblings,         // concurrent values are all kept
  kContexts,         // a write says which values it replaces
  kSloppy,           // of two concurrent writes either may win, or other nodes stand in for unreachable replicas
  kOperationIds,     // an operation is carried out once, however often it is sent
  kRequestIds,       // a retried increment carries an id by which nodes can recognise it
  kOrderedWrites,    // of two writes whose quorums overlap, the later wins whatever the clocks say
  kCas,              // registers have compare-and-set
  kRestart,          // acknowledged writes are on disk
  kAcks,             // a reply names the nodes that acknowledged the write
  kRepair,           // replicas that missed a write are brought up to date
  kMembership,       // nodes join and leave (Membership)
  kSimulation,       // the nodes can run in the simulated world
  kMendedParts,      // a library can replace parts of the nodes
  kBlackBox,         // only the store's promises are known, not how it replicates
  kOneCopy,          // the store keeps one copy of the data, so it is linearizable
  kStandardStreams,  // the nodes talk on standard input and output, and the harness carries their messages
};

// The capability's name in histories (docs/files.md).
std::string_view to_string(Capability capability);

}  // namespace harness
