// Polls every node for its own state and its view of the others, while a dashboard page is open. A node that does not
// answer is still polled, so that the page shows when it is back. What is known of a node is dropped when it has left.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "checkers/value.h"
#include "harness/browser/dashboard/lineup.h"
#include "harness/browser/dashboard/poller.h"
#include "harness/systems/dump_json.h"
#include "harness/systems/inspector.h"
#include "harness/systems/system.h"

namespace harness {

class Watch {
 public:
  // `ping_timeout` is used for stores that cannot report their state (they have no Inspector). Their nodes are only
  // pinged.
  Watch(Loop& loop, Connector& connector, const System& system, const std::vector<Host>& hosts, const Lineup& lineup,
        std::chrono::milliseconds ping_timeout);

  void begin() { poller_.begin(); }
  void end() { poller_.end(); }
  bool has_looked() const;  // true once every node has been polled

  struct Seen {
    bool asked = false;  // the node has been polled, and has answered or timed out
    bool answers = false;
    checkers::Value report;  // the node's latest report (Inspector::report); null until a report has come
  };
  const Seen& seen(const std::string& node) const { return poller_.looks().at(node)->seen; }
  bool is_watched(const std::string& node) const { return lineup_.has(node); }
  // True if `one` knows a newer routing table than `other`, or the same one and only `one` still answers.
  bool is_better_informed(const std::string& one, const std::string& other) const;
  const checkers::Value& newest_report() const;  // that of the best informed node
  // Returns which node owns which slots, according to the newest routing table that any node reported
  // (Inspector::ranges).
  const checkers::Value& ranges() const { return ranges_; }
  // {key: number of values} for the keys that have siblings in the latest dump of any node that answers.
  checkers::Map siblings() const;

  // How often the dashboard fetches the next few hundred records of the nodes' data. It scans these records for keys
  // with siblings.
  static constexpr std::chrono::milliseconds kPageInterval{1'000};

 private:
  struct Known {
    Seen seen;
    std::string cursor = "0";
    SteadyClock::time_point next_page{};
    // The keys with siblings: `siblings` is from the last complete dump, and `found` from the dump that is under way.
    std::map<std::string, int64_t> siblings, found;
  };
  using Look = Poller<Known>::Look;
  void ask(Look& look);
  void told(Look& look, const Connection::Outcome& outcome);
  void ask_for_ranges(Look& look, int64_t table);
  void ask_for_page(Look& look);
  void read_page(Look& look, const Reply& reply);

  Loop& loop_;
  const System& system_;
  const Lineup& lineup_;
  const Inspector* inspector_;
  const std::chrono::milliseconds timeout_;
  std::vector<Request> requests_;
  Poller<Known> poller_;
  checkers::Value ranges_;
  int64_t table_ = -1;  // the epoch of the routing table that ranges_ comes from
};

}  // namespace harness
