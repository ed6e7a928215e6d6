// Members that come and go (Dynamo §4.8, §4.9). The routing table says who the homes of a key are. A change takes two
// tables, and nodes hear of each at different times:
//
//   the first    old and new homes are homes together; the new ones fetch from the old ones what these hold
//   the second   the new homes are left
//
// An old home hands out its records only once it has the first table. What it stores after that for somebody who knows
// of no change, no new home fetches. The node agrees on tables, and fetches. This part spreads tables, decides whom the
// node hears, and clears out what has moved:
//
//   former home                    each home
//     "take"   key, state  →
//                          ←  "have"  key, state
//
// part.h says when the node calls these functions, and what they can ask of `node`.
#include <algorithm>
#include <map>
#include <set>

#include "part.h"

namespace {

using namespace plugin;

class Tables : public Part {
 public:
  using Part::Part;

  // [before 13] // Whoever needs the newest table will hear of it somehow?
  // [before 13] void on_other_table(const Name& /*other*/, uint64_t /*theirs*/, uint64_t /*ours*/) override {}
  // [13] begin
  void on_other_table(const Name& other, uint64_t theirs, uint64_t ours) override {
    if (theirs < ours) node.send_table(other);
  }
  // [13] end

  // [before 13] // A write is a write, whoever asks for it?
  // [before 13] bool hears(const Letter& /*letter*/) override { return true; }
  // [13] begin
  // A request under an older table misses the new homes. So may an answer under a newer one: we did not ask them.
  bool hears(const Letter& letter) override {
    return letter.request ? letter.their_table > letter.our_table : letter.their_table < letter.our_table;
  }
  // [13] end

  // [before 13] // What others are going to keep need not take room here.
  void on_tick() override {
    // [13] begin
    std::erase_if(moving_, [this](const auto& each) {
      return node.latest(each.first) != each.second.state || node.homes(each.first) != each.second.homes;
    });
    // [13] end
    for (const Key& key : node.keys()) {
      // [before 13] const std::vector<Name> next = node.next_homes(key);
      // [before 13] if (std::find(next.begin(), next.end(), node.name()) == next.end()) hand_over(key);
      if (!node.is_home(node.name(), key) && node.stored(key) == node.latest(key)) hand_over(key);  // [13]
    }
  }

  // [before 13] // At a home.
  // [before 13] void on_message(const Name& /*from*/, const Message& message) override {
  // [before 13]   if (message.kind == "take") node.merge(message.key, message.state);
  // [13] begin
  void on_message(const Name& from, const Message& message) override {
    if (message.kind == "take") {
      node.merge(message.key, message.state);
      node.when_stored([this, from, message] { node.send(from, {"have", message.key, message.state}); });
    } else if (const auto each = moving_.find(message.key);
               each != moving_.end() && each->second.state == message.state) {
      each->second.have.insert(from);
    }
    // [13] end
  }

 private:
  // [before 13] // At a former home, again and again while it holds the key.
  // [13] begin
  struct Moving {
    State state;
    std::vector<Name> homes;
    std::set<Name> have = {};  // that state, on their disks
  };

  // The record goes when every home has it.
  // [13] end
  void hand_over(const Key& key) {
    // [before 13] for (const Name& home : node.next_homes(key)) node.send(home, {"take", key, node.stored(key)});
    // [before 13] node.erase(key);
    // [13] begin
    const Moving& moving = moving_.try_emplace(key, Moving{node.stored(key), node.homes(key)}).first->second;
    const auto has = [&moving](const Name& home) { return moving.have.contains(home); };
    if (std::all_of(moving.homes.begin(), moving.homes.end(), has)) return node.erase(key);
    for (const Name& home : moving.homes) {
      if (!has(home) && node.is_up(home)) node.send(home, {"take", key, moving.state});
    }
    // [13] end
  }
  // [13] begin

  std::map<Key, Moving> moving_;
  // [13] end
};

}  // namespace

const Plug plugin::kPlug = {Role::kTables, make<Tables>};
