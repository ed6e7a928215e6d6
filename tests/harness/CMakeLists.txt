add_subdirectory(base)
add_subdirectory(cli)
add_subdirectory(hosts/injector)
add_subdirectory(dynamo/explore)
add_subdirectory(search/fuzz)
add_subdirectory(hosts/local)
add_subdirectory(hosts/ssh)
add_subdirectory(simulation/maelstrom)
add_subdirectory(search/placement)
add_subdirectory(reconcile)
add_subdirectory(systems)
add_subdirectory(virtual_time)

add_executable(harness_test
  session/check_flags_test.cc
  session/parallel/workers_test.cc
  session/session_test.cc
  report/advice_test.cc
  report/check_progress_test.cc
  dynamo/search/anomalies_test.cc
  search/fuzz/campaign_test.cc
  search/fuzz/drawn_runs_test.cc
  search/shrink/legal_test.cc
  search/fuzz/programs_test.cc
  search/fuzz/failure_test.cc
  search/fuzz/repeat_test.cc
  search/shrink/shrink_test.cc
  session/parallel/children_test.cc
  simulation/maelstrom/dialect_test.cc
  simulation/maelstrom/message_log_test.cc
  simulation/maelstrom/services_test.cc
  report/fault_bands_test.cc
  report/findings_test.cc
  report/page/html_report_test.cc
  report/progress_test.cc
  report/proofs_test.cc
  report/terminal_test.cc
  report/text_test.cc
  session/results/artifacts_test.cc
  run/clients_test.cc
  base/duration_test.cc
  run/fakes.cc
  run/faults_test.cc
  run/node_log_test.cc
  run/outcomes_test.cc
  run/redirects_test.cc
  run/pacing_test.cc
  run/convergence_test.cc
  run/recorder_test.cc
  run/routes_test.cc
  settings/settings_test.cc
  settings/hosts_flags_test.cc
  settings/foreign_store_test.cc
  session/results/store_test.cc
  dynamo/simulation/audit_test.cc
  simulation/world/client_driven_test.cc
  simulation/world/event_queue_test.cc
  dynamo/simulation/redis_host_test.cc
  dynamo/simulation/redis_test.cc
  ../node/runtime/redis_server.cc
  simulation/world/simulated_run_test.cc
  report/story/messages_test.cc
  report/story/node_states_test.cc
  report/story/origin_test.cc
  systems/replies.cc
  browser/http/server_test.cc
  serve/runs_test.cc
  simulation/world/measured_faults_test.cc)
target_compile_definitions(harness_test PRIVATE HISTORIES_DIR="${CMAKE_SOURCE_DIR}/tests/checkers/histories"
  EXAMPLES="${CMAKE_SOURCE_DIR}/docs/examples" PROGRAMS="${CMAKE_SOURCE_DIR}/tests/harness/search/fuzz")
target_link_libraries(harness_test PRIVATE harness_search PkgConfig::hiredis PkgConfig::libevent fmt::fmt nlohmann_json::nlohmann_json
  GTest::gmock GTest::gtest_main)
allocate_by_jemalloc(harness_test)
if(DYNAMOCS_SANITIZE_THREADS) # only these start threads: parallel checkers, and the recorder's writer
  gtest_discover_tests(harness_test DISCOVERY_TIMEOUT 120 TEST_FILTER Workers.*:CheckProgress*:Recorder* PROPERTIES LABELS threads)
else()
  discover_tests(harness_test)
endif()
