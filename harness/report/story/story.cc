#include "harness/report/story/story.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <set>

#include "checkers/cluster/assertions.h"
#include "checkers/durability/tour.h"
#include "checkers/explain.h"
#include "harness/base/printable.h"
#include "harness/report/story/causes.h"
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
  const bool is_period = draft.subject.is_of_a_period();
  const bool by_event = !is_period && draft.selection.life == nullptr && draft.background.messages.empty() &&
                        draft.story.states.empty() && draft.background.log_lines.empty();
  std::ranges::stable_sort(draft.story.moments, {}, [=](const Moment& row) {
    return std::pair(by_event ? row.event : row.time.count(), is_period && row.kind == Moment::Kind::kFound);
  });
}

// Where no operation shows the violation, the checker's finding is the last row.
void add_finding(Draft& draft) {
  if (!draft.is_violation() || draft.subject.is_of_a_period() || draft.contradiction.read != nullptr) return;
  draft.add(Moment::Weight::kEssential, std::max(draft.selection.end, draft.last_time()), Moment::Kind::kFound, "",
            "the checker reports: " + draft.story.anomaly);
}

// The rival of a missing write to a register is the write whose value was read instead.
void add_winner(Draft& draft) {
  const Operation *read = draft.contradiction.read, *write = draft.contradiction.write;
  if (draft.contradiction.kind != Contradiction::Kind::kMissing || read == nullptr || !value_written(*write)) return;
  Selection& selection = draft.selection;
  const Operation* winner = writer_of(*read, selection);
  const bool has_rival = std::ranges::any_of(selection.rivals, [](const Operation* each) { return !is_read(*each); });
  if (!has_rival && winner != nullptr) selection.rivals.insert(winner);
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

void explain_ageing(Draft& draft) {
  const auto is_old = [](const Operation* each) { return checkers::is_of_ageing(*each->invocation); };
  if (std::ranges::any_of(draft.selection.chosen, is_old))
    draft.story.conclusions.emplace_back(
        "The writes at 0.000 s took place before this run, when the store was aged (--sim-aged). It then settled, and "
        "was shut down and started again.");
}

// The rows of a violation that an answer to a client shows, or of a whole key.
void add_operations_and_their_context(Draft& draft) {
  const Selection& selection = draft.selection;
  for (const Operation* operation : selection.chosen) add_operation(draft, *operation);
  add_replica_changes(draft);
  add_winner(draft);
  add_other_reads(draft);
  for (const Operation* rival : selection.rivals) {
    if (std::ranges::count(selection.chosen, rival) == 0) add_operation(draft, *rival);
  }
  if (!draft.story.among_clients) add_messages(draft);
  add_faults(draft);
  if (!draft.story.among_clients) add_states(draft);
  add_failed_assertions(draft);
  explain_ageing(draft);
}

checkers::CheckOptions options_behind(const checkers::Judgement& judgement) {
  checkers::CheckOptions how;
  for (const checkers::Result& result : judgement.results) how.only.push_back(result.checker);
  return how;
}

// A tour cuts a node off from its peers and from clients at once, and the partition stands for both.
std::vector<FaultBand> bands_of_stories(const checkers::History& history) {
  std::vector<FaultBand> bands = fault_bands(history);
  const Nanos tour = checkers::start_of_tour(history).value_or(Nanos::max());
  std::erase_if(bands,
                [tour](const FaultBand& each) { return each.from->f == "cut-clients" && each.from->time >= tour; });
  return bands;
}

bool is_short_finding(const Background& background) {
  constexpr ptrdiff_t kMaxOperations = 50, kMaxFaults = 20;
  const auto is_scheduled = [](const Operation& each) { return checkers::is_of_main_phase(*each.invocation); };
  const Nanos end = checkers::start_of_tour(background.history).value_or(Nanos::max());
  return !background.run.checker.empty() && std::ssize(faults_before(background, end)) <= kMaxFaults &&
         std::ranges::count_if(background.operations.all(), is_scheduled) <= kMaxOperations;
}

}  // namespace

Background::Background(const checkers::History& all, const checkers::Judgement& judgement, StoredRun its_run)
    : history(all),
      run(std::move(its_run)),
      operations(all, options_behind(judgement)),
      quiet_round(all, {}, checkers::Operations::Part::kQuiet),
      nodes(nodes_of(all)),
      bands(bands_of_stories(all)),
      states(read_node_states(run.folder, nodes, run.zero)),
      turns(read_turns(run.folder, nodes, states)),
      promises(all.test),
      log_lines(promises.store.has_target_file()
                    ? lines_since_first_fault(read_log_excerpts(run.folder, run.zero), bands, operations)
                    : std::vector<LogLine>()) {}

Draft::Draft(const Background& its_background, const Subject& its_subject, const Lives* its_lives)
    : background(its_background),
      history(background.history),
      subject(its_subject),
      lives(its_lives),
      shows_schedule(is_violation() && is_short_finding(background)) {
  if (!subject.is_of_a_period()) {
    selection = select_operations(background, subject, lives);
    contradiction = contradiction_of(subject, selection);
  }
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
  subject.is_of_a_period() ? add_period(draft) : add_operations_and_their_context(draft);
  add_schedule(draft);
  add_logs(draft);
  sort_rows(draft);
  add_cycle(draft);
  add_finding(draft);
  if (draft.is_violation()) add_lead(draft);
  fold(draft);
  tidy(draft.story);
  add_steps(draft);
  return std::move(draft.story);
}

}  // namespace harness
