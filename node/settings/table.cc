#include <algorithm>
#include <cstdlib>
#include <initializer_list>
#include <string>
#include <utility>
#include <vector>

#include "node/settings/forms.h"
#include "node/settings/peers.h"
#include "node/settings/settings.h"

namespace node {

namespace {

constexpr int64_t kMib = 1 << 20;

Form ring_form() {
  Form form;
  form.show = [](const Options& options) { return options.ring.to_string(); };
  form.take = [](Options& options, const std::vector<std::string>& given) -> std::expected<void, std::string> {
    const std::expected<RingKind, std::string> ring = RingKind::parse(given.front());
    if (!ring) return std::unexpected("--ring: " + ring.error());
    options.ring = *ring;
    return {};
  };
  return form;
}

Form socket_form() {
  Form form{.kind = Form::Kind::kNumber};
  form.show = [](const Options& options) {
    const int fd = options.process.listen_fd;
    return fd < 0 ? "" : std::to_string(fd);
  };
  form.take = [](Options& options, const std::vector<std::string>& given) -> std::expected<void, std::string> {
    options.process.listen_fd = std::atoi(given.front().c_str());
    if (options.process.listen_fd >= 0) return {};
    return std::unexpected("--listen-fd " + given.front() + " is no file descriptor");
  };
  return form;
}

template <typename Enum>
std::vector<std::pair<std::string, Enum>> named(std::initializer_list<Enum> values) {
  std::vector<std::pair<std::string, Enum>> names;
  for (const Enum value : values) names.emplace_back(name_of(value), value);
  return names;
}

Form bug_form() {
  std::vector<std::pair<std::string, Bug>> names;
  for (const BugName& bug : all_bugs()) names.emplace_back(bug.name, bug.bug);
  return forms::one_of(&Options::bug, names);
}

std::string bug_help() {
  std::string help = "Plant a bug, to see whether a checker finds it:";
  for (const BugName& bug : all_bugs()) help += "\n" + std::string(bug.name) + ": " + std::string(bug.what);
  return help;
}

std::vector<Setting> cluster() {
  return {
      {.name = "name",
       .argument = "NAME",
       .help = "This node's name, as in --peers",
       .more = "1 to 15 characters of A-Z a-z 0-9 _ -.",
       .form = forms::text(&Options::name)},
      {.name = "listen",
       .argument = "IP:PORT",
       .help = "The address for clients and other nodes, unless --peers gives it; port 0 picks a free port",
       .more = "Nothing is encrypted or authenticated, so use a private network.",
       .form = forms::text(&Process::listen)},
      {.name = "listen-fd",
       .argument = "FD",
       .help = "Serve this inherited listening socket too",
       .more = "The process that starts the node must have opened it.",
       .form = socket_form(),
       .example = "3"},
      {.name = "peers",
       .argument = "LIST",
       .help = "All members, this node included: n1=10.0.0.1:7000,n2=10.0.0.2:7000*1.5 (n2 keeps 1.5 times as much "
               "data as n1)",
       .more = "The list must be the same on all nodes.",
       .form = peers_form(),
       .otherwise = "this node alone",
       .example = "n1=10.0.0.1:7000,n2=10.0.0.2:7000,n3=10.0.0.3:7000*1.5"},
      {.name = "join",
       .argument = "IP:PORT,…",
       .help = "Join a running cluster through any of these members, which are asked in turn. The cluster's N, R, W "
               "and ring then apply. A node whose disk shows that it is a member simply resumes",
       .more = "Use it instead of --peers.",
       .form = forms::list(&Options::join),
       .example = "10.0.0.1:7000,10.0.0.2:7000"},
      // This setting has no flag: the address at which others reach a joining node is derived from --listen.
      {.name = "address", .form = forms::text(&Options::address)},
      {.name = "replace",
       .argument = "NAME",
       .help = "With --join: take the place of this dead member",
       .more = "The other members supply its data.",
       .form = forms::text(&Options::replaces),
       .example = "n3"},
      {.name = "ring",
       .argument = "KIND",
       .help = "How slots are assigned to members; the same on all nodes. tokens:64: 64 random ranges per member; "
               "equal:256: 256 equal ranges in all, better balanced. A larger count gives better balance and a longer "
               "table",
       .more = "With tokens, a join moves data only to the new member. `harness bench ring` prints how even rings are.",
       .form = ring_form()},
      {.name = "max-clients",
       .argument = "N",
       .help = "The most client connections; further ones get an error",
       .form = forms::long_number(&Process::max_clients)},
      {.name = "config",
       .argument = "FILE",
       .help = "Read settings from a file like node/dynamo-node.toml; flags override it",
       .form = forms::text(&Process::config),
       .in_files = false},
  };
}

std::vector<Setting> promises() {
  return {
      {.name = "replicas",
       .argument = "N",
       .help = "N: the number of nodes that keep each key, its homes",
       .more = "A write that all N hold survives N-1 lost disks.",
       .form = forms::number(&Options::replicas, 1),
       .otherwise = "3, or all members while there are fewer",
       .example = "3"},
      {.name = "read-quorum",
       .argument = "R",
       .help = "R: nodes that must answer a read. With R + W > N and strict mode a read sees every write acknowledged "
               "before it",
       .more = "R = 1 is quick, and may be stale.",
       .form = forms::number(&Options::read_quorum, 1),
       .otherwise = "majority of N",
       .example = "2"},
      {.name = "write-quorum",
       .argument = "W",
       .help = "W: nodes that must hold a write before it is acknowledged",
       .more = "They hold it on disk: an acknowledged write survives W-1 lost disks.",
       .form = forms::number(&Options::write_quorum, 1),
       .otherwise = "majority of N",
       .example = "2"},
      {.name = "mode",
       .help = "Which nodes count towards R and W. sloppy: the first N reachable nodes, where fallbacks keep hints for "
               "unreachable homes; strict: only homes, so fewer requests succeed; lin: a majority of the homes, which "
               "makes GET, SET and DEL linearizable",
       .form = forms::one_of(&Options::mode, named({Mode::kSloppy, Mode::kStrict, Mode::kLin}))},
      {.name = "merge",
       .help = "How concurrent carts are merged. observed-remove: nothing is lost; union: removed items can come back; "
               "last-write-wins: additions are lost",
       .more = "Sets are merged like carts.",
       .form = forms::one_of(&Options::merge, named({Merge::kObservedRemove, Merge::kUnion, Merge::kLastWriteWins}))},
  };
}

std::vector<Setting> storage() {
  return {
      {.name = "storage",
       .argument = "memory|lmdb|redis://…",
       .help = "memory: a restart loses everything; lmdb: acknowledged writes are on disk; redis://HOST:PORT[/DB] or "
               "redis+unix:///PATH: a Redis that only this node uses, with appendfsync always",
       .form = forms::text(&Process::storage)},
      {.name = "data",
       .argument = "DIR",
       .help = "The directory of storage lmdb, created if missing",
       .form = forms::text(&Process::data),
       .otherwise = "NAME.dynamo",
       .example = "/var/lib/dynamo/n1"},
      {.name = "allow-unsynced",
       .help = "Accept a Redis that does not sync every write, and so may lose acknowledged ones",
       .form = forms::flag(&Process::allow_unsynced)},
  };
}

std::vector<Setting> repair() {
  return {
      {.name = "hints",
       .help = "Whether nodes keep writes for a home that is unreachable",
       .more = "Without hints, such a home catches up only by anti-entropy and read repair.",
       .form = forms::on_off(&Options::hints)},
      {.name = "hint-batch",
       .argument = "N",
       .help = "The most hints in flight to one home; more is faster, but burstier",
       .form = forms::number(&Options::hint_batch, 1)},
      {.name = "max-hints",
       .argument = "MIB",
       .help = "The size limit of all hints; further hints are refused, and do not count towards W",
       .form = forms::number(&Options::max_hint_bytes, 0, 1 << 20, kMib)},
      {.name = "max-hint-age",
       .argument = "MS",
       .help = "Keep no new hints for a home that has been silent for longer; anti-entropy repairs it instead",
       .form = forms::time(&Options::max_hint_age),
       .below = "reap-after"},
      {.name = "reap-after",
       .argument = "MS",
       .help = "Erase a deleted key's tombstone after this time, once all nodes agree; must exceed --max-hint-age, and "
               "the time for which clients retry",
       .form = forms::time(&Options::reap_after)},
      {.name = "transfer-rate",
       .argument = "MIB/S",
       .help = "The rate limit at which a node fetches new or lost data; a lower rate leaves more capacity for clients",
       .form = forms::number(&Options::transfer_bytes_per_second, 1, 1 << 20, kMib)},
      {.name = "anti-entropy",
       .help = "Whether replicas are compared in the background; if off, replicas that nobody reads stay stale",
       .form = forms::on_off(&Options::anti_entropy)},
      {.name = "read-repair",
       .help = "Whether a read repairs stale replicas before its reply (blocking) or after it (background)",
       .more = "With background, one read may show a write in progress that the next read misses.",
       .form = forms::one_of<bool>(&Options::repair_first, {{"blocking", true}, {"background", false}})},
  };
}

std::vector<Setting> times() {
  return {
      {.name = "request-timeout",
       .argument = "MS",
       .help = "A request that is unanswered after this time gets -TIMEOUT",
       .form = forms::time(&Options::request_timeout)},
      {.name = "max-queue-delay",
       .argument = "MS",
       .help = "Under sustained overload, a request that was queued for this long gets -BUSY",
       .more = "A higher value allows a longer queue.",
       .form = forms::time(&Options::max_queue_delay)},
      {.name = "hint-timeout",
       .argument = "MS",
       .help = "If a home has not acknowledged a write after this time, a fallback gets a hint for it",
       .form = forms::time(&Options::hint_timeout),
       .below = "request-timeout"},
      {.name = "max-open-requests",
       .argument = "N",
       .help = "The most client requests open at a time; further ones get -BUSY",
       .form = forms::number(&Options::max_open_requests, 1)},
      {.name = "heartbeat-interval",
       .argument = "MS",
       .help = "The time between heartbeats to other nodes",
       .more = "It must be the same on all nodes.",
       .form = forms::time(&Options::heartbeat_interval),
       .below = "suspect-after"},
      {.name = "heartbeat-fanout",
       .argument = "N",
       .help = "How many peers get each heartbeat; in a larger cluster they take turns. The same on all nodes",
       .more = "Taking turns keeps a node's traffic constant as the cluster grows. With 40 peers and the defaults, it "
               "delays failure detection by 0.4 s.",
       .form = forms::number(&Options::heartbeat_fanout, 1)},
      {.name = "suspect-after",
       .argument = "MS",
       .help = "A node that is silent for this long counts as down; a shorter time detects failures sooner, but errs "
               "more often",
       .form = forms::time(&Options::suspect_after)},
      {.name = "gossip-interval",
       .argument = "MS",
       .help = "The time between two gossip messages, which spread the nodes' loads",
       .more = "Each goes to a random peer, so all nodes know of a change after about log2(nodes) intervals.",
       .form = forms::time(&Options::gossip_interval)},
      {.name = "anti-entropy-interval",
       .argument = "MS",
       .help = "The time between two comparisons with another node",
       .more = "A shorter time repairs replicas sooner, and costs more idle traffic.",
       .form = forms::time(&Options::anti_entropy_interval)},
      {.name = "handoff-interval",
       .argument = "MS",
       .help = "The time between two deliveries of hints to homes that are back",
       .form = forms::time(&Options::handoff_interval)},
  };
}

std::vector<Setting> for_tests() {
  return {
      {.name = "debug-commands",
       .help = "Allow the DEBUG command, which dumps records and can damage them on purpose",
       .form = forms::flag(&Options::debug_commands)},
      {.name = "debug-password",
       .argument = "TEXT",
       .help = "Allow DEBUG only on connections that have sent AUTH default TEXT",
       .form = forms::text(&Options::debug_password),
       .example = "secret"},
      {.name = "change-log",
       .argument = "FILE",
       .help = "Log each change of this node's data with its cause, for `harness story`",
       .more = "Keep the file outside the data directory, so that it survives the loss of that directory.",
       .form = forms::text(&Process::change_log),
       .example = "/tmp/n1.changes"},
      {.name = "experiment",
       .help = "non-expanding: each request reaches R or W homes drawn at random, and no others ever; needs --mode "
               "strict --hints off --anti-entropy off",
       .more = "It shows how stale reads get.",
       .form = forms::one_of<bool>(&Options::non_expanding, {{"none", false}, {"non-expanding", true}})},
      {.name = "bug",
       .argument = "NAME",
       .help = bug_help(),
       .more = "`dynamo-node --help` lists them.",
       .form = bug_form(),
       .example = "forget-hints"},
      {.name = "mend",
       .argument = "FILE",
       .help = "A library that replaces a part of this node, written by a student of the course (node/plugin/part.h)",
       .form = forms::text(&Options::plugin_file)},
      {.name = "rare-paths",
       .argument = "N",
       .help = "A seed that makes seldom-used code run often, with tiny limits, short times and late answers. It "
               "breaks no promise. 0: off",
       .form = forms::long_number(&Options::rare_paths)},
  };
}

std::vector<Setting> everything() {
  std::vector<Setting> all;
  const auto add = [&all](const std::string& group, std::vector<Setting> settings) {
    for (Setting& setting : settings) {
      setting.group = group;
      if (setting.argument.empty()) setting.argument = joined(setting.form.words, "|");
      all.push_back(std::move(setting));
    }
  };
  add("Cluster", cluster());
  add("Promises", promises());
  add("Storage", storage());
  add("Repair", repair());
  add("Times", times());
  add("For tests", for_tests());
  return all;
}

}  // namespace

const std::vector<Setting>& all_settings() {
  static const std::vector<Setting> kAll = everything();
  return kAll;
}

const Setting& setting_named(std::string_view name) {
  const std::vector<Setting>& all = all_settings();
  return *std::find_if(all.begin(), all.end(), [name](const Setting& setting) { return setting.name == name; });
}

std::string default_of(const Setting& setting) {
  return setting.otherwise.empty() ? setting.form.show(Options{}) : setting.otherwise;
}

std::vector<std::pair<std::string, std::string>> settings(const Options& options) {
  std::vector<std::pair<std::string, std::string>> list;
  for (const Setting& setting : all_settings()) {
    const bool is_secret = setting.name == "debug-password" && !options.debug_password.empty();
    list.emplace_back(setting.name, is_secret ? "(hidden)" : setting.form.show(options));
  }
  return list;
}

}  // namespace node
