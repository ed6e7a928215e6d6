# The simulator: node cores, network, disks and clocks on virtual time. The sources that connect it to the runner belong
# to harness_lib.
add_library(harness_world STATIC disk.cc event_queue.cc network.cc world.cc budget.cc sim_loop.cc narrow_links.cc)
target_link_libraries(harness_world PUBLIC node_core)
target_sources(harness_lib PRIVATE
  sim_connection.cc
  sim_hosts.cc
  simulation.cc)
