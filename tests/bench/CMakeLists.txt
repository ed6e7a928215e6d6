# The program behind `harness bench` and bin/bench.
add_library(harness_bench STATIC
  bench.cc
  beside.cc
  checkers.cc
  cluster.cc
  collections.cc
  corpus.cc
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
optimise_lightly(harness-bench)
