#include "harness/reconcile/search/selection.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/reconcile/base/text.h"
#include "harness/reconcile/replay/states.h"

namespace harness::reconcile {

namespace {

struct Description {
  std::vector<std::string> kinds;  // empty: the program does not describe itself
  std::optional<bool> local;
  Deltas deltas = Deltas::kNone;
  bool merges = true;
  std::vector<int64_t> amounts;
  Limits limits;
  Features features;
  std::vector<Setting> settings;
};

std::expected<Description, std::string> parse_description(const Json& json) {
  Description description;
  if (json.is_null()) return description;
  const auto wrong = [&json](const std::string& why) {
    return std::unexpected(fmt::format("the program describes itself as {}: {}", abbreviated(json.dump()), why));
  };
  const auto is_list_of = [](const Json& list, bool (Json::*is)() const noexcept) {
    return list.is_array() && !list.empty() &&
           std::all_of(list.begin(), list.end(), [is](const Json& each) { return (each.*is)(); });
  };
  for (const auto& entry : json.items()) {
    const std::string& field = entry.key();
    const Json& value = entry.value();
    if (field == "kinds" && is_list_of(value, &Json::is_string)) {
      value.get_to(description.kinds);
    } else if (field == "local" && value.is_boolean()) {
      description.local = value.get<bool>();
    } else if (field == "deltas" && value.is_string() && deltas_named(value)) {
      description.deltas = *deltas_named(value);
    } else if (field == "merge" && value.is_boolean()) {
      description.merges = value;
    } else if (field == "amounts" && is_list_of(value, &Json::is_number_integer)) {
      value.get_to(description.amounts);
    } else if (field == "limits") {
      const auto limits = parse_limits(value);
      if (!limits) return wrong(limits.error());
      description.limits = *limits;
    } else if (field != "settings" && !is_feature(field)) {
      return wrong(fmt::format(
          "\"{}\" is not a valid field. The fields are \"kinds\" (a list of names), \"local\" and \"merge\" (true or "
          "false), \"deltas\" (\"causal\" or \"any\"), \"amounts\" (a list of integers), \"limits\" (an object), "
          "\"live\", \"sync\", \"transactions\", \"undo\", \"redo\", \"undo_depth\", \"empty_containers\", "
          "\"collect\", \"sequential\", \"three_way\", \"settings\", \"text_unit\" and \"intact_runs\"",
          abbreviated(field)));
    }
  }
  const auto features = parse_features(json);
  if (!features) return wrong(features.error());
  description.features = *features;
  const auto settings = parse_settings(json);
  if (!settings) return wrong(settings.error());
  description.settings = *settings;
  for (const std::string& kind : description.kinds) {
    if (const auto known = kind_named(kind); !known)
      return wrong(fmt::format("kind \"{}\": {}", abbreviated(kind), known.error()));
  }
  return description;
}

std::expected<Rules, std::string> rules_for(const std::string& kind, const Wishes& wishes, const Description& program) {
  Rules rules{.kind = kind,
              .replicas = wishes.replicas,
              .local = updates_are_local(*kind_named(kind).value(), wishes.local ? wishes.local : program.local),
              .deltas = wishes.deltas.value_or(program.deltas),
              .merges = program.merges,
              .amounts = wishes.amounts.empty() ? program.amounts : wishes.amounts,
              .state_limit = wishes.state_limit,
              .rising_times = wishes.rising_times,
              .limits = wishes.limits.value_or(program.limits),
              .features = program.features,
              .settings = program.settings};
  rules.features.sequential &= is_laws(kind);  // the model of any other kind finds lost updates
  if (!rules.settings.empty()) rules.take(rules.settings[0]);
  if (const std::string why = check_rules(rules); !why.empty()) return std::unexpected(why);
  if (const std::string why = check_amounts(rules.amounts); !why.empty()) return std::unexpected(why);
  if (rules.replicas > 1 && !rules.merges && rules.deltas == Deltas::kNone) {
    return std::unexpected<std::string>(
        "the program does not implement merge, so its replicas must exchange deltas: use --deltas causal or --deltas "
        "any");
  }
  if (is_laws(kind) && rules.replicas == 1)
    return std::unexpected<std::string>("--kind laws needs two replicas or more");
  if (is_laws(kind) && rules.state_limit > 0) {
    return std::unexpected<std::string>(
        "--state-limit cannot be used with --kind laws: without a model, the harness does not know which operations "
        "remove everything");
  }
  if (rules.state_limit > 0 && rules.limits.max_updates != Limits::kNone) {
    return std::unexpected<std::string>(
        "--state-limit needs long histories, which the limit \"max_updates\" rules out");
  }
  return rules;
}

// Returns true if the code under test supports the kind of CRDT in `rules`: it can read or update an empty state of
// that kind.
bool has_kind(Reconciler& reconciler, Rules rules) {
  rules.deltas = Deltas::kNone;
  rules.local = true;  // with `local`, the models accept more formats of answers
  Coverage unused;
  States states(reconciler, rules, unused);
  const auto succeeds = [&reconciler](const auto& ask) {
    try {
      ask();
      return true;
    } catch (const Failure& failure) {
      // The next request gets the whole timeout, so that a slow kind is not taken for a missing one.
      if (failure.cause == Failure::Cause::kTimeout) reconciler.restart({.quiet = true});
      return false;
    }
  };
  return succeeds([&] { states.read({}); }) || succeeds([&] {
           const std::vector<Json> possible = states.model().updates(states.model().empty(), plain_names(rules.limits));
           if (possible.empty()) throw Failure{};
           Json request = possible[0];
           int additions = 0;
           states.model().complete(request, {"r1", additions, Json::object(), {}, 0});
           request["actor"] = "r1";
           request["context"] = nullptr;
           states.update({}, request, {});
         });
}

std::vector<std::string> wanted_kinds(const Wishes& wishes, const std::vector<std::string>& described) {
  if (wishes.kinds.empty())
    return described.empty() ? std::vector<std::string>{"values", "cart", "counter"} : described;
  std::vector<std::string> wanted;
  for (const std::string& kind : wishes.kinds) {
    const size_t before = wanted.size();
    if (kind == "laws") std::copy_if(described.begin(), described.end(), std::back_inserter(wanted), is_laws);
    if (wanted.size() == before) wanted.push_back(kind);
  }
  return wanted;
}

}  // namespace

std::string check_rules(const Rules& rules) {
  if ((rules.kind == "text" || rules.kind == "document") && rules.features.text_unit == Features::TextUnit::kUndeclared)
    return "a program of the kind " + rules.kind +
           R"( must declare what its indexes count: "text_unit" is "code-points", "utf-16" or "utf-8")";
  if (has_edits(rules.kind) && rules.state_limit > 0)
    return "--state-limit cannot be used with lists, text, trees or documents";
  if (rules.features.sync && !rules.merges) return R"("sync" cannot be combined with "merge": false)";
  const Features& has = rules.features;
  if ((has.three_way || has.sequential) && !is_laws(rules.kind))
    return fmt::format(R"("{}" needs the kind laws, not {})", has.three_way ? "three_way" : "sequential", rules.kind);
  if (has.three_way && (has.live || has.collect || !rules.merges || rules.deltas != Deltas::kNone))
    return R"("three_way" cannot be combined with live replicas, deltas, garbage collection or "merge": false)";
  if (has.sequential && has.live && !rules.merges)
    return R"("sequential" cannot be combined with live replicas that have "merge": false)";
  return "";
}

std::expected<History, std::string> load_history(const std::string& text) {
  auto history = parse_history(text);
  if (!history) return history;
  Rules& rules = history->rules;
  const auto known = kind_named(rules.kind);
  if (!known) return std::unexpected(fmt::format("kind \"{}\": {}", rules.kind, known.error()));
  rules.local = updates_are_local(**known, rules.local);
  if (const std::string why = check_rules(rules); !why.empty()) return std::unexpected(why);
  return history;
}

std::expected<Selection, std::string> select_searches(Reconciler& reconciler, const Wishes& wishes,
                                                      const std::function<bool()>& stop) {
  for (const std::string& kind : wishes.kinds) {
    const auto known = kind_named(kind);
    if (!known) return std::unexpected(fmt::format("--kind \"{}\": {}, all", kind, known.error()));
    if (wishes.local == false && updates_are_local(**known, false)) {
      return std::unexpected(fmt::format(
          "--contexts cannot be used with {}: its updates always apply to the replica's current state", kind));
    }
  }
  auto program = parse_description(reconciler.describe());
  if (!program) return std::unexpected(program.error());
  // The late answer may declare a unit. No edit is made without that answer, so any unit will do.
  if (reconciler.description_is_late()) program->features.text_unit = Features::TextUnit::kCodePoints;
  const std::vector<std::string>& described = program->kinds;

  Selection selection;
  std::vector<Rules> all;
  for (const std::string& kind : wanted_kinds(wishes, described)) {
    const auto rules = rules_for(kind, wishes, *program);
    if (!rules) return std::unexpected(rules.error());
    all.push_back(*rules);
    const bool certain = described.empty() ? !wishes.kinds.empty() || reconciler.description_is_late()
                                           : std::count(described.begin(), described.end(), kind) > 0;
    if (!certain) reconciler.restart({.quiet = true, .impatient = true});
    if (certain || has_kind(reconciler, *rules) || stop()) {
      selection.searches.push_back(*rules);
    } else if (described.empty()) {
      selection.lacking.push_back(kind);
    } else {
      return std::unexpected(fmt::format("--kind {0}: the program does not implement {0}; it implements {1}", kind,
                                         fmt::join(described, ", ")));
    }
  }
  reconciler.restart({});
  // If the program seems to support no kind of CRDT, it is broken. Search all kinds anyway, so that the user sees the
  // failures.
  return selection.searches.empty() ? Selection{all, {}} : selection;
}

}  // namespace harness::reconcile
