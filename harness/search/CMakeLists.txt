target_sources(harness_lib PRIVATE
  fuzz/anomalies.cc
  fuzz/campaign.cc
  fuzz/play.cc
  fuzz/repeat.cc
  fuzz/repeatable.cc
  fuzz/shrink.cc
  fuzz/swarm.cc
  fuzz/children.cc)
target_sources(harness_reconcile PRIVATE
  placement/program_placement.cc
  placement/search.cc
  reconcile/generator.cc
  reconcile/json_program.cc
  reconcile/history.cc
  reconcile/laws.cc
  reconcile/map_model.cc
  reconcile/model.cc
  reconcile/node_reconciler.cc
  reconcile/plan.cc
  reconcile/program_reconciler.cc
  reconcile/replay.cc
  reconcile/search.cc
  reconcile/shrink.cc
  reconcile/states.cc
  reconcile/story.cc)
