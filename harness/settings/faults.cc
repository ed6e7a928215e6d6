#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "harness/base/comma_list.h"
#include "harness/settings/subjects.h"
#include "harness/settings/survivable.h"
#include "harness/settings/worlds.h"
#include "nemesis/connections.h"
#include "nemesis/partitions.h"
#include "nemesis/track.h"
#include "workloads/kind_usage.h"

namespace harness {
namespace {

bool has_nemesis(const RunSettings& settings, std::string_view name) {
  return std::find(settings.nemeses.begin(), settings.nemeses.end(), name) != settings.nemeses.end();
}

Checked check_needs(const nemesis::Nemesis& nemesis, const RunSettings& s, const System& system) {
  const ClusterSettings& cluster = s.cluster;
  if (nemesis.needs_disk && !cluster.survives_kill()) {
    return std::unexpected(fmt::format("nemesis {} would have no effect: {} stores nothing on disk", nemesis.name,
                                       system.traits().diskless));
  }
  if (nemesis.loses_disks && !nemesis.loses_too_many) {
    if (auto possible = cluster.rules->check_lost_disks(cluster, s.nodes, nemesis.name, s.target); !possible)
      return possible;
  }
  if (nemesis.needs_storage_server && storage_server(s, system).empty()) {
    return std::unexpected(fmt::format("nemesis {} needs a storage server under each node, and storage {} has none",
                                       nemesis.name, to_string(cluster.storage)));
  }
  if (std::ranges::any_of(nemesis.actions, nemesis::sets_clock_wrong) && !s.schedule) {
    if (const Checked possible = check_feature(Feature::kWrongClocks, s, system); !possible)
      return std::unexpected(fmt::format("nemesis {} {}", nemesis.name, possible.error()));
  }
  if (nemesis.needs_old_program && s.upgrade_from.empty() && !system.traits().has_old_version) {
    return std::unexpected(fmt::format(
        "nemesis {} needs the version that the nodes run before the upgrade: [upgrade] in a target file, or "
        "harness run --upgrade-from PROGRAM",
        nemesis.name));
  }
  const std::string why = nemesis::why_impossible(nemesis, world_of(s, system).hosts.why_not);
  if (!why.empty() && !s.schedule) {  // with a schedule, check_schedule() checks each line instead
    return std::unexpected(fmt::format("nemesis {}: {}", nemesis.name, why));
  }
  if (nemesis.needs_ackers && !system.can(Capability::kAcks)) {
    return std::unexpected(
        fmt::format("nemesis {} needs to know which nodes acknowledged a write, and {} does not report that",
                    nemesis.name, s.target));
  }
  return {};
}

Checked check_leader(const System& system, std::string_view what) {
  if (system.traits().has_leader) return {};
  return std::unexpected(
      fmt::format("{}: the store \"{}\" declares no leader; that needs a target file with a [leader] command", what,
                  system.name()));
}

Checked check_custom_fault(const RunSettings& s, const std::string& name) {
  if (!s.cluster.faults.custom.empty()) return check_name("custom fault", name, s.cluster.faults.custom);
  return std::unexpected(
      fmt::format("{} defines no custom faults: add [fault.NAME] sections to a target file", s.target));
}

Checked check_flag_of_nemesis(const RunSettings& s, std::string_view name, const std::string& value) {
  if (value.empty() || has_nemesis(s, name)) return {};
  return std::unexpected(fmt::format("--{0} {1} has no effect without --nemesis {0}; this run has --nemesis {2}", name,
                                     value, fmt::join(s.nemeses, ",")));
}

// The nodes of the role that --aim names, or the node itself. Empty for any other aim.
std::vector<std::string> aimed_nodes(const RunSettings& s) {
  const auto role = std::ranges::find(s.cluster.roles, s.aim, &nemesis::Role::name);
  if (role != s.cluster.roles.end()) return role->nodes;
  return nemesis::role_of(s.cluster.roles, s.aim) != nullptr ? std::vector{s.aim} : std::vector<std::string>();
}

Checked check_aims(const RunSettings& s, const System& system) {
  if (!s.aim.empty()) {
    std::vector<std::string> aims = nemesis::all_aims();
    for (const nemesis::Role& role : s.cluster.roles) {
      if (role.nodes.size() > 1) aims.push_back(role.name);
      aims.append_range(role.nodes);
    }
    if (auto known = check_word("aim", s.aim, aims); !known) return known;
    if (!s.all_nemeses && !s.schedule && !nemesis::any_of(s.nemeses, &nemesis::Nemesis::takes_aim)) {
      return std::unexpected(fmt::format("--aim {} has no effect on the nemeses {}", s.aim, fmt::join(s.nemeses, ",")));
    }
    if (auto found = check_leader(system, "--aim leader"); s.aim == nemesis::kLeader && !found) return found;
  }
  if (auto used = check_flag_of_nemesis(s, "custom", s.custom); !used) return used;
  for (const std::string& name : comma_list(s.custom)) {
    if (auto known = check_custom_fault(s, name); !known) return known;
  }
  for (const std::string& shape : nemesis::shapes_in(s.partition_shape)) {
    if (auto known = check_name("partition shape", shape, nemesis::partition_shapes()); !known) return known;
  }
  if (!s.kill_targets.empty()) {
    if (auto known = check_word("kill target", s.kill_targets, {"one", "minority", "all"}); !known) return known;
  }
  return {};
}

Checked check_nemeses(const RunSettings& s, const System& system) {
  if (s.nemeses.empty())
    return std::unexpected(std::string("--nemesis is empty: for a run without faults, use --nemesis none"));
  if (s.nemeses.size() > 1 && has_nemesis(s, "none")) {
    return std::unexpected(
        fmt::format("--nemesis {}: none cannot be combined with other nemeses", fmt::join(s.nemeses, ",")));
  }
  for (const std::string& name : s.nemeses) {
    if (auto known = check_name("nemesis", name, nemesis::all_nemeses()); !known) return known;
    if (std::count(s.nemeses.begin(), s.nemeses.end(), name) > 1) {
      return std::unexpected(fmt::format("nemesis {} is listed twice", name));
    }
  }
  if (auto used = check_flag_of_nemesis(s, "partition", s.partition_shape); !used) return used;
  if (auto used = check_flag_of_nemesis(s, "kill", s.kill_targets); !used) return used;
  if (auto promised = system.check_faults(s.cluster, s.nemeses, s.kill_targets); !promised) return promised;
  for (const std::string& name : s.nemeses) {
    if (auto possible = check_needs(*nemesis::find_nemesis(name), s, system); !possible) return possible;
  }
  if (has_nemesis(s, "partition") && s.nodes < 2) {
    return std::unexpected(fmt::format("a partition needs at least 2 nodes, but the cluster has {}", s.nodes));
  }
  return {};
}

Checked check_disk_rules(const RunSettings& s, const System& system) {
  if (s.disk_rules.empty()) return {};
  const bool may_cut = s.all_nemeses || s.schedule || conditions_of(s).power_cuts;
  if (!may_cut || !check_feature(Feature::kDiskRules, s, system)) {
    return std::unexpected(
        fmt::format("--disk-rules {} has no effect: it needs --nemesis power-loss or disk, and either real processes "
                    "or a target file",
                    s.disk_rules));
  }
  return check_word("disk rules", s.disk_rules, {"linux", "strict", "mild"});
}

Checked check_tour(const RunSettings& s, const System& system) {
  if (!s.wants_tour && tour_of(s).empty()) return {};
  if (Checked possible = check_feature(Feature::kTour, s, system); !possible) return possible;
  if (!s.cluster.roles.empty())
    return std::unexpected(fmt::format("a tour is for nodes that replace each other, but {} has roles", s.target));
  if (s.nodes < 2)
    return std::unexpected(fmt::format("a tour needs at least 2 nodes, but the cluster has {}", s.nodes));
  if (!usage_of(data_of(s)).probe)
    return std::unexpected(
        fmt::format("a tour needs writes that a healthy store must accept, and the workload {} has none", s.workload));
  const std::vector<std::string> nodes = node_names(s.nodes);
  for (const std::string& node : tour_of(s)) {
    if (std::ranges::count(nodes, node) == 0)
      return std::unexpected(
          fmt::format("schedule: the tour refers to {}, but the nodes are n1 to {}", node, nodes.back()));
  }
  return {};
}

bool has_types_of_databases(const nemesis::FaultEvent& fault) {
  const auto is_known = [](std::string_view type) {
    return type.empty() || type == nemesis::kRequest || type == nemesis::kAnswer || type == nemesis::kAnyType;
  };
  return (fault.action == nemesis::FaultEvent::Action::kBreakConnections || is_known(fault.message_type)) &&
         (!fault.trigger || is_known(fault.trigger->type));
}

// Old schedules may list operations up to 1 s after the end of the main phase. Those are not sent.
constexpr Millis kLate{1000};
constexpr Millis kShortestFault{10};

}  // namespace

std::vector<RunFlag> fault_flags() {
  return {
      rows::duration({"nemesis-interval", "TIME", kLoadFlags, "mean time between faults of the same kind (default 4s)"},
                     &RunSettings::nemesis_interval),
      rows::text({"partition", "SHAPE", kLoadFlags,
                  "partition shapes, separated by commas: isolate-one, halves, majorities-ring, bridge, one-way "
                  "(default: all)"},
                 &RunSettings::partition_shape),
      rows::text(
          {"kill", "TARGETS", kLoadFlags, "how many nodes to kill at once: one, minority or all (default: random)"},
          &RunSettings::kill_targets),
      rows::text({"aim", "WHOM", kLoadFlags,
                  "the nodes to inject faults into: one, minority, majority, all, leader, or a role or one of its "
                  "nodes (default: random)"},
                 &RunSettings::aim),
      {.name = "fault-length",
       .argument = "TIME",
       .group = kLoadFlags,
       .help = "mean duration of a fault (default: up to half of --nemesis-interval, or long enough for the store to "
               "elect a new leader)",
       .read = [](RunSettings& s, const std::string& typed) -> Checked {
         const auto time = parse_duration(typed);
         if (!time) return std::unexpected("--fault-length: " + time.error());
         s.fault_length = *time;
         return {};
       },
       .write =
           [](const RunSettings& s) {
             return s.fault_length ? rows::Written(to_flag(*s.fault_length)) : std::nullopt;
           }},
      rows::text({"custom", "LIST", kLoadFlags,
                  "for --nemesis custom: which of the target file's faults to inject (default: all)"},
                 &RunSettings::custom),
      rows::text({"disk-rules", "NAME", kLoadFlags,
                  "how much unsynced data survives a power loss: strict (least), linux or mild (most); see "
                  "docs/reference/faults.md (default linux)"},
                 &RunSettings::disk_rules),
      rows::choice({"tour", "", kLoadFlags,
                    "with a target file: after the faults, cut off each node in turn, write, and read all keys again"},
                   &RunSettings::wants_tour, true),
  };
}

Checked check_faults(const RunSettings& s, const System& system) {
  return first_error({check_aims(s, system), check_nemeses(s, system), check_disk_rules(s, system),
                      check_tour(s, system), check_time("nemesis-interval", s.nemesis_interval, Millis(100)),
                      check_time("fault-length", s.fault_length.value_or(kShortestFault), kShortestFault)});
}

// Every line must name existing nodes and come before the end of the main phase.
Checked check_schedule(const RunSettings& s, const System& system) {
  if (!s.schedule) return {};
  const std::vector<std::string> nodes = node_names(s);
  const auto quoted = [](const auto& event) { return fmt::format("schedule: \"{}\"", nemesis::to_line(event)); };
  const auto refuse = [&](const auto& event, const std::string& why) { return std::unexpected(quoted(event) + why); };
  const auto check = [&](const auto& event, const std::string& node) -> Checked {
    if (event.at > s.time_limit + kLate)
      return refuse(event, " comes after the end of the run, whose --time-limit is " + to_flag(s.time_limit));
    if (node.empty() || std::find(nodes.begin(), nodes.end(), node) != nodes.end()) return {};
    return refuse(event, fmt::format(" refers to {}, but the nodes are {}", node,
                                     s.cluster.roles.empty() ? nodes.front() + " to " + nodes.back()
                                                             : fmt::format("{}", fmt::join(nodes, ", "))));
  };
  const HostsKind& hosts = world_of(s, system).hosts;
  for (const nemesis::FaultEvent& fault : s.schedule->faults) {
    if (const std::string why = hosts.why_not(fault.action); !why.empty()) return refuse(fault, ": " + why);
    if (fault.action == nemesis::FaultEvent::Action::kUpgrade && s.upgrade_from.empty() &&
        !system.traits().has_old_version)
      return refuse(fault, " needs --upgrade-from PROGRAM");
    if (nemesis::changes_members(fault.action) &&
        !(system.can(Capability::kMembership) && s.cluster.rules->can_change_members(fault))) {
      return refuse(fault, fmt::format(": {} has no command for this membership change", s.target));
    }
    const Checked can_wait = first_error({fault.trigger ? check_feature(Feature::kTriggers, s, system) : Checked(),
                                          fault.point ? check_feature(Feature::kCrashPoints, s, system) : Checked()});
    if (!can_wait) return refuse(fault, ": " + can_wait.error());
    if (system.can(Capability::kBlackBox) && !has_types_of_databases(fault)) {
      return refuse(fault,
                    fmt::format(": the harness cannot decode the messages of {}, so their types are {}, {} and *",
                                s.target, nemesis::kRequest, nemesis::kAnswer));
    }
    if (nemesis::aims_at_leader(fault)) {
      if (auto found = check_leader(system, quoted(fault)); !found) return found;
    }
    if (!fault.custom.empty()) {
      if (auto known = check_custom_fault(s, fault.custom); !known)
        return std::unexpected("schedule: " + known.error());
    }
    std::vector<std::string> named = fault.nodes;
    for (const nemesis::Cut& cut : fault.cuts) named.insert(named.end(), {cut.from, cut.to});
    std::erase_if(named, [&](const std::string& name) { return nemesis::is_placeholder(name, fault); });
    named.emplace_back();
    for (const std::string& node : named) {
      if (auto fits = check(fault, node); !fits) return fits;
    }
  }
  for (const nemesis::OperationEvent& operation : s.schedule->operations) {
    if (auto fits = check(operation, operation.node); !fits) return fits;
    if (operation.operation.kind != workloads::kind_of(s.workload))
      return refuse(operation, " is not an operation of the workload " + s.workload);
    if (operation.operation.f == "delete" && rules_of(data_of(s)).siblings && s.workload != "register-delete")
      return refuse(operation, " needs --workload register-delete");
    if (operation.operation.f == "cas" && (s.workload != "lin-kv" || !system.can(Capability::kCas)))
      return refuse(operation, " needs --workload lin-kv, and a store with compare-and-set");
  }
  return {};
}

bool destroys_too_much(const nemesis::Nemesis& nemesis, const RunSettings& s) {
  if (s.cluster.declared.may_lose_all_at_power_cut() && std::ranges::any_of(nemesis.actions, nemesis::loses_unsynced))
    return true;
  return s.cluster.rules->loses_too_much(s.cluster, conditions_of(s), nemesis);
}

std::vector<std::string> possible_nemeses(const RunSettings& settings, const System& system,
                                          std::vector<std::string>* left_out) {
  // Those that are named beside `all` are taken in any case, and the others must fit them.
  std::vector<std::string> possible = has_nemesis(settings, "all") ? settings.nemeses : std::vector<std::string>();
  std::erase(possible, "all");
  std::map<std::string_view, std::vector<std::string_view>> by_reason;
  for (const nemesis::Nemesis& info : nemesis::all_nemeses()) {
    if (info.name == "none" || info.in_all > world_of(settings, system).hosts.in_all) continue;
    if (std::ranges::count(possible, info.name) > 0) continue;
    RunSettings tried = settings;
    tried.nemeses = possible;
    tried.nemeses.emplace_back(info.name);
    if (!has_nemesis(tried, "partition")) tried.partition_shape.clear();
    if (!has_nemesis(tried, "kill")) tried.kill_targets.clear();
    tried.cluster.spares = spares_needed(tried);
    if (!validate(tried, system)) continue;
    if (destroys_too_much(info, settings)) {
      by_reason[kNotSurvived].push_back(info.name);
    } else if (nemesis::draw_schedule(nemesis_settings(tried))) {
      possible = tried.nemeses;
    } else if (nemesis::what_does_not_fit(nemesis_settings(tried)).empty()) {
      by_reason["the run is too short"].push_back(info.name);
    }
  }
  for (const auto& [reason, names] : by_reason) {
    if (left_out != nullptr) left_out->push_back(fmt::format("{} ({})", fmt::join(names, ", "), reason));
  }
  return possible.empty() ? std::vector<std::string>{"none"} : possible;
}

int spares_needed(const RunSettings& settings) {
  constexpr int kUsual = 2;  // two spare hosts, so that two nodes can join at once
  if (!settings.schedule) return changes_members(settings) ? kUsual : 0;
  const std::vector<std::string> most = node_names(kMaxNodes);
  int last = settings.nodes;
  for (const nemesis::FaultEvent& fault : settings.schedule->faults) {
    if (!nemesis::changes_members(fault.action))
      continue;  // joins and leaves both count below, because shrinking may have removed a node's join
    for (const std::string& node : fault.nodes) {
      const auto found = std::find(most.begin(), most.end(), node);
      if (found != most.end()) last = std::max(last, static_cast<int>(found - most.begin()) + 1);
    }
  }
  return last - settings.nodes;
}

nemesis::Settings nemesis_settings(const RunSettings& settings) {
  nemesis::Settings out;
  out.nemeses = settings.nemeses;
  out.nodes = node_names(settings);
  out.nodes.resize(static_cast<size_t>(settings.nodes));
  out.roles = settings.cluster.roles;
  out.aimed_nodes = aimed_nodes(settings);
  for (int i = 1; i <= settings.cluster.spares; ++i) out.spares.push_back(fmt::format("n{}", settings.nodes + i));
  out.least_members = static_cast<size_t>(settings.cluster.replicas);
  out.seed = settings.cluster.seed;
  out.time_limit = settings.time_limit;
  out.interval = settings.nemesis_interval;
  out.partition_shape = settings.partition_shape;
  out.kill_targets = settings.kill_targets;
  out.aim = out.aimed_nodes.empty() ? settings.aim : "one";
  out.fault_length = settings.fault_length;
  out.elects_within = settings.cluster.faults.elects_within;
  out.message_types = settings.message_types;
  out.ends_with_restart = settings.ends_with_restart;
  if (!out.fault_length && out.aim == nemesis::kLeader && settings.cluster.faults.elects_within > Millis(0)) {
    out.fault_length = std::max(nemesis::outlasting(settings.cluster.faults.elects_within), out.interval / 2);
  }
  const std::vector<std::string> chosen = comma_list(settings.custom);
  for (const nemesis::CustomFault& fault : settings.cluster.faults.custom) {
    if (settings.custom.empty() || std::count(chosen.begin(), chosen.end(), fault.name) > 0)
      out.custom_faults.push_back(fault);
  }
  // With in-memory storage, killing a node loses its data. Allow at most W-1 such losses, the most that an acknowledged
  // write survives. If the user chooses which nodes to kill there is no limit, because losing more may be intended.
  const ClusterSettings& cluster = settings.cluster;
  out.spare_copies = cluster.write_quorum - 1;
  if (!cluster.survives_kill() && settings.kill_targets.empty()) out.max_lost_disks = out.spare_copies;
  cluster.rules->limit_faults(cluster, conditions_of(settings), out);
  return out;
}

bool changes_members(const RunSettings& settings) {
  return nemesis::any_of(settings.nemeses, &nemesis::Nemesis::changes_members);
}

}  // namespace harness
