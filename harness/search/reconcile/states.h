// The states of one history. This class sends every request to the reconciler, and checks what states show: against the
// model, and against each other.
//
// A failure ends the history wherever it occurs, so failures are thrown as exceptions. replay() catches them.
#pragma once

#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "harness/search/reconcile/model.h"
#include "harness/search/reconcile/outcome.h"

namespace harness::reconcile {

struct State {
  std::string json = "null";
  Updates known = {};
  std::string name = {};  // for messages: "r1", "merge(r1, r2)"
};

struct Reading {
  Json value;  // the value that was read, in the model's normal form
  Json answer;
};

class States {
 public:
  States(Reconciler& reconciler, const Rules& rules);

  const Model& model() const { return *model_; }
  size_t updates() const { return updates_.size(); }
  std::vector<Known> known(const Updates& updates) const;
  // The updates that happened before `update`: the updates that its replica knew, and the causes of those updates.
  const Updates& causes_of(size_t update) const { return causes_[update]; }
  // Whether a delta was applied before one of its causes. Until that cause arrives, any value is right.
  bool has_gaps(const Updates& known) const;
  void count_actor() { ++actors_; }

  struct Updated {
    State state;
    std::string delta;  // JSON text; empty if the rules have no deltas
  };
  // Sends a new update, which gets the number updates(). `request` has all fields except "kind" and "state".
  Updated update(const State& state, const Json& request, Update update);
  State merge(const State& a, const State& b);
  State apply(const State& state, size_t update, const std::string& delta);
  Operations operations(const State& state, const Reading& shown);

  const Reading& read(const State& state);
  // The state must show what the model expects, and what other states with the same updates have shown.
  void check(const State& state);
  // `a` and `b` know the same updates. Both must pass check(), and `law` demands that they show the same value.
  void check_equal(const char* law, const State& a, const State& b);

 private:
  struct Seen {
    const Reading* reading;
    std::string name;
  };

  Json ask(const std::string& request, const char* field);
  std::string request(const Json& fields, const State& state) const;
  // check_against_model() and check_convergence() are only for states without gaps.
  void check_against_model(const State& state);
  void check_convergence(const State& state);

  Reconciler& reconciler_;
  const Rules& rules_;
  const KindInfo& kind_;
  const std::string quoted_kind_;
  const std::unique_ptr<Model> model_;
  std::vector<Update> updates_;
  std::vector<Updates> causes_;
  Updates uncertain_;  // updates whose authors saw a state with gaps; the model cannot know what they supersede
  size_t actors_ = 0;
  // Caches the reconciler's answers, keyed by JSON text. A reconciler keeps nothing between requests, so no request
  // needs to be sent twice.
  std::unordered_map<std::string, Reading> readings_;
  std::unordered_map<std::string, std::string> merges_;
  std::unordered_map<Updates, Seen> seen_;
};

}  // namespace harness::reconcile
