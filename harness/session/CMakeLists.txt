target_sources(harness_lib PRIVATE
  artifacts.cc
  maelstrom_testbed.cc
  run_plan.cc
  server_testbed.cc
  session.cc
  simulated_testbed.cc
  workers.cc)
cold_sources(harness_lib
  check_flags.cc
  plan.cc
  report_facts.cc
  run.cc
  store.cc
  possible_faults.cc
  program_output.cc
  protection.cc
  real_testbed.cc)
