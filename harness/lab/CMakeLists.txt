target_sources(harness_lib PRIVATE
  answers.cc
  attempt.cc
  cgroups.cc
  costs.cc
  exercise.cc
  grader.cc
  run_apart.cc
  sandbox.cc
  submission.cc
  work.cc)
