// A system under test: how one of its nodes is started, how a logical operation becomes requests, how a replica is
// looked at. Everything that the harness knows of a particular store is behind this interface.
//
// Scripts are pure: requests out, replies in, no network. The runner owns connections, deadlines and retries' targets.
#pragma once

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "checkers/history.h"
#include "harness/hosts/hosts.h"
#include "harness/systems/reply.h"
#include "workloads/workload.h"

struct event_base;

namespace harness {

// How an operation ended, for the history.
struct Completion {
  checkers::EventType outcome = checkers::EventType::kInfo;
  checkers::Value value;
  checkers::Value fields;  // coordinator, acks, hints, parents, error …
};

// One logical operation on its way. The runner sends request() to a node, then calls exactly one of on_reply and
// on_loss; std::nullopt means that there is another request(): after on_reply at the same node, after on_loss at
// another one if there is one (an attempt). When time is up the runner calls give_up.
class Script {
 public:
  enum class Loss {
    kNotSent,   // no byte left: the connection was refused, or was known to be closed
    kNoAnswer,  // sent, and the deadline passed or the connection broke: it may have happened
  };
  virtual ~Script() = default;
  virtual Request request() const = 0;
  virtual std::optional<Completion> on_reply(const Reply& reply) = 0;
  virtual std::optional<Completion> on_loss(Loss loss, const std::string& why) = 0;
  // After std::nullopt from on_reply: the reply left the operation open, and request() is a new attempt, best made at
  // another node; else it is the next step of the same attempt.
  virtual bool new_attempt() const { return false; }
  // A request() that was handed out and neither answered nor lost since counts as sent: a write is kInfo then. So
  // request() is called once for each time that it is sent, and only to be sent.
  virtual Completion give_up(const std::string& why) = 0;
};

// What a run asks of the cluster; the same facts as the flags of `harness run`.
struct ClusterSettings {
  int replicas = 3;
  int read_quorum = 2;
  int write_quorum = 2;
  std::string mode = "sloppy";  // or strict; or lin: majorities, whatever R and W are
  bool plain = false;           // registers have one value, by GET and SET, instead of siblings. So they do in mode lin
  std::string merge = "observed-remove";
  std::string cart_layout = "object";  // or segregated: a key for each item of a cart
  std::string ring;                    // of dynamo: tokens[:count] or equal[:partitions]; empty: as the node has it
  std::string storage = "lmdb";        // dynamo: memory, lmdb, redis, redis-everysec; redis: memory, aof
  std::string isolation;               // promised to transactions: a model's name; empty: strict-serializable
  bool hints = true;
  bool anti_entropy = true;
  bool repair_first = true;          // reads are answered when the replicas that they found behind are repaired
  std::string experiment;            // of the node: non-expanding; or none
  std::vector<std::string> program;  // of the user's own, with its arguments, where the system runs one
  int spares = 0;                    // so many of the hosts, the last ones, do not start as members: they join
  std::string bug;
  std::string mend;         // of dynamo: a library that stands in for parts of the node (node/mend/)
  uint64_t rare_paths = 0;  // of dynamo: makes rare paths common, others for each number (node/test_hooks.h); 0: off
  uint64_t seed = 0;
  std::chrono::milliseconds request_timeout{1000};

