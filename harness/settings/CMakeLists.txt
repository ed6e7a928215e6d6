target_sources(harness_lib PRIVATE
  cluster.cc
  faults.cc
  load.cc
  output.cc
  programs.cc
  run_flags.cc
  schedule_file.cc
  settings.cc
  test_info.cc
  topology.cc
  verdict.cc)
