// The state of one open client request (Dynamo §5): which nodes were asked, which have answered, and the reply to send.
// The Coordinator moves it from state to state.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/replica/replica.h"
#include "node/testing/hooks.h"
#include "node/wire/command.h"
#include "node/wire/resp3.h"

namespace node {

// Whom to answer: a client of ours, or the node that forwarded the request.
struct Asker {
  ClientId client = 0;
  Instant arrived{0};  // when the request arrived; 0: now
  // How long the request was queued behind earlier requests of its connection (see Pipelines::Next::waited).
  Duration waited{0};
  uint64_t ticket = 0;
  NodeIndex peer = Ring::kNobody;
  RequestId peer_request;
  bool meta = false;
  bool resp3 = false;    // the client chose RESP3 with HELLO 3
  resp::Types types;     // the reply's types in RESP3
  bool in_exec = false;  // wrap the reply in an array, as the result of EXEC
};
// Converts the reply to RESP3, and wraps it for EXEC, as the asker requires.
std::string in_form_for(const Asker& asker, std::string reply);

// The prefix of the error that a replica returns for a forwarded write if the replica is not serving clients
// (Introductions::why_not_serving). The write was not executed, so it is safe to forward it to another replica.
inline constexpr std::string_view kUnfitHome = "a home of the key serves no clients: ";

// A request's R and W, and the mode that decides which nodes count towards them.
struct Quorum {
  size_t r = 2;
  size_t w = 2;
  Mode mode = Mode::kSloppy;
};

struct Request {
  enum class State {
    kReading,      // waits for R answers
    kRepairing,    // a read: waits until R of the nodes that answered have stored the merged record
    kPersisting,   // a write: waits until this node's own copy is on disk
    kReplicating,  // waits for W acknowledgements
    kForwarded,    // another node coordinates
    kAnswered,     // the client has its reply; late replicas may still get repairs or hints
  };
  struct Answer {
    NodeIndex node;
    std::string record;  // the encoded record that the node answered with, or was sent by read repair
  };
  struct Copy {
    NodeIndex holder;
    NodeIndex home;  // the replica that the copy is meant for; differs from `holder` only for a hint
    bool acknowledged = false;
  };

  RequestId id;
  Asker asker;
  Command command;
  StoredKey key;
  Quorum quorum;
  Instant started{0};
  Instant deadline{0};
  Instant hint_deadline{0};  // when hint_timeout expires, counted from the last time that nodes were contacted
  State state = State::kReading;
  NodeIndex coordinator = Ring::kNobody;  // the home that the write was forwarded to
  Words words;                            // the forwarded command, kept for another attempt
  std::vector<NodeIndex> unfit_homes;     // homes that refused to coordinate the write
  bool may_have_happened = false;         // the write was forwarded before, with unknown outcome

  std::vector<NodeIndex> asked;  // the nodes that a read was sent to
  std::vector<Answer> answers;
  // The homes that have not answered, if all of them are known to be down. Only then do fallbacks count towards R.
  std::vector<NodeIndex> down;
  Record merged;       // the merge of the answers
  bool agreed = true;  // all answers were equal
  // If set, read repair is skipped, because this node's own answer could resurrect deleted data (replica/read_guard.h).
  bool doubtful = false;
  std::string delta;  // the encoded record that a write or a repair sends
  std::string reply;  // the reply, held until the quorum is reached
  std::vector<Copy> copies;
  RequestHooks hooks;

  bool asked_node(NodeIndex node) const;
  bool answered_by(NodeIndex node) const;
  bool has_copy_for(NodeIndex home) const;
  // Whether the write was acknowledged by `home` itself, or by a fallback in its place.
  bool has_acknowledged(NodeIndex home) const;
  std::vector<NodeIndex> unacknowledged_homes() const;
  bool holds_copy(NodeIndex node) const;
  // The number of distinct nodes that count towards W.
  size_t acknowledgements() const;
  // Whether a quorum has been reached. During a membership change, the key's old and new replica sets each need their
  // own quorum. In a read, a fallback that counts does so for both sets. In a write, it counts only towards the sets
  // that contain the replica that it stands in for.
  bool enough_answers(const Placement& placement) const;
  bool enough_repaired(const Placement& placement) const;  // leaves out the nodes whose repair is not acknowledged
  bool enough_acknowledgements(const Placement& placement, size_t needed) const;
  // Adds a node's answer; each node may answer only once. Returns false, adding nothing, if the record is malformed.
  bool take(NodeIndex node, std::string record);

 private:
  template <typename Counts>
  size_t holders(Counts for_home) const;
  template <typename Counts>
  bool has_read_quorum(const Placement& placement, Counts counts) const;
};

}  // namespace node
