// Polls every node for its own state and its view of the others, while a dashboard page is open. A node that does not
// answer is still polled, so that the page shows when it is back.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "checkers/value.h"
#include "harness/base/loop.h"
#include "harness/systems/connection.h"
#include "harness/systems/dump_json.h"
#include "harness/systems/inspector.h"
#include "harness/systems/system.h"

namespace harness {

class Watch {
 public:
  // `ping_timeout` is used for stores that cannot report their state (they have no Inspector). Their nodes are only
  // pinged.
  Watch(Loop& loop, Connector& connector, const System& system, const std::vector<Host>& hosts,
        std::chrono::milliseconds ping_timeout);
  ~Watch();
  Watch(const Watch&) = delete;
  Watch& operator=(const Watch&) = delete;

  void begin();  // starts polling
  void end();
  bool has_looked() const;  // true once every node has been polled

  struct Seen {
    bool asked = false;  // the node has been polled, and has answered or timed out
    bool answers = false;
    checkers::Value report;  // the node's latest report (Inspector::report); null until a report has come
  };
  const Seen& seen(const std::string& node) const { return looks_.at(node)->seen; }
  // Returns which node owns which slots, according to the newest routing table that any node reported
  // (Inspector::ranges).
  const checkers::Value& ranges() const { return ranges_; }
  // {key: number of values} for the keys that have siblings in the latest dump of any node.
  checkers::Map siblings() const;

  static constexpr std::chrono::milliseconds kInterval{200};
  static constexpr std::chrono::milliseconds kTimeout{400};
  // How often the dashboard fetches the next few hundred records of the nodes' data. It scans these records for keys
  // with siblings.
  static constexpr std::chrono::milliseconds kPageInterval{1'000};

 private:
  struct Look {  // the polling state of one node
    Look(Loop& loop, Loop::Call next) : again(loop, std::move(next)) {}
    std::string node;
    std::unique_ptr<Connection> connection;
    Timer again;
    Seen seen;
    std::vector<Reply> replies;
    std::string cursor = "0";
    SteadyClock::time_point next_page{};
    // The keys with siblings: `siblings` is from the last complete dump, and `found` from the dump that is under way.
    std::map<std::string, int64_t> siblings, found;
  };
  void ask(Look& look);
  void told(Look& look, const Connection::Outcome& outcome);
  void ask_for_ranges(Look& look, int64_t table);
  void ask_for_page(Look& look);
  void read_page(Look& look, const Reply& reply);
  void pause(Look& look) { look.again.arm(kInterval); }

  Loop& loop_;
  const System& system_;
  const Inspector* inspector_;
  const std::chrono::milliseconds timeout_;
  std::vector<Request> requests_;
  bool begun_ = false;
  std::map<std::string, std::unique_ptr<Look>> looks_;
  checkers::Value ranges_;
  int64_t table_ = -1;  // the epoch of the routing table that ranges_ comes from
};

}  // namespace harness
