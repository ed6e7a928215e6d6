// Keeps the values of a C++ type during one history, and gives their indexes to the search as states. adapter.h
// supplies the functions of the type.
//
// The search uses old states again, for late merges, crashes and the laws, so it needs several values in one state.
// They are either copied, or rebuilt by repeating the requests that led to that state.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>

#include "harness/reconcile/base/reconciler.h"

namespace harness::reconcile {

// An adapter's update throws this to refuse its operation. It must then have changed nothing.
struct Refused : std::runtime_error {
  explicit Refused(const std::string& reason = "") : std::runtime_error(reason) {}
};

// Which functions an adapter has.
struct AdapterFunctions {
  bool update, merge, read, create, update_with_delta, apply, operations, collect;
  bool copy = true;
  bool update_with_result = false, merge_three_way = false, configure = false;

  bool merges() const { return merge || merge_three_way; }
};

class Values : public Reconciler {
 public:
  enum class Twins {
    kCopied,
    kRebuilt,              // a value is changed in place, and its old state is rebuilt if it is needed again
    kRebuiltForEachMerge,  // each merge gets a newly built argument; this only serves to test rebuilding
  };

  const AdapterFunctions& functions() const { return has_; }
  void use(Twins twins) { twins_ = twins; }  // between two histories

  std::expected<Answer, NoAnswer> ask(const Request& request) override;
  void begin_history() override { clear(); }
  std::expected<void, NoAnswer> end_history() override;
  std::string show_state(const std::string& state) const override;
  std::string show_delta(const std::string& delta) const override;

 protected:
  using Object = std::shared_ptr<void>;  // a value or a delta

  explicit Values(const AdapterFunctions& has) : has_(has), twins_(has.copy ? Twins::kCopied : Twins::kRebuilt) {}

  virtual Object create(const std::string& actor) const = 0;
  virtual Object copy(const void* value) const = 0;
  virtual void configure(void* value, const Json& setting) const = 0;
  virtual Object update(void* value, const Json& fields, Json& result) const = 0;      // returns the delta, or null
  virtual void merge(void* value, const void* other, const void* ancestor) const = 0;  // `ancestor` may be null
  virtual void apply(void* value, const void* delta) const = 0;
  virtual void collect(void* value, const Json& stable) const = 0;
  virtual Json read(const void* value) const = 0;  // returns the fields of the answer
  virtual Json operations(const void* value) const = 0;
  // These return nothing if the adapter has no such function.
  virtual std::optional<std::string> value_text(const std::function<const void*()>& value) const = 0;
  virtual std::optional<std::string> delta_text(const void* delta) const = 0;

 private:
  static constexpr size_t kNone = SIZE_MAX;
  // A state, and the change that led to it.
  struct Held {
    enum class Change { kCreate, kUpdate, kMerge, kApply, kCollect } change;
    size_t base = kNone;        // the state that was changed
    size_t other = kNone;       // the state that was merged, or the delta that was made or applied
    size_t ancestor = kNone;    // of a three-way merge
    size_t taken_over = kNone;  // the state of another actor from which this actor went on
    Json fields = {};           // of the request, if it may have to be repeated
    std::string actor = {};
    mutable Object value = {};        // null once a later state has taken it
    mutable bool is_rebuilt = false;  // then no later state takes it, so that nothing is rebuilt for reading twice
  };

  void clear();
  Answer answer(const Request& request);
  size_t index_of(std::string_view state, std::string_view actor);
  Object new_value(const std::string& actor) const;
  size_t add(Held held, Object value, const Json& fields = {}, Json* answer = nullptr);
  size_t with_actor(size_t state, const std::string& actor);
  Object perform(const Held& held, void* value, const Json& fields, Json* answer = nullptr) const;
  const void* value_of(size_t state) const;
  Object twin_of(size_t state);
  Object rebuild(size_t state) const;
  std::deque<size_t> path_to(size_t state) const;

  const AdapterFunctions has_;
  Twins twins_;
  Json setting_;           // of the current history
  std::deque<Held> held_;  // adding to a deque keeps references valid
  std::deque<Object> deltas_;
};

// Call this in a handler of the exception that an adapter has thrown.
NoAnswer thrown_by_adapter(const Request& request);

}  // namespace harness::reconcile
