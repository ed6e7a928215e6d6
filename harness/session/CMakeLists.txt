target_sources(harness_lib PRIVATE
  check_flags.cc
  workers.cc
  artifacts.cc
  plan.cc
  report_facts.cc
  run.cc
  store.cc
  up.cc
  possible_faults.cc
  program_output.cc
  real_testbed.cc
  session.cc
  simulated_testbed.cc)
