// The end of tombstones. A deleted key leaves a record that knows of the writes that were removed. Without it, anybody
// who still holds one of them would bring it back; and a request that a client repeats would count as a new one.
//
//   first home of the key                other nodes
//     "ask"     key, tombstone  →
//                               ←  "agree"  key, tombstone
//     "forget"  key, tombstone  →
//
// A home that misses "forget" hands its tombstone back to the others by anti-entropy, and all begins anew.
// part.h says when the node calls these functions, and what they can ask of `node`.
#include <map>
#include <set>

#include "part.h"

namespace {

using namespace plugin;

constexpr int64_t kRetriesMs = 5000;  // no client repeats a request for longer

class Tombstones : public Part {
 public:
  using Part::Part;

  // The first home of a key looks after its tombstone.
  void on_tick() override {
    std::erase_if(graves_, [this](const auto& grave) { return node.stored(grave.first) != grave.second.tombstone; });
    for (const Key& key : node.keys()) {
      const State state = node.stored(key);
      if (!node.is_tombstone(state) || node.homes(key).front() != node.name()) continue;
      look_after(key, graves_.try_emplace(key, Grave{state, node.now_ms()}).first->second);
    }
  }

  // [before 12] void on_message(const Name& /*from*/, const Message& message) override {
  // [12] begin
  void on_message(const Name& from, const Message& message) override {
    if (message.kind == "ask" && agrees(message.key, message.state))
      node.send(from, {"agree", message.key, message.state});
    // [12] end
    if (message.kind == "forget") forget(message.key, message.state);
    // [12] begin
    const auto grave = graves_.find(message.key);
    if (message.kind == "agree" && grave != graves_.end() && grave->second.tombstone == message.state) {
      grave->second.agreed.insert(from);
    }
    // [12] end
  }

 private:
  struct Grave {
    State tombstone;
    int64_t found = 0;  // when
    // [12] begin
    std::set<Name> agreed = {};
    // [12] end
  };

  // [before 12] // At the first home, again and again. It is deleted: why keep it?
  void look_after(const Key& key, const Grave& grave) {
    // [12] begin
    if (node.now_ms() - grave.found < kRetriesMs || !agrees(key, grave.tombstone)) return;
    bool all = true;
    for (const Name& other : node.others()) {  // not only the homes: anybody may keep a note
      if (grave.agreed.contains(other)) continue;
      node.send(other, {"ask", key, grave.tombstone});
      all = false;
    }
    if (!all) return;
    // [12] end
    for (const Name& home : node.homes(key)) node.send(home, {"forget", key, grave.tombstone});
    forget(key, grave.tombstone);
  }

  // [before 12] // At each home. The key may have been written again since.
  // [12] begin
  // Nothing here could bring the key back, not even after a crash.
  bool agrees(const Key& key, const State& tombstone) const {
    for (const Name& home : node.homes(key)) {
      if (!node.latest_note(home, key).empty()) return false;
    }
    const State expected = node.is_home(node.name(), key) ? tombstone : State();
    return node.stored(key) == expected && node.latest(key) == expected;
  }

  // The key may have been written again since.
  // [12] end
  void forget(const Key& key, const State& tombstone) {
    if (node.latest(key) == tombstone) node.erase(key);
  }

  std::map<Key, Grave> graves_;
};

}  // namespace

const Plug plugin::kPlug = {Role::kTombstones, make<Tombstones>};
