#include "harness/report/story/story.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <set>

#include "checkers/cluster/assertions.h"
#include "checkers/common/looks.h"
#include "checkers/explain.h"
#include "harness/base/printable.h"
#include "harness/report/story/draft.h"
#include "harness/report/story/other_reads.h"
#include "harness/report/story/trace.h"

namespace harness {

using checkers::Nanos;
using checkers::Operation;

namespace {

std::string title_of(const Subject& subject, const Selection& selection) {
  if (selection.of_transactions) return checkers::count(static_cast<int64_t>(selection.chosen.size()), "transaction");
  if (subject.key.empty() && subject.found) return "this violation";
  const bool is_word = std::isalpha(static_cast<unsigned char>(subject.key[0])) != 0;
  const std::string key = subject.key.empty() ? "the only key"
                          : is_word           ? subject.key
                                              : fmt::format("key \"{}\"", subject.key);
  return subject.item.empty() ? key : fmt::format("{} in {}", subject.item, key);
}

std::string quorums_of(const Operation& operation) {
  const std::string& mode = operation.field("mode").string();
  if (mode.empty()) return "";
  if (checkers::StoreModel::mode_named(mode) == checkers::StoreModel::Mode::kLin) return "majority quorums";
  return fmt::format("{} quorums, R = {}, W = {}", mode, operation.field("r").integer(),
                     operation.field("w").integer());
}

// If the nodes left no logs, the history's order counts, because its times may be missing or run backwards.
void sort_rows(Draft& draft) {
  const bool by_event = draft.selection.life == nullptr && draft.background.messages.empty() &&
                        draft.story.states.empty() && draft.background.log_lines.empty();
  std::ranges::stable_sort(draft.story.moments, [by_event](const Moment& a, const Moment& b) {
    return by_event ? a.event < b.event : a.time < b.time;
  });
}

// Where no operation shows the violation, the checker's finding is the last row.
void add_finding(Draft& draft) {
  if (!draft.is_violation() || draft.contradiction.read != nullptr) return;
  draft.add(Moment::Weight::kEssential, std::max(draft.selection.end, draft.last_time()), Moment::Kind::kFound, "",
            "the checker reports: " + draft.story.anomaly);
}

// The rival of a missing write to a register is the write whose value was read instead.
void add_winner(Draft& draft) {
  const Operation *read = draft.contradiction.read, *write = draft.contradiction.write;
  if (draft.contradiction.kind != Contradiction::Kind::kMissing || read == nullptr || !value_written(*write)) return;
  Selection& selection = draft.selection;
  const auto winner =
      std::ranges::find_if(selection.writes, [read](const Operation* each) { return Trace(*each).in(*read); });
  // Without logs, the origin of the value is part of the story already.
  const bool has_rival = std::ranges::any_of(selection.rivals, [](const Operation* each) { return !is_read(*each); });
  if (selection.life != nullptr && !has_rival && winner != selection.writes.end()) selection.rivals.insert(*winner);
}

void add_other_reads(Draft& draft) {
  const auto& [kind, read, write, earlier] = draft.contradiction;
  const Selection& selection = draft.selection;
  if (selection.life != nullptr || !draft.is_violation() || selection.cited.empty()) return;
  std::string text =
      semantics_of(*selection.cited.front()).remark(draft.subject.found->kind(), selection.cited, selection.all);
  if (read != nullptr && (kind == Contradiction::Kind::kMissing || kind == Contradiction::Kind::kBack))
    text = who_shows(*write, selection.reads);
  if (!text.empty()) draft.story.conclusions.push_back(std::move(text));
}

// The failure of a shrunk run needs all its operations, also those on other keys. Only such a run has needed faults.
void add_rest_of_shrunk_run(Draft& draft) {
  const Background& background = draft.background;
  if (!draft.is_violation() || background.needed_faults.empty() || !background.promises.store.has_target_file()) return;
  for (const Operation& each : background.operations.all()) {
    if (checkers::is_of_main_phase(*each.invocation) && each.start() <= draft.shown_at() &&
        !std::ranges::contains(draft.story.moments, each.invoked, &Moment::operation))
      add_operation(draft, each);
  }
}

void tidy(Story& story) {
  story.sentence = on_one_line(story.sentence);
  for (std::string& each : story.circumstances) each = on_one_line(each);
  for (Moment& moment : story.moments) moment.text = on_one_line(moment.text);
  for (std::string& conclusion : story.conclusions) conclusion = on_one_line(conclusion);
  std::set<std::string> said;
  std::erase_if(story.conclusions, [&](const std::string& each) { return !said.insert(each).second; });
}

void add_failed_assertions(Draft& draft) {
  for (const checkers::Event* record : draft.background.operations.faults()) {
    const std::string failure = checkers::failed_assertion_in(*record);
    if (!failure.empty() && record->time <= draft.shown_at())
      draft.add(Moment::Weight::kCause, record->time, Moment::Kind::kFault, "", failure);
  }
}

// The record behind a violation of the checker `assertions`, or null.
const checkers::Event* record_of_assertion(const Draft& draft) {
  if (!draft.subject.is(Anomaly::kFailedAssertion)) return nullptr;
  const checkers::Witness& witness = *draft.subject.found;
  for (const checkers::Event* record : draft.background.operations.faults()) {
    if (checkers::failed_assertion_in(*record).empty()) continue;
    const auto assertion = checkers::Assertion::in(record->value);
    if (assertion.signature() == witness.signature &&
        (witness.replicas.empty() || witness.replicas.front() == assertion.process))
      return record;
  }
  return nullptr;
}

// No operation proves such a violation. Its story is that of the item that it names, or else one of faults and states.
// It ends when the assertion fails.
void tell_assertion(Draft& draft, const checkers::Event& record) {
  Story& story = draft.story;
  story.among_clients = false;
  story.nodes = draft.background.nodes;
  draft.selection = {};
  draft.selection.end = record.time;
  draft.add(Moment::Weight::kEssential, record.time, Moment::Kind::kFound,
            checkers::Assertion::in(record.value).process, checkers::failed_assertion_in(record));
  if (const checkers::Value& since = record.value["since"]; since.is_int()) {
    add_period(draft, Nanos(since.integer()));
  } else if (!add_item(draft, record.value["key"].string(), record.value["item"].string())) {
    add_faults(draft);
    add_states(draft);
  }
  std::ranges::stable_sort(story.moments, {},
                           [](const Moment& row) { return std::pair(row.time, row.kind == Moment::Kind::kFound); });
  story.sentence = draft.subject.found->explanation;
  std::ranges::replace(story.sentence, '\n', ' ');
}

// A rule is about the system at the end, so any fault from its first operation on may have a part.
void tell_broken_rule(Draft& draft) {
  const std::vector<const Operation*> cited = draft.selection.cited;
  draft.selection = {};
  draft.contradiction = {};
  draft.selection.end = draft.background.operations.last_record(checkers::kRuleRecord)->time;
  draft.story.sentence = draft.subject.found->proof.conclusion.str();
  Nanos since = draft.selection.end;
  for (const Operation* operation : cited) {
    add_operation(draft, *operation);
    since = std::min(since, operation->start());
  }
  draft.add(Moment::Weight::kEssential, draft.selection.end, Moment::Kind::kFound, "",
            "the rules report: " + draft.story.sentence);
  add_faults_since(draft, since, Moment::Weight::kCause);
  std::ranges::stable_sort(draft.story.moments, {}, &Moment::time);
}

void tell_operations(Draft& draft) {
  const Selection& selection = draft.selection;
  for (const Operation* operation : selection.chosen) add_operation(draft, *operation);
  add_replica_changes(draft);
  add_winner(draft);
  add_other_reads(draft);
  for (const Operation* rival : selection.rivals) {
    if (std::ranges::count(selection.chosen, rival) == 0) add_operation(draft, *rival);
  }
  add_rest_of_shrunk_run(draft);
  if (!draft.story.among_clients) add_messages(draft);
  add_faults(draft);
  if (!draft.story.among_clients) add_states(draft);
  add_failed_assertions(draft);
  sort_rows(draft);
  add_cycle(draft);
  add_finding(draft);
  if (draft.is_violation()) add_lead(draft);
}

}  // namespace

Background::Background(const checkers::History& all, const std::filesystem::path& run, Nanos zero,
                       const checkers::CheckOptions& how)
    : history(all),
      folder(run),
      operations(all, how),
      quiet_round(all, {}, checkers::Operations::Part::kQuiet),
      nodes(nodes_of(all)),
      bands(fault_bands(all)),
      messages(read_messages(run)),
      states(read_node_states(run, nodes, zero)),
      turns(read_turns(run, nodes, states)),
      promises(all.test),
      log_lines(promises.store.has_target_file() ? read_telling_lines(run, zero, bands) : std::vector<LogLine>()) {}

Draft::Draft(const Background& its_background, const Subject& its_subject, const Lives* its_lives)
    : background(its_background),
      history(background.history),
      subject(its_subject),
      lives(its_lives),
      selection(select_operations(background, subject, lives)),
      contradiction(contradiction_of(subject, selection)) {
  story.title = title_of(subject, selection);
  if (subject.found)
    story.anomaly = subject.found->title() + (subject.allowed ? ", which the settings of this run allow" : "");
  find_turning_point(contradiction, selection, subject, background.promises);
  story.among_clients = background.nodes.empty() || selection.of_transactions;
  if (!story.among_clients) story.nodes = background.nodes;
  story.timed = !history.events.empty() && history.events.back().time != Nanos{0};
  if (selection.life != nullptr) {
    story.homes = selection.life->homes;
    story.quorums = quorums_of(*selection.writes.front());
  }
  story.conclusions = selection.conclusions;
}

Moment& Draft::add(Moment::Weight weight, Nanos time, Moment::Kind kind, const std::string& node, std::string text) {
  return story.moments.emplace_back(
      Moment{.time = time, .kind = kind, .node = node, .text = std::move(text), .weight = weight});
}

Nanos Draft::last_time() const {
  Nanos last{0};
  for (const Moment& moment : story.moments) last = std::max(last, moment.time);
  return last;
}

Nanos Draft::shown_at() const {
  if (selection.turn.wrong != nullptr) return selection.turn.wrong->end();
  if (contradiction.read != nullptr) return contradiction.read->end();
  // A loss that no read shows may have happened until the run ended.
  return subject.of_replicas() || subject.is(Family::kLoss) ? selection.end : last_time();
}

Story tell(const Background& background, const Subject& subject, const Lives* lives) {
  Draft draft(background, subject, lives);
  if (const checkers::Event* record = record_of_assertion(draft)) {
    tell_assertion(draft, *record);
  } else if (subject.is(Anomaly::kBrokenRule) && background.operations.last_record(checkers::kRuleRecord) != nullptr) {
    tell_broken_rule(draft);
  } else {
    tell_operations(draft);
  }
  fold(draft);
  tidy(draft.story);
  add_steps(draft);
  return std::move(draft.story);
}

}  // namespace harness
