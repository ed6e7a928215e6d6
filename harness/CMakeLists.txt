# Hosts, systems under test, the runner, and the program `harness`.
add_subdirectory(base)
add_subdirectory(hosts)
add_subdirectory(sim)
add_subdirectory(systems)
add_subdirectory(web)

add_library(harness_maelstrom_process STATIC maelstrom/line_process.cc)
target_link_libraries(harness_maelstrom_process PUBLIC harness_base PRIVATE fmt::fmt)

add_library(harness_mend STATIC mend/channel.cc mend/isolated_part.cc mend/part_process.cc)
target_link_libraries(harness_mend PUBLIC harness_base PRIVATE node_runtime fmt::fmt)

add_library(harness_lib STATIC
  cli/check_flags.cc
  cli/workers.cc
  maelstrom/cluster.cc
  maelstrom/dialect.cc
  maelstrom/message_log.cc
  maelstrom/services.cc
  maelstrom/simulated.cc
  report/check_progress.cc
  report/columns.cc
  report/fault_bands.cc
  report/html_report.cc
  fuzz/anomalies.cc
  fuzz/campaign.cc
  fuzz/play.cc
  fuzz/repeat.cc
  fuzz/repeatable.cc
  fuzz/shrink.cc
  fuzz/swarm.cc
  fuzz/children.cc
  lab/answers.cc
  lab/attempt.cc
  lab/cgroups.cc
  lab/costs.cc
  lab/exercise.cc
  lab/grader.cc
  lab/run_apart.cc
  lab/sandbox.cc
  lab/submission.cc
  lab/work.cc
  report/operations_table.cc
  report/progress.cc
  report/proofs.cc
  report/terminal.cc
  report/text.cc
  run/artifacts.cc
  run/catching_up.cc
  run/clients.cc
  run/phases.cc
  run/duration.cc
  run/event_loop.cc
  run/faults.cc
  run/hosts_thread.cc
  run/members.cc
  run/node_log.cc
  run/operations.cc
  run/pacing.cc
  run/plan.cc
  run/probe.cc
  run/convergence.cc
  run/recorder.cc
  run/replicas.cc
  run/report_facts.cc
  run/routes.cc
  run/run.cc
  run/run_flags.cc
  run/schedule_file.cc
  run/settings.cc
  run/shell.cc
  run/signals.cc
  run/store.cc
  run/tables.cc
  story/counts.cc
  story/origin.cc
  story/replica_life.cc
  story/output.cc
  story/phrases.cc
  story/story.cc
  story/subject.cc
  story/trace.cc
  sim/redis.cc
  sim/redis_host.cc
  sim/sim_connection.cc
  sim/sim_hosts.cc
  sim/sim_loop.cc
  sim/simulation.cc
  dashboard/dashboard.cc
  dashboard/up.cc
  dashboard/watch.cc
  http/listener.cc
  http/server.cc
  serve/runs.cc
  serve/site.cc
  run/final_reads.cc
  run/write_probe.cc
  maelstrom/own_timers.cc
  maelstrom/topology.cc
  maelstrom/message_picture.cc)
target_link_libraries(harness_lib
  PUBLIC harness_hosts harness_systems harness_world harness_web nemesis workloads checkers
  PRIVATE harness_maelstrom_process harness_mend node_runtime PkgConfig::libevent PkgConfig::tomlplusplus nlohmann_json::nlohmann_json fmt::fmt Threads::Threads)

# What the lab hands on: grades, the students' export, autograders.
add_library(harness_lab_output STATIC lab/bundle.cc lab/grade_formats.cc lab/handout.cc)
target_link_libraries(harness_lab_output PUBLIC harness_lib PRIVATE fmt::fmt)

find_package(rapidcheck REQUIRED CONFIG)
add_library(harness_reconcile STATIC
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
target_link_libraries(harness_reconcile PUBLIC harness_base node_core nlohmann_json::nlohmann_json PRIVATE rapidcheck fmt::fmt)

add_library(harness_explore STATIC explore/explore.cc explore/tiny_world.cc)
target_link_libraries(harness_explore PUBLIC harness_world PRIVATE nlohmann_json::nlohmann_json fmt::fmt)

# The command line; a library, so that tests build a harness that has more in its tables.
add_library(harness_cli STATIC
  bench/bench.cc
  bench/beside.cc
  bench/checkers.cc
  bench/cluster.cc
  bench/collections.cc
  bench/command.cc
  bench/corpus.cc
  bench/efficiency.cc
  bench/files.cc
  bench/formats.cc
  bench/histories.cc
  bench/load.cc
  bench/maelstrom.cc
  bench/node.cc
  bench/overload.cc
  bench/report.cc
  bench/ring.cc
  bench/scale.cc
  bench/sim.cc
  bench/sla.cc
  bench/transactions.cc
  bench/versions.cc
  cli/allocator.cc
  cli/check.cc
  cli/child.cc
  cli/command_line.cc
  cli/completion.cc
  cli/convert.cc
  cli/explore.cc
  cli/fuzz.cc
  cli/grammar.cc
  cli/lab.cc
  cli/list.cc
  cli/manual.cc
  cli/matrix.cc
  cli/placement.cc
  cli/program.cc
  cli/reconcile.cc
  cli/run.cc
  cli/serve.cc
  cli/shrink.cc
  cli/story.cc
  cli/target.cc
  cli/text.cc
  cli/up.cc
  cli/exports.cc
  cli/test.cc
  cli/reconcile_report.cc
  bench/reconcile.cc)
target_compile_definitions(harness_cli PRIVATE DYNAMOCS_VERSION="${PROJECT_VERSION}")
target_link_libraries(harness_cli
  PUBLIC harness_lib harness_explore harness_reconcile node_core nlohmann_json::nlohmann_json
  PRIVATE harness_lab_output CLI11::CLI11 fmt::fmt)

add_executable(harness main.cc)
target_link_libraries(harness PRIVATE harness_cli)
allocate_by_jemalloc(harness)
