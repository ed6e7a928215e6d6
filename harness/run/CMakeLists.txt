target_sources(harness_lib PRIVATE
  catching_up.cc
  clients.cc
  phases.cc
  faults.cc
  hosts_thread.cc
  members.cc
  node_log.cc
  operations.cc
  pacing.cc
  probe.cc
  convergence.cc
  recorder.cc
  replicas.cc
  routes.cc
  tables.cc
  final_reads.cc
  write_probe.cc)
