// Creates and checks the CRDT states of one history. Every request to the code under test goes through this class. It
// compares the value of each state with the model and with other states.
//
// Failures are thrown as exceptions, because any failure ends the history. replay() catches them.
#pragma once

#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "harness/reconcile/models/edit_model.h"
#include "harness/reconcile/replay/ancestry.h"
#include "harness/reconcile/replay/orders.h"
#include "harness/reconcile/replay/state.h"

namespace harness::reconcile {

struct Reading {
  Json value;  // the value that was read, in the model's normal form
  Json answer;
  std::optional<std::string> broken_invariant = {};
};

class States {
 public:
  States(Reconciler& reconciler, const Rules& rules, Coverage& coverage);

  const Model& model() const { return *model_; }
  EditModel* edit_model() const { return dynamic_cast<EditModel*>(model_.get()); }  // null for other kinds
  size_t updates() const { return updates_.size(); }
  size_t work() const { return work_; }  // as Outcome::work
  std::string shown_state(const std::string& json) const { return json.empty() ? "" : reconciler_.show_state(json); }
  std::string shown_delta(const std::string& json) const { return json.empty() ? "" : reconciler_.show_delta(json); }
  std::vector<Known> known(const Updates& updates) const;
  // Returns the causal past of `update`: all updates that happened before it, directly or transitively.
  const Updates& causes_of(size_t update) const { return causes_[update]; }
  // Returns true if `known` contains an update but lacks part of that update's causal past. Such a state may show any
  // value.
  bool has_gaps(const Updates& known) const;
  void count_actor() { ++actors_; }
  // The updates that the authors of all updates outside `known` had seen.
  Updates seen_by_all_but(const Updates& known) const;

  struct Updated {
    State state;
    std::string delta;                        // JSON text; empty if the rules have no deltas, or the update was refused
    std::optional<std::string> refusal = {};  // its reason, which may be empty
    Json result = {};
  };
  // Records an update at a replica that knows `known`, and returns its number.
  size_t add(const Updates& known, Update update);
  // Sends the request for the updates that were `added`. `fields` lacks only the kind and the state. If it is refused,
  // the new state knows what the old one knows.
  Updated update(const State& state, const Json& fields, const Updates& added);
  // Completes the update that was added last, with the answer to its request: a refused one is forgotten.
  void conclude(const Json& fields, int step, Updated& updated);
  State merge(const State& a, const State& b);  // `b` has its JSON
  State sync(const State& a, const State& b);   // both are live
  State apply(const State& state, const Updates& updates, const std::string& delta);
  State collect(const State& state, const Json& stable);
  // Fills in the state's JSON, and returns the state as a value.
  State save(State& state);
  // Makes `saved` the state of `actor`. A program with live replicas replaces `object` by a new one.
  State load(State saved, const std::string& object, const std::string& actor);
  std::vector<Json> own_operations(const State& state);  // those that the program lists, for the kind `laws`

  const Reading& read(const State& state);
  // Checks that the state's value matches the model, and matches every earlier state that contains the same updates.
  void check(const State& state);
  // Checks two states that contain the same updates. Both must pass check() and show the same value. `law` names the
  // law that is broken if the values differ. Three-way merges need not keep such laws.
  void check_equal(const char* law, const State& a, const State& b);
  // Checks that a refused update has left the value as it `was`.
  void check_refusal(const Json& was, const State& after);
  // Whether `write`, a request as for update(), has no effect after the same write of the value `other`, nor that after
  // it. If only one of the two has none, the register breaks ties by the values.
  bool ignores_second_write(const Json& write, const Json& other);
  std::optional<Failure> end();  // see Reconciler::end_history()

 private:
  struct Seen {
    const Reading* reading;
    std::string name;
    std::vector<Origin> origins;
  };

  Request request(std::string_view op, const State& state, const Json* fields = nullptr,
                  std::string_view argument = {});
  Answer ask(const Request& request, const State& state);
  Updated change(const State& state, const Request& request, const Updates& added, bool is_update = false);
  Updates causes_of(const Updates& updates) const;
  bool has_concurrent(const Updates& updates) const;
  void set_times(Update& update);
  std::optional<EditModel::Objection> objection_to(const State& state, const Json& shown);
  // Call check_against_model() and check_convergence() only for states that lack no causally earlier update (see
  // has_gaps()).
  void check_against_model(const State& state);
  void check_convergence(const State& state);
  void check_invariants(const State& state);
  void check_against_orders(const State& state);
  Failure named_by_place(const Updates& updates, Failure failure) const;
  // `text` continues the name of the state.
  Failure violation(const char* law, const char* symptom, const State& state, const Json& expected,
                    const std::string& text);

  // three_way.cc
  void merge_three_way(const State& a, const State& b, State& merged);
  void check_identity(const State& later, bool is_first, const State& merged);
  void check_preservation(const State& ancestor, const State& a, const State& b, const State& merged);

  Reconciler& reconciler_;
  const Rules& rules_;
  const KindInfo& kind_;
  Coverage& coverage_;

  const std::unique_ptr<Model> model_;
  std::vector<Update> updates_;
  std::vector<Updates> causes_;
  Updates after_gaps_;  // updates made on a state that lacked earlier updates (has_gaps())
  Updates uncertain_;   // those, and others of which it is unknown what they supersede
  size_t actors_ = 0;
  size_t moments_ = 0;
  size_t work_ = 0;
  // Caches the answers of the code under test, keyed by JSON text or by State::moment.
  std::unordered_map<std::string, Reading> readings_;
  std::unordered_map<std::string, std::string> merges_;
  std::unordered_map<Updates, Seen> seen_;
  Orders orders_;
  Ancestry ancestry_;
};

}  // namespace harness::reconcile
