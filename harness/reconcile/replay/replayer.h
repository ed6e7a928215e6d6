// The replicas of one history while it is replayed. Code outside this folder uses replay.h.
#pragma once

#include <map>
#include <set>
#include <span>

#include "harness/reconcile/replay/states.h"

namespace harness::reconcile {

class Replay {
 public:
  Replay(Reconciler& reconciler, const Rules& rules, bool exact, Coverage& coverage);
  Outcome run(std::span<const Step> steps);

 private:
  using Do = Step::Do;

  // What the author of an update has seen.
  struct View {
    const Reading* reading = nullptr;
    Updates known;
  };
  // A state or deltas, with the step that produced it.
  template <typename T>
  struct Produced {
    T what;
    int given_number;  // the step's id in the input history, by which other steps refer to it
    int number;        // the step's position in the replayed history
  };
  // The deltas of one step or transaction. They are delivered together and in their order, so a replica knows all or
  // none.
  struct StepDeltas {
    size_t first_update;
    Updates updates = {};
    std::vector<std::string> texts = {};
  };
  struct Replica {
    State state;  // `state.name` is the name of the replica's current actor
    State disk;
    View client;                         // what the last read at this replica returned
    std::vector<Produced<State>> past;   // every state that the replica has held; the last one is `state`
    std::optional<State> before_update;  // the state before the replica's latest update
    bool unread = false;                 // see Step::unread
    std::optional<Json> predicted;       // what an unread replica must show after its own edit
    int lives = 0;
    int additions = 0;  // how many additions the replica has made since its last restart
  };
  // An update that is ready to be sent.
  struct Prepared {
    Update update;
    Json request;
    std::string sentence;
  };

  bool can_merge() const { return rules_.merges && replicas_.size() > 1; }
  Replica& at(int index) { return replicas_[static_cast<size_t>(index)]; }

  // replay.cc
  size_t take_next(std::span<const Step> steps);
  void require(bool possible, const Step& step) const;
  bool take(const Step& step);
  TakenStep& record(Step step, std::string text);
  void change(Replica& replica, State state);
  const Reading& reading_of(Replica& replica);
  void describe_states();
  void name_broken_invariant(Failure& failure) const;

  // replicas.cc
  State save(Replica& replica);
  std::string new_actor(int index, int number);
  State start_actor(int index, const std::string& actor);
  bool claim_actor_number(int number);
  bool restart(const Step& step);
  bool reload(const Step& step);
  bool collect(const Step& step);
  bool knows_collected(const State& state) const;

  // exchanges.cc
  bool can_send(const State& state) const;
  const Produced<State>* late_state(const Step& step);
  bool merge(const Step& step);
  bool sync(const Step& step);
  std::vector<size_t> deliverable(const Replica& replica, bool repeated) const;
  bool deliver(const Step& step);
  void catch_up(const Step& step);
  void apply(int index, const Produced<StepDeltas>& deltas);

  // updates.cc
  std::vector<Json> options_of(Step& step, const Json& shown);
  bool choose_operation(Step& step, const std::vector<Json>& listed) const;
  bool has_outgrown(const std::vector<Json>& listed, const State& state) const;
  Json next_own_operation(const Step& step, const State& state);
  bool admit(const Json& operation, const std::string& actor, int64_t clock = 0);
  Prepared prepare(Replica& replica, const View& view, const Json& operation, int64_t clock);
  bool carries_context() const;
  std::string remark_on(const View& view) const;
  bool update(Step step);
  void begin_updates(Replica& replica);
  size_t add_update(const State& state, Update update);
  States::Updated send(const State& state, const Json& request);
  State attempt(const State& state, const Prepared& prepared, const Json* was);
  void check_effect(const Step& step, const Json& request, const Json& was, Replica& replica);
  void compare_with_previous_write(const Json& write, const State& state, bool changed);
  void count_update(const Json& operation, const std::string& actor);

  // edits.cc
  void edit(std::span<const Step> steps, bool goes_on);
  bool add_edits(const Step& step, Json& shown, Json& requests);

  // ending.cc
  void check_final_states();
  void check_size_when_cleared();

  const Rules& rules_;
  const bool exact_;
  States states_;
  std::vector<Replica> replicas_;
  int given_number_ = 0;                      // the id that the current step has in the input history
  bool given_unread_ = false;                 // and its Step::unread
  const char* occasion_ = "at the start";     // ends the symptom of a wrong read
  std::vector<Produced<StepDeltas>> deltas_;  // of each step that updated, in their order
  std::vector<std::string> authors_;          // of each update
  Updates collected_;  // those that a replica was told are stable; no state that lacks one of them is used again
  std::set<int> actor_numbers_;                         // each Step::actor so far
  std::vector<std::pair<size_t, const Json*>> values_;  // what was read after the step with this index
  const Reading nothing_read_;
  const Names plain_;
  Usage usage_;
  Outcome outcome_;
  Coverage& coverage_;
  std::set<Json> written_;
  std::map<std::string, size_t> updates_by_;  // each actor, without those that were refused
  std::map<std::string, Json> last_writes_;   // the latest request with a time, by actor and path
};

}  // namespace harness::reconcile