  bool one_value() const { return plain || mode == "lin"; }
};

// A part of the circle on which a system places its keys: from where to where, as shares of it, and the nodes that keep
// what lies there.
struct Arc {
  double from = 0;
  double to = 0;
  std::vector<std::string> homes;
};

class Connector;
class Routing;
class DumpReader;
class Inspector;

class System {
 public:
  virtual ~System() = default;
  virtual std::string_view name() const = 0;
  // What a run of this system asks for unless its flags say otherwise: the settings, and how many nodes. check()
  // accepts them.
  virtual ClusterSettings default_settings() const { return {}; }
  virtual int default_nodes() const { return 5; }
  // What it can do (checkers::TestInfo::capabilities):
  //   dump           tells all that a replica holds
  //   siblings       keeps concurrent values, and with contexts writes say what they supersede
  //   sloppy         other nodes stand in for homes that cannot be reached
  //   operation-ids  carries out an operation once, however often it is sent
  //   request-ids    is told who sent an increment, where the workload is about that (workloads::WorkloadInfo::retried)
  //   ordered-writes  of two writes that do not overlap the later one wins, whatever the clocks of nodes say, as long
  //                  as their quorums meet
  //   restart        keeps on disk what it has acknowledged
  //   acks           replies name the nodes that acknowledged a write
  //   repair         replicas that missed something are brought up to date
  //   mended-parts   takes a library that stands in for parts of its nodes
  //   membership     nodes join and leave
  //   simulation     its nodes run in the simulated world too
  //   black-box      is known by its promises alone: quorums and siblings say nothing about it
  //   one-copy       keeps one copy of the data, so that strict quorums are linearizable
  //   standard-streams  its nodes speak there, and the harness carries what they say to each other
  virtual std::vector<std::string> capabilities() const = 0;
  bool can(std::string_view capability) const {
    const std::vector<std::string> all = capabilities();
    return std::find(all.begin(), all.end(), capability) != all.end();
  }
  // Error: a setting, or a workload's data (workloads::name_of), that this system cannot take, named with its limits.
  virtual tl::expected<void, std::string> check(const ClusterSettings& settings, const std::string& workload,
                                                int nodes) const = 0;

  // For check(): is the workload's data among those that it takes?
  tl::expected<void, std::string> takes(const std::string& data, const std::vector<std::string>& known) const;

  // Command line of the node of hosts[index].
  virtual std::vector<std::string> command(const ClusterSettings& settings, const std::vector<Host>& hosts,
                                           size_t index) const = 0;
  // Command line of the storage server that is to run under it; empty: none.
  virtual std::vector<std::string> storage_command(const ClusterSettings& /*settings*/, const Host& /*host*/) const {
    return {};
  }
  // A second program on the host of hosts[index], which starts before its node and shares none of its faults; empty:
  // none.
  virtual std::vector<std::string> sidecar_command(const std::vector<Host>& /*hosts*/, size_t /*index*/) const {
    return {};
  }
  // Makes a cluster of the nodes once they run. Repeated until it succeeds, for they may not listen yet. Empty: they
  // need none.
  virtual std::vector<std::string> initial_command(const std::vector<Host>& /*hosts*/) const { return {}; }
  // Succeeds once this node is ready, where an answer to a client does not tell. Repeated likewise.
  virtual std::vector<std::string> ready_command(const std::vector<Host>& /*hosts*/, size_t /*index*/) const {
    return {};
  }
  // From SIGTERM to SIGKILL at the end of a run. 0: there is no SIGTERM.
  virtual std::chrono::milliseconds stops_within() const { return std::chrono::seconds(2); }
  // Each node is started when the one before it is ready; else all at once.
  virtual bool starts_one_by_one() const { return false; }
  // So long may nodes take to get ready, after a restart too.
  virtual std::chrono::milliseconds starts_within() const { return std::chrono::seconds(30); }
  // The limit of each node's memory, in MiB. 0: the harness' default.
  virtual int memory_mb() const { return 0; }
  // Its nodes serve the socket behind Host::outside_port, too: one can look inside with redis-cli from any terminal.
  virtual bool serves_outside() const { return false; }
  // How its clients reach the nodes; RESP over TCP unless it has a way of its own. `timeout`: the time that a client
  // has for a request; without it, that of default_settings().
  virtual std::unique_ptr<Connector> connector(event_base* base, std::chrono::milliseconds timeout) const;
  std::unique_ptr<Connector> connector(event_base* base) const;
  // First requests of every connection (none of their replies is an error).
  virtual std::vector<Request> greeting() const = 0;
  virtual std::unique_ptr<Script> script(const workloads::Operation& operation) const = 0;

