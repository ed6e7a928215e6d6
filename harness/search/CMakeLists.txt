# `harness run --sim` needs these, to find out whether a program repeats.
target_sources(harness_lib PRIVATE fuzz/play.cc)
cold_sources(harness_lib fuzz/failure.cc fuzz/needs.cc fuzz/repeatable.cc)

target_sources(harness_search PRIVATE shrink/legal.cc)
cold_sources(harness_search
  debug/data_copy.cc
  debug/failure_site.cc
  debug/gdb.cc
  debug/post_mortem.cc
  fuzz/ageing.cc
  fuzz/calibration.cc
  fuzz/campaign.cc
  fuzz/causes.cc
  fuzz/compactions.cc
  fuzz/coverage.cc
  fuzz/episodes.cc
  fuzz/evidence.cc
  fuzz/finding.cc
  fuzz/known.cc
  fuzz/maelstrom_strategy.cc
  fuzz/memory.cc
  fuzz/merge.cc
  fuzz/moments.cc
  fuzz/naming.cc
  fuzz/origin.cc
  fuzz/pace.cc
  fuzz/recheck.cc
  fuzz/repeat.cc
  fuzz/replays.cc
  fuzz/run_effects.cc
  fuzz/search_file.cc
  fuzz/seed_report.cc
  fuzz/seed_set.cc
  fuzz/server_strategy.cc
  fuzz/shrinking.cc
  fuzz/stand_ins.cc
  fuzz/strategy.cc
  fuzz/swarm.cc
  fuzz/symptoms.cc
  shrink/removal.cc
  shrink/shrink.cc
  shrink/simplify.cc
  shrink/trial.cc)
target_sources(harness_placement PRIVATE
  placement/program_placement.cc
  placement/search.cc)
