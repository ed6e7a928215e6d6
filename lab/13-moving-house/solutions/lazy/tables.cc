// Wrong: what has moved is kept for ever.
//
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

  void on_other_table(const Name& other, uint64_t theirs, uint64_t ours) override {
    if (theirs < ours) node.send_table(other);
  }

  // A request under an older table misses the new homes. So may an answer under a newer one: we did not ask them.
  bool hears(const Letter& letter) override {
    return letter.request ? letter.their_table > letter.our_table : letter.their_table < letter.our_table;
  }

  void on_tick() override {
    std::erase_if(moving_, [this](const auto& each) {
      return node.latest(each.first) != each.second.state || node.homes(each.first) != each.second.homes;
    });
    for (const Key& key : node.keys()) {
      if (!node.is_home(node.name(), key) && node.stored(key) == node.latest(key)) hand_over(key);
    }
  }

  void on_message(const Name& from, const Message& message) override {
    if (message.kind == "take") {
      node.merge(message.key, message.state);
      node.when_stored([this, from, message] { node.send(from, {"have", message.key, message.state}); });
    } else if (const auto each = moving_.find(message.key);
               each != moving_.end() && each->second.state == message.state) {
      each->second.have.insert(from);
    }
  }

 private:
  struct Moving {
    State state;
    std::vector<Name> homes;
    std::set<Name> have = {};  // that state, on their disks
  };

  void hand_over(const Key& key) {
    const Moving& moving = moving_.try_emplace(key, Moving{node.stored(key), node.homes(key)}).first->second;
    const auto has = [&moving](const Name& home) { return moving.have.contains(home); };
    if (std::all_of(moving.homes.begin(), moving.homes.end(), has)) return;
    for (const Name& home : moving.homes) {
      if (!has(home) && node.is_up(home)) node.send(home, {"take", key, moving.state});
    }
  }

  std::map<Key, Moving> moving_;
};

}  // namespace

const Plug plugin::kPlug = {Role::kTables, make<Tables>};
