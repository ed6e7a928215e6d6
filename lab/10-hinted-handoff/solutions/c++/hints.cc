// Hinted handoff (Dynamo §4.6). When a home of a key cannot be reached, the node keeps the write as a note, and tells
// the client that it is stored. That note may be the only copy. This part takes it to its home, and then throws it
// away.
//
//   keeper of the note             its home
//     "note"    key, state  →
//                           ←  "thanks"  key, and whatever else the keeper needs to know
//
// part.h says when the node calls these functions, and what they can ask of `node`.
#include <map>
#include <utility>

#include "part.h"

namespace {

using namespace plugin;

constexpr int64_t kPatienceMs = 500;  // an answer that has not come by then is taken for lost

class Hints : public Part {
 public:
  using Part::Part;

  void on_tick() override {
    std::erase_if(sent_, [this](const auto& sent) { return node.now_ms() - sent.second > kPatienceMs; });
    for (const Note& note : node.notes()) offer(note);
  }

  void on_message(const Name& from, const Message& message) override {
    if (message.kind == "note") on_note(from, message);
    if (message.kind == "thanks") on_thanks(from, message);
  }

 private:
  // [before 10] // At the keeper, again and again for each note.
  void offer(const Note& note) {
    // [before 10] if (sent_.contains({note.home, note.key})) return;
    if (!node.is_up(note.home) || sent_.contains({note.home, note.key})) return;  // [10]
    sent_[{note.home, note.key}] = node.now_ms();
    node.send(note.home, {"note", note.key, note.state});
    // [before 10] node.erase_note(note.home, note.key);  // it is in the post?
  }

  // [before 10] // At the home.
  // The keeper throws its copy away on our word: not before ours is on the disk.  // [10]
  void on_note(const Name& keeper, const Message& note) {
    node.merge(note.key, note.state);
    // [before 10] node.send(keeper, {"thanks", note.key});
    const Message thanks{"thanks", note.key, "", {node.hash(note.state)}};    // [10]
    node.when_stored([this, keeper, thanks] { node.send(keeper, thanks); });  // [10]
  }

  // [before 10] // At the keeper again.
  // [before 10] void on_thanks(const Name& home, const Message& thanks) { sent_.erase({home, thanks.key}); }
  // [10] begin
  void on_thanks(const Name& home, const Message& thanks) {
    sent_.erase({home, thanks.key});
    // A write may have been added to the note while it was on its way.
    if (node.hash(node.latest_note(home, thanks.key)) != thanks.numbers.at(0)) return;
    node.erase_note(home, thanks.key);
  }
  // [10] end

  std::map<std::pair<Name, Key>, int64_t> sent_;  // when; by home and key, of notes that are on their way
};

}  // namespace

const Plug plugin::kPlug = {Role::kHints, make<Hints>};
