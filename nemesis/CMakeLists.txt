add_library(nemesis STATIC
  action.cc
  all.cc
  crash_point.cc
  schedule.cc
  track.cc)
cold_sources(nemesis
  conditions.cc
  schedule_builder.cc
  episodes/deck.cc
  episodes/episode.cc
  episodes/episodes.cc
  episodes/tables.cc
  faults/bad_storage.cc
  faults/clock.cc
  faults/connections.cc
  faults/custom.cc
  faults/cut_clients.cc
  faults/damaged_files.cc
  faults/disk.cc
  faults/drop_acks.cc
  faults/kill.cc
  faults/long_outage.cc
  faults/kill_ackers.cc
  faults/kill_storage.cc
  faults/lose_disk.cc
  faults/membership.cc
  faults/messages.cc
  faults/network.cc
  faults/none.cc
  faults/partition.cc
  faults/pause.cc
  faults/power_loss.cc
  faults/stall_threads.cc
  faults/terminate.cc
  faults/upgrade.cc
  nemesis.cc
  partitions.cc
  roles.cc)
target_link_libraries(nemesis PUBLIC workloads PRIVATE fmt::fmt)
# all.cc holds the table of nemeses. It is an object file of its own, so that a program can link a different table.
set_source_files_properties(all.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
