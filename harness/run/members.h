// Carries out changes of membership. It asks the nodes in turn for the state of the changing node, requests the change,
// and asks again until most nodes confirm the change. One answer is not enough, because the answering node may be
// behind or have lost its disk. The nemesis decides which node changes, and when.
#pragma once

#include <functional>
#include <list>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/base/loop.h"
#include "harness/run/roster.h"
#include "harness/systems/connection.h"

namespace harness {

class Members {
 public:
  enum class Wanted { kMember, kLeft, kRemoved };
  // The error is empty, or says which state the node was still in when the time was up.
  using Done = std::function<void(const std::string& error)>;

  Members(Loop& loop, Connector& connector, const System& system, const std::vector<Host>& hosts, const Roster& roster);
  ~Members();

  void see_to(Wanted wanted, const std::string& node, Done done);
  // Call this when a node restarts without its disk and with the flags of a newcomer. Such a node asks to join, even if
  // it has just left. So if the node is meant to leave, the other nodes' answers are ignored until the restarted node
  // has a routing table again.
  void newcomer_restarts(const std::string& node);
  // Call this when all faults are healed. From then on, at most kLimit may pass until the next change finishes.
  void set_limit();
  // The nodes whose change was neither finished nor refused in the time that set_limit() allows.
  const std::vector<std::string>& stalled() const { return stalled_; }

  static constexpr std::chrono::seconds kLimit{30};

 private:
  struct Errand {
    Errand(Loop& loop, Loop::Call step) : again(loop, std::move(step)) {}
    Wanted wanted = Wanted::kMember;
    std::string node;
    Done done;
    size_t next = 0;               // the index of the host to ask next
    std::set<std::string> agreed;  // nodes whose last answer confirmed the change
    std::string state;             // the state of the changing node, according to the last answer
    std::string refusal;           // why the node's removal was last refused
    bool may_rejoin = false;
    std::unique_ptr<Connection> connection;
    Timer again;
  };
  void step(Errand& errand);
  void told(Errand& errand, const std::string& by, const Connection::Outcome& outcome);
  bool most_agree(const Errand& errand) const;
  void finish(Errand& errand, const std::string& error);

  Loop& loop_;
  Connector& connector_;
  const System& system_;
  const std::vector<Host>& hosts_;
  const Roster& roster_;
  std::list<std::unique_ptr<Errand>> errands_;
  SteadyClock::time_point limit_ = SteadyClock::time_point::max();
  std::vector<std::string> stalled_;
};

}  // namespace harness
