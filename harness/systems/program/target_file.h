// A store of the user's own, described by a target file (docs/guides/targets.md): how the store's nodes are started,
// which program speaks to the nodes, and which consistency the store guarantees.
#pragma once

#include <expected>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/systems/program/requests.h"

namespace harness {

inline constexpr int kMaxTargetNodes = 50;

// A user-defined fault: a section [fault.NAME] of a target file.
struct TargetFault {
  std::string node = "running";  // the node's state during the fault: "running", "killed" or "wiped"
  std::vector<std::string> begin;
  std::vector<std::string> end;
  std::vector<std::string> restart_with;  // extra arguments for the node when it restarts after the fault
};

// The consistency guarantee that a store declares for one workload.
struct TargetPromise {
  Order order = Order::kEventual;
  std::string isolation;  // the isolation level promised to transactions; empty if none is promised

  bool linearizable() const { return order == Order::kLinearizable; }
};

// A container image that nodes or clients run from.
struct TargetImage {
  std::string source;                                   // empty if they run on the machine
  std::optional<std::vector<std::string>> entry_point;  // replaces the image's own
  std::string section;                                  // that may name it: "node", "client" or "role.db"
};

// How a node runs in its image: fields of [node], of one node's section, or of its role. Each field may be empty.
struct ContainerSettings {
  std::vector<std::string> data;  // the folders of its disk; empty: the image's volumes
  int port = 0;                   // 0: the image's only exposed port
  std::string working_directory;
  std::map<std::string, std::filesystem::path> mounts;  // files of the machine, by their path in the image
};

// What differs for one node: a section such as [node.n2], or that of its role. Each field may be empty.
struct SingleNode {
  std::string section;  // "node.n2" or "role.db"
  std::string user;
  std::vector<std::string> command, ready, environment;
  std::string host_name;
  std::vector<std::string> aliases;  // further names of its host
  TargetImage image;
  ContainerSettings container;

  bool has_image() const { return !image.source.empty(); }
  bool mentions(std::string_view placeholder) const;  // in its command or environment
};

struct TargetFile {
  std::string name;  // the store's name in reports; by default the name of the file
  std::filesystem::path file;
  int nodes = 3;
  std::vector<std::string> workloads;  // the workloads that the store takes: counter, register, set, queue …
  std::map<std::string, TargetPromise> promises;  // has an entry for each of `workloads`
  int settle_seconds = 5;                         // the time from the last fault until all nodes show the same data
  int repair_seconds = 0;                         // replicas whose dumps still differ then get this much longer
  // The defaults of a run, and the guarantees that all workloads share. Their order is in `promises`.
  ClusterSettings settings = ClusterSettings::declaring({});
  bool siblings = false;   // a register keeps concurrent writes side by side
  bool dumps = false;      // the client program answers `dump`
  int start_seconds = 30;  // the time that nodes have to get ready
  int stop_seconds = 2;    // from SIGTERM to SIGKILL
  int max_value_bytes = 0;
  std::optional<bool> survives_wrong_clocks;
  int max_outage_seconds = 0;  // the longest time for which a node may be away; 0: not declared
  bool one_by_one = false;     // each node starts when the one before it is ready
  std::string user;            // the user that nodes appear to run as; empty: our own
  // Command lines, with placeholders. `node` is required unless there is an image. So is `client`, unless the file has
  // request templates. The other commands are optional.
  std::vector<std::string> node;
  std::vector<std::string> sidecar;      // a second program on every host
  std::vector<std::string> initialise;   // joins the running nodes into a cluster
  std::vector<std::string> ready;        // succeeds once a node is ready
  std::vector<std::string> leader;       // succeeds if a node is the leader
  std::vector<std::string> newcomer;     // replaces `node` for a node that joins
  std::vector<std::string> join, leave;  // each succeeds once the node has done that
  std::vector<std::string> client;
  std::vector<std::string> old_node;   // the version before a rolling upgrade
  std::vector<std::string> integrity;  // succeeds if a node's data is intact
  std::vector<std::string> rules;      // checks the user's own rules over the history
  std::optional<std::vector<std::string>> may_fail;
  std::string node_during_integrity = "stopped";
  std::vector<std::string> never_logged, sometimes_logged;
  std::string leader_request, leader_answer;      // in place of `leader`: only the leader's answer contains the second
  std::vector<std::string> workload, model;       // they draw and judge the operations of the workload `custom`
  std::map<std::string, TargetFault> faults;      // the file's own faults, keyed by name
  std::vector<std::string> environment;           // variables for nodes and sidecars: "NAME=value", with placeholders
  std::vector<std::string> log_findings;          // a log line that contains one of these texts is a violation
  std::vector<std::filesystem::path> may_change;  // what nodes may remove and overwrite besides {data}
  Requests requests;                              // request templates, for a store that speaks HTTP or Redis' protocol
  TargetImage node_image = {.source = {}, .entry_point = {}, .section = "node"}, client_image;
  ContainerSettings container;
  bool ready_in_image = false, initialise_in_image = false;
  std::map<std::string, SingleNode> single_nodes;  // by name; a job has that of its role
  // The line number of each field of the file, such as "user" or "node.command", for error messages.
  std::map<std::string, int> lines;

  std::vector<std::string> node_names() const;
  std::vector<std::string> program_names() const;              // the nodes, and then the jobs
  SingleNode settings_of(const std::string& node_name) const;  // the node's own, completed with those of all nodes
};

// Reads a target file, and checks that the programs and files it needs are installed. The error names the file, the
// line, the field and what was expected.
std::expected<TargetFile, std::string> read_target_file(const std::filesystem::path& file);

// The placeholders, such as {NAME}, that a command line may use, with their values.
struct Placeholders {
  std::vector<std::pair<std::string_view, std::string>> values;  // the text that replaces each {NAME}
  struct Peer {
    std::string name, ip, port;
  };
  std::vector<Peer> peers =
      {};  // {peers:TEMPLATE} fills in NAME, IP and PORT for each peer, and joins the results with commas
};
inline constexpr std::string_view kVariablePrefix = "env:";  // {env:NAME} is a variable of the user's shell
// Returns `command` with its placeholders filled in. {{ stands for {. The error names an unknown placeholder.
std::expected<std::vector<std::string>, std::string> fill_in(const std::vector<std::string>& command,
                                                             const Placeholders& known);

}  // namespace harness
