# The simulator: node cores, network, disks and clocks on virtual time. The sources that connect it to the runner belong
# to harness_lib.
add_library(harness_world STATIC audit.cc disk.cc event_queue.cc network.cc quorums.cc world.cc budget.cc sim_loop.cc
  narrow_links.cc steady_cluster.cc)
target_link_libraries(harness_world PUBLIC node_core)
target_sources(harness_lib PRIVATE
  redis.cc
  redis_host.cc
  sim_connection.cc
  sim_hosts.cc
  simulation.cc)
