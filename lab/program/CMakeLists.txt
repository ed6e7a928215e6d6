# The program behind `harness lab`.
add_harness(harness-lab
  answers.cc
  attempt.cc
  bundle.cc
  cgroups.cc
  code.cc
  copies.cc
  cost_story.cc
  costs.cc
  exercise.cc
  failure_page.cc
  feedback.cc
  fingerprint.cc
  function_stories.cc
  grade_formats.cc
  grader.cc
  handout.cc
  includes.cc
  languages.cc
  limited_run.cc
  main.cc
  pages.cc private_seed.cc
  run_stories.cc
  sandbox.cc
  schedules.cc
  screen.cc
  stages.cc
  submission.cc
  turn_stories.cc
  variant.cc
  work.cc)
target_link_libraries(harness-lab PRIVATE harness_reconcile_command PkgConfig::tomlplusplus)
compile_as(cold harness-lab)
