// A causal context: the set of updates that someone has seen. It is a version vector with room for gaps. Gaps arise
// because a client's session moves from node to node, so an actor's update n can arrive before its update n-1.
//
// The set is kept as sorted, disjoint, non-touching runs (actor, first … last). A plain version vector has one run per
// actor, starting at 1. A gap begins another run, and filling the gap joins the two runs. Equal sets have equal runs.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/causality/dot.h"

namespace node {

class Context {
 public:
  struct Run {
    Actor actor;
    uint64_t first = 0;
    uint64_t last = 0;
    friend bool operator==(const Run&, const Run&) = default;
    friend auto operator<=>(const Run&, const Run&) = default;
  };

  bool contains(const Dot& dot) const;
  bool contains(const Context& other) const;
  // The highest n of this actor's dots in the set, or 0 if there is none.
  uint64_t last(const Actor& actor) const;
  void add(const Dot& dot);
  bool add(const Context& other);  // adds all dots of `other`; false if this context did not change
  void add(Run run);
  bool empty() const { return runs_.empty(); }
  const std::vector<Run>& runs() const { return runs_; }

  void encode(Writer& w) const;
  static Context decode(Reader& r);  // refuses runs that are not in canonical form
  // Like encode() and decode(), but without the number of runs. read_runs() reuses this object's memory.
  void encode_runs(Writer& w) const;
  void read_runs(Reader& r, uint64_t count);

  // The opaque token that clients carry from VGET to VPUT.
  std::string token() const;
  static bool from_token(std::string_view token, Context& context);

  friend bool operator==(const Context&, const Context&) = default;

  // Answers contains() for a series of dots in ascending order, in a single pass over the runs.
  class Cursor {
   public:
    explicit Cursor(const Context& context) : run_(context.runs_.begin()), end_(context.runs_.end()) {}
    bool contains(const Dot& dot) {
      while (run_ != end_ && (run_->actor < dot.actor || (run_->actor == dot.actor && run_->last < dot.n))) ++run_;
      return run_ != end_ && run_->actor == dot.actor && run_->first <= dot.n;
    }

   private:
    std::vector<Run>::const_iterator run_, end_;
  };

 private:
  std::vector<Run> runs_;
};

}  // namespace node
