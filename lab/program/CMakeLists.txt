# The program behind `harness lab`.
add_harness(harness-lab
  answers.cc
  attempt.cc
  bundle.cc
  cgroups.cc
  code.cc
  costs.cc
  exercise.cc
  grade_formats.cc
  grader.cc
  handout.cc
  limited_run.cc
  main.cc
  sandbox.cc
  stages.cc
  submission.cc
  work.cc)
target_link_libraries(harness-lab PRIVATE harness_reconcile_command PkgConfig::tomlplusplus)
compile_as(cold harness-lab)
