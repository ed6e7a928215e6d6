// The live checker of read-your-writes and monotonic reads, for single-valued registers. Per key, it remembers the most
// recent writes and what each active session has seen. It forgets keys that have not been used recently. A read that
// shows a forgotten write is checked only at the end of the run.
#include <algorithm>
#include <deque>
#include <map>

#include "checkers/datatypes/register_writes.h"
#include "checkers/explain.h"
#include "checkers/live/live.h"
#include "checkers/live/recent.h"

namespace checkers {
namespace {

constexpr size_t kReplaced = 256;  // the number of previously read values to remember per session and key

class LiveSessions : public LiveChecker {
 public:
  LiveSessions() : LiveChecker("sessions") {}

  void begin(const Operation& operation) override {
    Key& key = use(operation.key());
    if (!writes_register(operation)) return;
    key.writes.add({new_value(operation).string(), operation.invoked, kNever});
  }

  void end(const Operation& operation) override {
    Key& key = use(operation.key());
    const int64_t process = operation.invocation->process;
    if (writes_register(operation)) {
      Write* write = key.writes.find(new_value(operation).string());
      if (operation.ok()) {
        if (write != nullptr) write->happened = std::min(write->happened, operation.returned);
        key.sessions[process].own = operation.invoked;
      }
    } else if (operation.ok()) {
      judge(operation, key, key.sessions[process]);
    }
    // A process is never used again after an operation of unknown outcome, so forget the session of that process.
    if (operation.outcome == Outcome::kInfo) {
      keys_.each([process](Key& other) { other.sessions.erase(process); });
    }
  }

  size_t remembered() const override {
    size_t all = keys_.size();
    keys_.each([&](const Key& key) {
      all += key.writes.size();
      for (const auto& [process, session] : key.sessions) all += 1 + session.replaced.size();
    });
    return all;
  }

 private:
  struct Write {
    std::string value;
    int64_t invoked = 0;
    int64_t happened = kNever;
  };
  struct Session {
    int64_t own = -1;                  // when the session's last acknowledged write began
    int64_t read = -1;                 // when the newest write that the session has read from began
    std::string last;                  // the last value that the session read
    std::deque<std::string> replaced;  // values that the session read before it went on to read a different value
  };
  struct Key {
    RecentWrites<Write> writes;
    std::map<int64_t, Session> sessions;
  };

  Key& use(const std::string& name) {
    return keys_.use(name, [](const std::string&) {}).first;
  }

  void judge(const Operation& read, Key& key, Session& session);

  RecentKeys<Key> keys_;
};

void LiveSessions::judge(const Operation& read, Key& key, Session& session) {
  const Value& result = read.result();
  const Value* shown = &result;
  if (result.is_list()) {
    if (result.list().size() > 1) return;
    static const Value kNothing;
    shown = result.list().empty() ? &kNothing : &result.list()[0];
  }
  const bool initial = shown->is_null();
  Write* write = initial ? nullptr : key.writes.find(shown->string());
  if (!initial && write == nullptr) return;
  if (write != nullptr) write->happened = std::max(std::min(write->happened, read.returned), write->invoked);
  const int64_t happened = initial ? -1 : write->happened;
  count_judged();
  const std::string value = initial ? "no value" : "\"" + shown->string() + "\"";
  const auto too_old = [&](Anomaly anomaly, const char* what, int64_t since) {
    violated([&] {
      return prove(anomaly, {&read},
                   Text("Its process had {} a write of the key that began at {}; yet {A} showed {}{}.", what,
                        moment(since), value, initial ? "" : Text(", which had happened by {}", moment(happened))));
    });
  };
  if (happened < session.own) too_old(Anomaly::kReadYourWrites, "done", session.own);
  if (happened < session.read) too_old(Anomaly::kMonotonicReads, "read", session.read);
  if (initial) return;
  auto& replaced = session.replaced;
  if (std::find(replaced.begin(), replaced.end(), shown->string()) != replaced.end() &&
      session.last != shown->string()) {
    violated([&] {
      return prove(Anomaly::kMonotonicReads, {&read},
                   Text("Its process had read {} before, then \"{}\", and now {} again.", value, session.last, value));
    });
  }
  if (!session.last.empty() && session.last != shown->string()) {
    replaced.push_back(session.last);
    if (replaced.size() > kReplaced) replaced.pop_front();
  }
  session.read = std::max(session.read, write->invoked);
  session.last = shown->string();
}

}  // namespace

std::unique_ptr<LiveChecker> live_sessions(const TestInfo& test) {
  const Promises promises(test);
  const bool judged = !promises.contexts && promises.sessions.status == Promise::Status::kPromised;
  return judged ? std::make_unique<LiveSessions>() : nullptr;
}

}  // namespace checkers
