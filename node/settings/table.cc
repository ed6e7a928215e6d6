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
  form.take = [](Options& options, const std::vector<std::string>& given) -> tl::expected<void, std::string> {
    const tl::expected<RingKind, std::string> ring = RingKind::parse(given.front());
    if (!ring) return tl::unexpected("--ring: " + ring.error());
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
  form.take = [](Options& options, const std::vector<std::string>& given) -> tl::expected<void, std::string> {
    options.process.listen_fd = std::atoi(given.front().c_str());
    if (options.process.listen_fd >= 0) return {};
    return tl::unexpected("--listen-fd " + given.front() + " is no file descriptor");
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
  std::string help = "Plant a bug, to see whether a judge finds it:";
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
       .help = "Where clients and other nodes connect, unless --peers says it; port 0: any free one",
       .more = "Nothing is encrypted or authenticated: keep it inside.",
       .form = forms::text(&Process::listen)},
      {.name = "listen-fd",
       .argument = "FD",
       .help = "Serve this inherited listening socket too",
       .more = "Whoever started the node opened it.",
       .form = socket_form(),
       .example = "3"},
      {.name = "peers",
       .argument = "LIST",
       .help =
           "All members, this node included: n1=10.0.0.1:7000,n2=10.0.0.2:7000*1.5 (n2 is to keep 1.5 times as much "
           "as n1)",
       .more = "The same list everywhere.",
       .form = peers_form(),
       .otherwise = "this node alone",
       .example = "n1=10.0.0.1:7000,n2=10.0.0.2:7000,n3=10.0.0.3:7000*1.5"},
      {.name = "join",
       .argument = "IP:PORT,…",
       .help = "Join the cluster of the node there, any of its members; of several, they are asked in turn. The "
               "cluster's N, R, W and ring hold then. A node with data of a former life as a member just comes back",
       .more = "Instead of --peers.",
       .form = forms::list(&Options::join),
       .example = "10.0.0.1:7000,10.0.0.2:7000"},
      // Not to be given: where others find a node that joins.
      {.name = "address", .form = forms::text(&Options::address)},
      {.name = "replace",
       .argument = "NAME",
       .help = "With --join: in place of this member, which is dead",
       .more = "Its share comes from the others in the same step.",
       .form = forms::text(&Options::replaces),
       .example = "n3"},
      {.name = "ring",
       .argument = "KIND",
       .help = "How slots are given to members, the same everywhere. tokens:64: random ranges, so many a node; "
               "equal:256: so many equal ones in all, better balanced. More: better balance, longer table",
       .more = "With tokens nothing moves but what a newcomer takes. `harness bench ring` prints how even rings are.",
       .form = ring_form()},
      {.name = "max-clients",
       .argument = "N",
       .help = "Connections of clients at most; further ones get an error",
       .form = forms::long_number(&Process::max_clients)},
      {.name = "config",
       .argument = "FILE",
       .help = "Settings from a file, as in node/dynamo-node.toml; what is given here goes before it",
       .form = forms::text(&Process::config),
       .in_files = false},
  };
}

std::vector<Setting> promises() {
  return {
      {.name = "replicas",
       .argument = "N",
       .help = "N: homes of a key",
       .more = "A write that N hold survives N-1 lost disks.",
       .form = forms::number(&Options::replicas, 1),
       .otherwise = "3, or all if fewer",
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
       .help = "Who counts. sloppy: the first N nodes that can be reached, and stand-ins keep hints for homes that "
               "cannot; strict: homes only, fewer requests succeed; lin: a majority of the homes, GET, SET and DEL "
               "only, linearizable",
       .form = forms::one_of(&Options::mode, named({Mode::kSloppy, Mode::kStrict, Mode::kLin}))},
      {.name = "merge",
       .help = "Concurrent carts. observed-remove: nothing is lost; union: removed items can come back; "
               "last-write-wins: additions are lost",
       .more = "Sets are merged like carts.",
       .form = forms::one_of(&Options::merge, named({Merge::kObservedRemove, Merge::kUnion, Merge::kLastWriteWins}))},
  };
}

std::vector<Setting> storage() {
  return {
      {.name = "storage",
       .argument = "memory|lmdb|redis://…",
       .help = "memory: a restart loses all; lmdb: what is acknowledged is on disk; redis://HOST:PORT[/DB] or "
               "redis+unix:///PATH: in a Redis of this node's own, as safe as that",
       .form = forms::text(&Process::storage),
       .otherwise = "lmdb with --data",
       .example = "lmdb"},
      {.name = "data",
       .argument = "DIR",
       .help = "Directory of this node's data, made if missing",
       .form = forms::text(&Process::data),
       .example = "/var/lib/dynamo/n1"},
  };
}

