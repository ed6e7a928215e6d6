// The table of all nemeses (fault generators), in the order in which they are shown to the user.
#include "nemesis/nemesis.h"

namespace nemesis {

namespace faults {
Nemesis none();
Nemesis partition();
Nemesis kill();
Nemesis pause();
Nemesis lose_disk();
Nemesis old_disk();
Nemesis drop_acks();
Nemesis kill_ackers();
Nemesis membership();
Nemesis change_at_ack();
Nemesis kill_storage();
Nemesis lose_many_disks();
Nemesis bad_network();
Nemesis slow_links();
Nemesis clock();
Nemesis disk();
Nemesis upgrade();
Nemesis bad_storage();
Nemesis power_loss();
Nemesis full_disk();
Nemesis damaged_files();
Nemesis narrow_links();
Nemesis reset_connections();
Nemesis cut_clients();
Nemesis strobe_clock();
Nemesis custom();
Nemesis messages();
Nemesis terminate();
Nemesis long_outage();
Nemesis stall_threads();
Nemesis connections();
Nemesis partial_requests();
}  // namespace faults

const std::vector<Nemesis>& all_nemeses() {
  static const std::vector<Nemesis> all = {
      faults::none(),
      faults::partition(),
      faults::kill(),
      faults::pause(),
      faults::lose_disk(),
      faults::drop_acks(),
      faults::kill_ackers(),
      faults::membership(),
      faults::change_at_ack(),
      faults::kill_storage(),
      faults::lose_many_disks(),
      faults::bad_network(),
      faults::slow_links(),
      faults::clock(),
      faults::disk(),
      faults::old_disk(),
      faults::upgrade(),
      faults::bad_storage(),
      faults::power_loss(),
      faults::full_disk(),
      faults::damaged_files(),
      faults::narrow_links(),
      faults::reset_connections(),
      faults::cut_clients(),
      faults::strobe_clock(),
      faults::custom(),
      faults::messages(),
      faults::terminate(),
      faults::long_outage(),
      faults::stall_threads(),
      faults::connections(),
      faults::partial_requests(),
  };
  return all;
}

}  // namespace nemesis