  // How clients find the nodes of a key by themselves; null: they cannot.
  virtual const Routing* routing() const { return nullptr; }
  // How people look at it while it runs; null: it answers pings, and shows nothing.
  virtual const Inspector* inspector() const { return nullptr; }

  // The circle as it is at the start, in order, for who looks at pictures; empty: there is none, or nobody knows it.
  virtual std::vector<Arc> ring(const ClusterSettings& /*settings*/,
                                const std::vector<std::string>& /*members*/) const {
    return {};
  }
  virtual double place_on_ring(const std::string& /*key*/) const { return 0; }

  // Requests that any node carries out while nothing is wrong, of a key that no client uses. None: not asked.
  virtual std::vector<Request> probe_requests(const std::string& /*key*/) const { return {}; }

  // So long after the last fault all nodes show the same, where nobody can look at their replicas to see whether they
  // do.
  virtual std::chrono::milliseconds settles_within() const { return {}; }

  // Does a node answer at all?
  virtual Request ping_request() const { return {"PING"}; }
  virtual bool answers_ping(const Reply& reply) const { return reply.kind != Reply::Kind::kError; }

  // Asked again and again of a node that has just started, until the reply says that it can do its share of the work.
  virtual Request ready_request() const { return ping_request(); }
  // `calm`: for so long nothing has disturbed it. What it thinks of others it may still think because of what was
  // before.
  virtual bool is_ready(const Reply& reply, std::chrono::milliseconds /*calm*/) const { return answers_ping(reply); }

  // Only for systems with the capability "membership". What a node is, in the words of the answerer: member, joining,
  // leaving, lost, left; empty if it is unknown.
  virtual Request members_request() const { return {}; }
  virtual std::string member_state(const Reply& /*reply*/, const std::string& /*node*/) const { return ""; }
  // Counts the changes of members that the answerer knows of.
  virtual uint64_t members_epoch(const Reply& /*reply*/) const { return 0; }
  // Of all that it knows of them, owners included: the same on all nodes that know the same epoch.
  virtual std::string members_digest(const Reply& /*reply*/) const { return ""; }
  // `what`: leave or remove. (A node that joins asks for it by itself.)
  virtual Request change_request(std::string_view /*what*/, const std::string& /*node*/) const { return {}; }
  // The reply to it says that it is in vain to ask again.
  virtual bool never(const Reply& /*reply*/) const { return false; }

  // Everything that one node holds, page by page: dump_request("0") first; read_dump_page adds to `dump` and returns
  // the next cursor, "0" when complete. Only for systems with the capability "dump".
  virtual Request dump_request(const std::string& cursor) const = 0;
  virtual tl::expected<std::string, std::string> read_dump_page(const Reply& reply, DumpReader& reader,
                                                                checkers::Dump& dump) const = 0;
};

struct SystemInfo {
  std::string_view name;
  std::string_view what;
};
const std::vector<SystemInfo>& all_systems();  // dynamo, redis
// `name`: one of these, or the path of a target file (docs/targets.md). `node_binary`: path of dynamo-node;
// redis-server, where it is needed, is found on PATH. Error: unknown name, or program not found.
tl::expected<std::unique_ptr<System>, std::string> make_system(std::string_view name,
                                                               const std::filesystem::path& node_binary);

// The planted bugs of dynamo-node, for `harness list bugs` and --bug: which checker catches it and the run that shows
// it.
struct BugInfo {
  std::string_view name;
  std::string_view what;
  std::string_view checker;
  std::string_view
      flags;  // arguments of `harness run` that show it, beside --bug itself: the correct node passes with them
};
const std::vector<BugInfo>& all_bugs();
// The one that a name stands for. "strange:WHO:N" is the N-th of those that WHO is to find out about, others for each:
// nothing that a run prints tells which it is.
std::string_view bug_behind(std::string_view name);

}  // namespace harness
