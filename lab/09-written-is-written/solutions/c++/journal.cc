// The journal (Dynamo §6.1). Every change of the node's data has a number, and goes through four steps:
//
//   on_change    the node has made it, in memory
//   node.sync    it is handed to the disk, with all before it; that takes milliseconds, however many there are
//   on_synced    it would survive a power failure
//   node.show    readers and other replicas see it
//
// Beside that the node wants to make promises: to tell a client or another node that a change is stored. It leaves them
// here, and each must be told exactly when it is true. They do not come in the order of their numbers.
//
// part.h says when the node calls these functions, and what they can ask of `node`.
#include <map>

#include "part.h"

namespace {

using namespace plugin;

class Journal : public Part {
 public:
  using Part::Part;

  void on_change(uint64_t number) override {
    newest_ = number;
    // [before 9] node.show(number);  // it is as good as stored?
    sync_next();  // [9]
  }

  // [before 9] // Disks hardly ever fail.
  // [before 9] void on_promise(uint64_t /*number*/, const Action& tell) override { tell(); }
  // [9] begin
  void on_promise(uint64_t number, const Action& tell) override {
    promises_.emplace(number, tell);
    tell_what_is_true();
  }
  // [9] end

  // [before 9] void on_synced(uint64_t through) override { synced_ = through; }
  // [before 9]
  // [before 9] // Syncs are dear, and nobody waits for them.
  // [before 9] void on_tick() override { sync_next(); }
  // [9] begin
  void on_synced(uint64_t through) override {
    synced_ = through;
    node.show(synced_);
    tell_what_is_true();
    sync_next();
  }
  // [9] end

 private:
  // [before 9] // One sync at a time.
  // While the disk works, changes gather: one sync serves them all.  // [9]
  void sync_next() {
    if (handed_ > synced_ || handed_ == newest_) return;
    handed_ = newest_;
    node.sync(handed_);
  }

  // [9] begin
  void tell_what_is_true() {
    while (!promises_.empty() && promises_.begin()->first <= synced_) {
      promises_.begin()->second();
      promises_.erase(promises_.begin());
    }
  }
  // [9] end

  uint64_t newest_ = 0;  // change in memory
  uint64_t handed_ = 0;  // to the disk
  uint64_t synced_ = 0;
  std::multimap<uint64_t, Action> promises_;  // by the change that they wait for  // [9]
};

}  // namespace

const Plug plugin::kPlug = {Role::kJournal, make<Journal>};