std::vector<Setting> repair() {
  return {
      {.name = "hints",
       .help = "off: nobody keeps writes for an absent home",
       .more = "Such a home catches up by anti-entropy and read repair only.",
       .form = forms::on_off(&Options::hints)},
      {.name = "hint-batch",
       .argument = "N",
       .help = "Hints under way to one home at most; more: faster, and burstier",
       .form = forms::number(&Options::hint_batch, 1)},
      {.name = "max-hints",
       .argument = "MIB",
       .help = "Size of all hints at most; further ones are refused, not counted",
       .form = forms::number(&Options::max_hint_bytes, 0, 1 << 20, kMib)},
      {.name = "max-hint-age",
       .argument = "MS",
       .help = "For a home silent for longer no further hints are kept, and anti-entropy alone fills it",
       .form = forms::time(&Options::max_hint_age),
       .below = "reap-after"},
      {.name = "reap-after",
       .argument = "MS",
       .help = "What is left of a deleted key is forgotten after so long, once all nodes agree; longer than "
               "--max-hint-age, and than clients retry",
       .form = forms::time(&Options::reap_after)},
      {.name = "transfer-rate",
       .argument = "MIB/S",
       .help = "What a node that joins, or takes over, fetches at most; less: it takes longer, and requests are "
               "quicker meanwhile",
       .form = forms::number(&Options::transfer_bytes_per_second, 1, 1 << 20, kMib)},
      {.name = "anti-entropy",
       .help = "off: replicas that nobody reads stay behind",
       .form = forms::on_off(&Options::anti_entropy)},
      {.name = "read-repair",
       .help = "background: reads are answered before they bring replicas up to date",
       .more = "Then one read may show a write that is under way, and the next one miss it.",
       .form = forms::one_of<bool>(&Options::repair_first, {{"blocking", true}, {"background", false}})},
  };
}

std::vector<Setting> times() {
  return {
      {.name = "request-timeout",
       .argument = "MS",
       .help = "A request unanswered for so long gets -TIMEOUT; longer rides out more, and holds clients longer",
       .form = forms::time(&Options::request_timeout)},
      {.name = "max-queue-delay",
       .argument = "MS",
       .help = "A request that waited so long for its turn, in a queue that stands, gets -BUSY",
       .more = "Longer lets a queue grow.",
       .form = forms::time(&Options::max_queue_delay)},
      {.name = "hint-timeout",
       .argument = "MS",
       .help = "A home silent for so long gets a hint at a stand-in",
       .form = forms::time(&Options::hint_timeout),
       .below = "request-timeout"},
      {.name = "max-open-requests",
       .argument = "N",
       .help = "Of clients at a time; further ones get -BUSY",
       .form = forms::number(&Options::max_open_requests, 1)},
      {.name = "heartbeat-interval",
       .argument = "MS",
       .help = "Between signs of life to other nodes",
       .more = "The same at all nodes.",
       .form = forms::time(&Options::heartbeat_interval),
       .below = "suspect-after"},
      {.name = "heartbeat-fanout",
       .argument = "N",
       .help = "To so many others at a time, the same at all nodes; of more, they take turns, silent for longer",
       .more = "Of 40 others a node is silent for four tenths of a second longer with the defaults, and what it says "
               "does not grow with the cluster.",
       .form = forms::number(&Options::heartbeat_fanout, 1)},
      {.name = "suspect-after",
       .argument = "MS",
       .help = "A node silent for so long is taken for down; shorter: quicker, and more often wrong",
       .form = forms::time(&Options::suspect_after)},
      {.name = "gossip-interval",
       .argument = "MS",
       .help = "Between telling one other node how busy nodes are",
       .more = "That node is drawn at random: all know after about log2(nodes) of these.",
       .form = forms::time(&Options::gossip_interval)},
      {.name = "anti-entropy-interval",
       .argument = "MS",
       .help = "Between two comparisons with another node",
       .more = "Shorter: divergence lasts shorter, idle nodes talk more.",
       .form = forms::time(&Options::anti_entropy_interval)},
      {.name = "handoff-interval",
       .argument = "MS",
       .help = "Between two offers of hints to homes that are back",
       .form = forms::time(&Options::handoff_interval)},
  };
}

std::vector<Setting> for_tests() {
  return {
      {.name = "debug-commands",
       .help = "Allow DEBUG: dumps, and damage on purpose",
       .form = forms::flag(&Options::debug_commands)},
      {.name = "change-log",
       .argument = "FILE",
       .help = "Write down each change of this node's data, with its cause: harness story reads it",
       .more = "Best outside the directory of the data, so that it outlives that.",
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
       .help = "A library that stands in for a part of this node, as students of the course write it (node/mend/)",
       .form = forms::text(&Options::mend)},
      {.name = "rare-paths",
       .argument = "N",
       .help = "Makes what a node seldom does common: tiny limits, short times, late answers; others for each number. "
               "No promise is broken by it. 0: off",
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
  for (const Setting& setting : all_settings()) list.emplace_back(setting.name, setting.form.show(options));
  return list;
}

}  // namespace node
