# The program behind `harness bench` and bin/bench.
add_library(harness_bench STATIC
  bench.cc
  beside.cc
  checkers.cc
  cluster.cc
  collections.cc
  corpus.cc
  costs.cc
  efficiency.cc
  files.cc
  formats.cc
  fuzz.cc
  histories.cc
  hosts.cc
  load.cc
  maelstrom.cc
  node.cc
  overload.cc
  reconcile.cc
  repair.cc
  report.cc
  ring.cc
  scale.cc
  sim.cc
  sim_beside.cc
  sla.cc
  transactions.cc
  versions.cc
  virtual_time.cc)
target_link_libraries(harness_bench PUBLIC harness_search harness_reconcile PRIVATE fmt::fmt)

add_harness(harness-bench main.cc)
target_link_libraries(harness-bench PRIVATE harness_bench)
compile_as(cold harness-bench)

# Nodes for Maelstrom with known bugs, on which search.py measures `harness fuzz`.
add_executable(buggy-node nodes/kafka.cc nodes/main.cc nodes/node.cc nodes/raft.cc nodes/transactor.cc)
target_link_libraries(buggy-node PRIVATE nlohmann_json::nlohmann_json)
target_include_directories(buggy-node PRIVATE ${CMAKE_SOURCE_DIR})

# A store for a target file, with known bugs that damage only a follower.
add_executable(raft-server
  raft_server/follower.cc raft_server/leader.cc raft_server/log.cc raft_server/main.cc raft_server/network.cc raft_server/raft.cc)
target_include_directories(raft-server PRIVATE ${CMAKE_SOURCE_DIR})
