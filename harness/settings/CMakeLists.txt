target_sources(harness_lib PRIVATE
  run_flags.cc
  schedule_file.cc
  settings.cc
  topology.cc)
