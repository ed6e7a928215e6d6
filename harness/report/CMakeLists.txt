target_sources(harness_lib PRIVATE
  check_progress.cc
  page/columns.cc
  fault_bands.cc
  page/html_report.cc
  operations_table.cc
  progress.cc
  proofs.cc
  terminal.cc
  text.cc
  story/counts.cc
  story/origin.cc
  story/replica_life.cc
  story/output.cc
  story/phrases.cc
  story/story.cc
  story/subject.cc
  story/trace.cc)
