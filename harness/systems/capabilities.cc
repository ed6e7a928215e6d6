#include "harness/systems/capabilities.h"

namespace harness {

std::string_view to_string(Capability capability) {
  switch (capability) {
    case Capability::kDump:
      return "dump";
    case Capability::kSiblings:
      return "siblings";
    case Capability::kContexts:
      return "contexts";
    case Capability::kSloppy:
      return "sloppy";
    case Capability::kOperationIds:
      return "operation-ids";
    case Capability::kRequestIds:
      return "request-ids";
    case Capability::kOrderedWrites:
      return "ordered-writes";
    case Capability::kCas:
      return "cas";
    case Capability::kRestart:
      return "restart";
    case Capability::kAcks:
      return "acks";
    case Capability::kRepair:
      return "repair";
    case Capability::kMembership:
      return "membership";
    case Capability::kSimulation:
      return "simulation";
    case Capability::kPlugins:
      return "mended-parts";
    case Capability::kBlackBox:
      return "black-box";
    case Capability::kOneCopy:
      return "one-copy";
    case Capability::kStandardStreams:
      return "standard-streams";
  }
  return "";
}

}  // namespace harness
