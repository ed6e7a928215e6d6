#include "checkers/collections/sightings.h"

#include <algorithm>
#include <string_view>

namespace checkers {
namespace {

bool is_behind_read(const Lag& lag, const Operation* earlier, const Operation& read) {
  return earlier != nullptr && (earlier->returned > read.invoked || lag.behind(*earlier, read));
}

const Operation* last_to_return(const Operation* known, const Operation& other) {
  return known == nullptr || known->returned < other.returned ? &other : known;
}

}  // namespace

Sightings::Sightings(const CheckerInput& input, const Lag& lag, const KeyOperations& key, const CartHistory& cart) {
  std::unordered_map<std::string_view, int> times_added;
  for (const Addition& addition : cart.additions()) ++times_added[addition.item];
  for (const Addition& addition : cart.additions())
    sightings_.emplace(addition.operation, Sighting{&addition, times_added[addition.item] == 1});
  const Operation* last_write = nullptr;
  bool may_change = input.lost_disks.any();  // an unanswered attempt, too, can take effect at any time
  for (const Operation* operation : key.operations) {
    if (operation->f() != "read" && !operation->failed()) {
      last_write = last_to_return(last_write, *operation);
      may_change = may_change || !operation->ok() || operation->attempts() > 1;
    } else if (operation->ok() && !operation->final()) {
      note(ShownCart(*operation, cart.collection()), !may_change && !is_behind_read(lag, last_write, *operation), lag);
    }
  }
}

void Sightings::note(const ShownCart& shown, bool is_quiet, const Lag& lag) {
  const Operation& read = shown.read();
  for (auto& [add, sighting] : sightings_) {
    if (add->invoked > read.returned) continue;
    const bool may_show = shown.shows(*sighting.addition);
    const bool shows = may_show && (sighting.is_only_one || shown.has_tag(sighting.addition->tag));
    if (shows) sighting.first_shown = std::min(sighting.first_shown, read.returned);
    if (may_show) sighting.last_shown = last_to_return(sighting.last_shown, read);
    sighting.present.note(read, shows, is_quiet);
    // A read may write back what it has shown.
    sighting.absent.note(
        read, !may_show,
        is_quiet && !may_show && add->invoked < read.invoked && !is_behind_read(lag, sighting.last_shown, read));
  }
}

void Sightings::Agreement::note(const Operation& next, bool agrees, bool is_quiet) {
  is_broken = is_broken || (read != nullptr && !agrees);
  if (agrees && is_quiet && !is_broken) read = &next;
}

int64_t Sightings::first_shown(const Operation& add) const {
  const auto found = sightings_.find(&add);
  return found == sightings_.end() ? kNever : found->second.first_shown;
}

const Operation* Sightings::quiet_read(const Operation& add, bool shows, const Operation& later) const {
  const auto found = sightings_.find(&add);
  if (found == sightings_.end()) return nullptr;
  const Operation* read = (shows ? found->second.present : found->second.absent).read;
  return read != nullptr && read->returned < later.invoked ? read : nullptr;
}

}  // namespace checkers
