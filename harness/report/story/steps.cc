// The steps that a page goes through: the nodes' turns, all faults, and what the story's clients saw.
// harness/pages/stepper.js describes the result.
#include <algorithm>
#include <map>
#include <set>

#include "checkers/explain.h"
#include "checkers/formats/syntax/json.h"
#include "harness/report/story/draft.h"
#include "harness/report/story/phrases.h"
#include "harness/report/terminal.h"

namespace harness {

using checkers::List;
using checkers::Map;
using checkers::Nanos;
using checkers::Value;

namespace {

constexpr size_t kMaxStepperBytes = size_t{512} << 10;

struct PageStep {
  Nanos time{0};
  const Turn* turn = nullptr;
  std::string text = {};           // if it is no turn
  std::optional<size_t> row = {};  // the row of the story that tells the same
  bool routine = false;
  bool kept = false;
};

double as_seconds(Nanos time) { return std::chrono::duration<double>(time).count(); }

std::vector<size_t> messages_in(const Turn& turn) {
  std::vector<size_t> messages = turn.sent;
  if (turn.received) messages.push_back(*turn.received);
  return messages;
}

// Whether the message is a row of the story, or may belong to one of its operations.
bool is_in_story(const Draft& draft, const Message& message) {
  if (is_client_name(message.from) || is_client_name(message.to)) {
    return std::ranges::any_of(draft.selection.cited, [&](const checkers::Operation* each) {
      return each->start() <= message.sent && message.sent <= each->end() &&
             (each->node() == message.from || each->node() == message.to);
    });
  }
  return std::ranges::any_of(draft.story.moments, [&](const Moment& row) {
    return row.time == message.received.value_or(message.sent) && row.node == message.to && row.peer == message.from;
  });
}

// Of steps with the same time, faults come first, and what clients and checkers saw comes last.
std::vector<PageStep> steps_until(const Draft& draft, Nanos end) {
  const std::vector<Moment>& rows = draft.story.moments;
  const Turns& turns = draft.background.turns;
  const auto place_of = [&rows](auto row) {
    return row == rows.end() ? std::nullopt : std::optional<size_t>(row - rows.begin());
  };
  std::vector<PageStep> steps;
  std::set<const checkers::Event*> faults;
  for (const FaultBand& band : draft.background.bands) {
    faults.insert(band.from);
    if (band.to != nullptr && band.to->f != band.from->f) faults.insert(band.to);
  }
  for (const checkers::Event* fault : faults) {
    steps.push_back({fault->time, nullptr, text_of_fault(*fault, draft.background.nodes.size()),
                     place_of(std::ranges::find(rows, fault->index, &Moment::event))});
  }
  const auto is_told = [&](size_t message) { return is_in_story(draft, turns.messages[message]); };
  for (const Turn& turn : turns.all) {
    if (turn.time > end) break;
    steps.push_back({turn.time, &turn, "", place_of(std::ranges::find(rows, &turn, &Moment::turn)),
                     turn.routine && std::ranges::none_of(messages_in(turn), is_told)});
  }
  for (size_t i = 0; i < rows.size(); ++i) {
    const bool is_assertion = rows[i].kind == Moment::Kind::kFault && rows[i].event < 0;
    if (rows[i].operation >= 0 || rows[i].kind == Moment::Kind::kFound || is_assertion)
      steps.push_back({rows[i].time, nullptr, rows[i].text, i});
  }
  std::erase_if(steps, [end](const PageStep& step) { return step.time > end; });
  std::ranges::stable_sort(steps, {}, &PageStep::time);
  return steps;
}

// Keeps what fits into kMaxStepperBytes: first the steps that are nearest to a row of the story, and routine last.
void keep_nearest(const Draft& draft, std::vector<PageStep>& steps) {
  constexpr size_t kOverhead = 100;
  std::vector<std::tuple<bool, Nanos, PageStep*>> order;
  for (PageStep& step : steps) {
    Nanos distance = Nanos::max();
    for (const Moment& row : draft.story.moments) distance = std::min(distance, abs(row.time - step.time));
    order.emplace_back(step.routine, step.row ? Nanos::min() : distance, &step);
  }
  std::ranges::sort(order);
  const std::vector<Message>& messages = draft.background.turns.messages;
  size_t room = kMaxStepperBytes;
  for (const auto& [routine, distance, step] : order) {
    size_t bytes = kOverhead + step->text.size();
    if (const Turn* turn = step->turn) {
      if (turn->state != nullptr) bytes += checkers::to_json(turn->state->fields).size();
      for (const size_t each : messages_in(*turn))
        bytes += kOverhead + std::min<size_t>(messages[each].fields.size(), kMaxShownFields) +
                 (messages[each].answers ? kOverhead : 0);
    }
    if (bytes > kMaxStepperBytes / 4) continue;  // one huge step must not displace all others
    if (bytes > room) return;
    room -= bytes;
    step->kept = true;
  }
}

class StepWriter {
 public:
  explicit StepWriter(const Turns& turns) : turns_(turns) {}

