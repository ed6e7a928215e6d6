#include "node/reconfiguration/old_image.h"

#include <utility>

namespace node {

OldImage::OldImage(Replica& replica, Transfer& transfer) : replica_(replica), transfer_(transfer) {
  transfer_.before_recovered = [this](Turn& turn, bool sources_were_complete) { end(turn, sources_were_complete); };
}

void OldImage::load(const std::string& key, std::string value) {
  aside_[key.substr(std::string_view(kAsideKey).size())] = std::move(value);
}

// Sets ReadGuard::may_resurrect if the disk is so old that its records could bring back deleted keys. "Old" means more
// than half of reap_after, the time for which tombstones are kept; the other half allows for clock skew.
void OldImage::begin(Turn& turn) {
  const auto safe = std::chrono::duration_cast<WallTime>(replica_.options().reap_after) / 2;
  replica_.guard.may_resurrect = turn.wall > std::chrono::milliseconds(written_ms_) + safe;
}

void OldImage::recognise(Turn& turn) {
  if (written_ms_ < replica_.forgotten_ms) {
    replica_.journal.acknowledge_nothing();
    for (const std::string& key : keys_of(replica_.records, SIZE_MAX)) {
      set_aside(turn, key, replica_.records.latest(key));
      replica_.drop(turn, key);
    }
    for (const std::string& key : keys_of(replica_.hints, SIZE_MAX)) {
      set_aside(turn, Replica::storage_key_of_hint(key), replica_.hints.latest(key));
      replica_.drop_hint(turn, key);
    }
    // Hide the erased records now: peers may ask for them long before a slow disk has carried out the erasure.
    replica_.records.hide_erased(turn.now);
    replica_.hints.hide_erased(turn.now);
  }
  transfer_.recover(turn);
}

void OldImage::set_aside(Turn& turn, const std::string& storage_key, const Record& record) {
  std::string& kept = aside_[storage_key];
  Record all = Record::decoded(kept);
  all.merge(record);
  kept = all.encode();
  replica_.journal.write(turn, replica_.timers, Table::kState, kAsideKey + storage_key, kept);
}

void OldImage::end(Turn& turn, bool sources_were_complete) {
  for (const auto& [key, bytes] : std::exchange(aside_, {})) {
    Record record;
    if (!sources_were_complete && Record::decode(bytes, record)) replica_.merge(turn, key_of_storage_key(key), record);
    replica_.journal.write(turn, replica_.timers, Table::kState, kAsideKey + key, std::nullopt);
  }
}

}  // namespace node
