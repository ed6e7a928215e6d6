#include "node/causality/context.h"

#include <algorithm>
#include <tuple>

namespace node {

namespace {
// Returns the first run (range of dots) that starts after `dot`. Only the run just before the result can contain `dot`.
auto run_after(const std::vector<Context::Run>& runs, const Dot& dot) {
  return std::upper_bound(runs.begin(), runs.end(), dot, [](const Dot& d, const Context::Run& run) {
    return std::tie(d.actor, d.n) < std::tie(run.actor, run.first);
  });
}

// Appends a run, or extends the last run if the two touch. No run in `runs` may start after `run`.
void append(std::vector<Context::Run>& runs, const Context::Run& run) {
  if (!runs.empty() && runs.back().actor == run.actor && run.first - 1 <= runs.back().last) {
    runs.back().last = std::max(runs.back().last, run.last);
  } else {
    runs.push_back(run);
  }
}

inline Context::Run decode_run(Reader& r) {
  Context::Run run;
  run.actor = Actor::decode(r);
  run.first = r.u64();
  const uint64_t length = r.u64();
  if (run.first == 0 || length >= UINT64_MAX - run.first) r.fail();
  run.last = run.first + length;
  return run;
}

// Whether run `b` sorts after run `a`, and neither overlaps nor touches `a`.
bool in_order(const Context::Run& a, const Context::Run& b) {
  return a.actor == b.actor ? b.first - 1 > a.last : a.actor < b.actor;  // adjacent runs must have been merged
}
}  // namespace

bool Context::contains(const Dot& dot) const {
  auto it = run_after(runs_, dot);
  if (it == runs_.begin()) return false;
  --it;
  return it->actor == dot.actor && dot.n <= it->last;
}

bool Context::contains(const Context& other) const {
  return std::all_of(other.runs_.begin(), other.runs_.end(), [this](const Run& run) {
    auto it = run_after(runs_, Dot{run.actor, run.first});
    if (it == runs_.begin()) return false;
    --it;
    // Adjacent runs are always joined, so a single run must cover the range.
    return it->actor == run.actor && run.last <= it->last;
  });
}

uint64_t Context::last(const Actor& actor) const {
  auto it = run_after(runs_, Dot{actor, UINT64_MAX});
  if (it == runs_.begin()) return 0;
  --it;
  return it->actor == actor ? it->last : 0;
}

void Context::add(const Dot& dot) { add(Run{dot.actor, dot.n, dot.n}); }

// Replaces all runs that overlap or touch `run` by their union with it.
void Context::add(Run run) {
  const auto first = std::partition_point(runs_.begin(), runs_.end(), [&](const Run& r) { return in_order(r, run); });
  auto end = first;
  for (; end != runs_.end() && !in_order(run, *end); ++end) {
    run.first = std::min(run.first, end->first);
    run.last = std::max(run.last, end->last);
  }
  if (first == end) {
    runs_.insert(first, run);
  } else {
    *first = run;
    runs_.erase(first + 1, end);
  }
}

bool Context::add(const Context& other) {
  if (contains(other)) return false;
  // The usual case is the context of a single write. Its few runs are added in place.
  constexpr size_t kFewRuns = 8;
  if (other.runs_.size() <= kFewRuns) {
    for (const Run& run : other.runs_) add(run);
    return true;
  }
  std::vector<Run> merged;
  merged.reserve(runs_.size() + other.runs_.size());
  auto a = runs_.begin();
  auto b = other.runs_.begin();
  while (a != runs_.end() || b != other.runs_.end()) {
    bool take_a = b == other.runs_.end() || (a != runs_.end() && *a < *b);
    append(merged, take_a ? *a++ : *b++);
  }
  runs_ = std::move(merged);
  return true;
}

void Context::encode(Writer& w) const {
  w.u64(runs_.size());
  encode_runs(w);
}

void Context::encode_runs(Writer& w) const {
  for (const Run& run : runs_) {
    run.actor.encode(w);
    w.u64(run.first);
    w.u64(run.last - run.first);
  }
}

Context Context::decode(Reader& r) {
  Context context;
  context.read_runs(r, r.count());
  return context;
}

void Context::read_runs(Reader& from, uint64_t count) {
  constexpr uint64_t kLeastBytes = 18;  // the smallest encoded run
  Reader r = from;                      // a local copy stays in registers
  if (count > r.left() / kLeastBytes) r.fail();
  runs_.resize(r.ok() ? count : 0);
  const Run* before = nullptr;
  for (Run& run : runs_) {
    run = decode_run(r);
    if (before != nullptr && !in_order(*before, run)) r.fail();
    before = &run;
  }
  if (!r.ok()) runs_.clear();
  from = r;
}

std::string Context::token() const {
  std::string bytes;
  Writer w(bytes);
  encode(w);
  return to_hex(bytes);
}

bool Context::from_token(std::string_view token, Context& context) {
  std::string bytes = from_hex(token);
  if (bytes.empty()) return false;
  Reader r(bytes);
  context = decode(r);
  return r.done() && std::all_of(context.runs_.begin(), context.runs_.end(),
                                 [](const Run& run) { return run.last <= Dot::kMaxNamed; });
}

}  // namespace node