  void add(const PageStep& step) {
    const Turn* turn = step.turn;
    if (!step.kept) {
      ++(step.routine ? routine_left_out_ : gap_);
      if (turn != nullptr && turn->state != nullptr) states_after_gap_[turn->node] = turn->state;
      return;
    }
    if (gap_ > 0) close_gap(step.time);
    Value value = turn == nullptr ? Value(Map{{"text", step.text}}) : value_of(*turn);
    value.set("time", as_seconds(step.time));
    if (step.row) value.set("row", static_cast<int64_t>(*step.row));
    if (step.routine) value.set("routine", true);
    steps_.push_back(std::move(value));
  }

  Value take() const {
    return Map{{"steps", steps_}, {"messages", messages_}, {"routine_left_out", routine_left_out_}};
  }

 private:
  void close_gap(Nanos time) {
    Map states;
    for (const auto& [node, state] : std::exchange(states_after_gap_, {})) states.emplace_back(node, state->fields);
    steps_.push_back(Map{{"time", as_seconds(time)},
                         {"text", "not shown: " + checkers::count(std::exchange(gap_, 0), "step")},
                         {"states", std::move(states)}});
  }

  Value value_of(const Turn& turn) {
    Value value = Map{{"node", turn.node}, {"cause", turn.cause}};
    if (turn.received) value.set("received", number_of(*turn.received));
    List sent;
    for (const size_t each : turn.sent) sent.emplace_back(number_of(each));
    value.set("sent", std::move(sent));
    if (turn.state != nullptr) value.set("states", Map{{turn.node, turn.state->fields}});
    return value;
  }

  // The place of a message among the messages, to which its first use adds it.
  int64_t number_of(size_t index) {
    const auto [known, is_new] = numbers_.try_emplace(index, std::ssize(messages_));
    if (!is_new) return known->second;
    const Message& message = turns_.messages[index];
    messages_.push_back(Map{{"from", message.from},
                            {"to", message.to},
                            {"type", message.type},
                            {"body", clip(message.fields, kMaxShownFields)},
                            {"received", message.received ? Value(as_seconds(*message.received)) : Value()},
                            {"lost", message.lost}});
    if (message.answers) {
      const Message& request = turns_.messages[*message.answers];
      Value value = Map{{"type", request.type}, {"sent", as_seconds(request.sent)}};
      if (const auto shown = numbers_.find(*message.answers); shown != numbers_.end())
        value.set("place", shown->second);
      messages_.back().set("request", std::move(value));
    }
    return known->second;
  }

  const Turns& turns_;
  List steps_, messages_;
  std::map<size_t, int64_t> numbers_;
  int64_t gap_ = 0, routine_left_out_ = 0;
  std::map<std::string, const NodeState*> states_after_gap_;
};

}  // namespace

void add_steps(Draft& draft) {
  const Background& background = draft.background;
  if (background.turns.all.empty() || draft.story.moments.empty()) return;
  const Nanos end = draft.last_time();
  std::vector<PageStep> steps = steps_until(draft, end);
  keep_nearest(draft, steps);
  StepWriter writer(background.turns);
  for (const PageStep& step : steps) writer.add(step);
  List bands;
  for (const FaultBand& band : background.bands) {
    if (band.from->time <= end) bands.push_back(to_value(band));
  }
  Value& stepper = draft.story.stepper = writer.take();
  stepper.set("nodes", List(background.nodes.begin(), background.nodes.end()));
  stepper.set("bands", std::move(bands));
}

}  // namespace harness
