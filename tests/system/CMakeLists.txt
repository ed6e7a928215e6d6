# Tests of the programs as people use them: real processes, real namespaces, real iptables rules.
add_executable(system_test
  program.cc
  snapshots_test.cc
  standing_cluster.cc
  symmetry_test.cc
  targets_test.cc
  runs_test.cc
  schedules_test.cc
  story_test.cc
  stored_test.cc
  check_test.cc
  nemeses_test.cc
  partition_test.cc
  live_test.cc
  redis_tools_test.cc
  divergence_test.cc
  ways_out_test.cc
  bad_input_test.cc
  virtual_time_test.cc
  runaway_nodes_test.cc
  maelstrom_test.cc)
target_link_libraries(system_test PRIVATE harness_vtime harness_systems harness_hosts checkers GTest::gtest_main PkgConfig::hiredis
  fmt::fmt nlohmann_json::nlohmann_json)
# An example from docs/examples that must be compiled before it can run.
add_executable(lin_kv ${CMAKE_SOURCE_DIR}/docs/examples/maelstrom/lin_kv.cc)
target_link_libraries(lin_kv PRIVATE nlohmann_json::nlohmann_json)
set_target_properties(lin_kv PROPERTIES DISABLE_PRECOMPILE_HEADERS ON) # as its readers compile it
target_compile_definitions(system_test PRIVATE
  LIN_KV="$<TARGET_FILE:lin_kv>"
  EXAMPLES="${CMAKE_SOURCE_DIR}/docs/examples"
  LIARS="${CMAKE_SOURCE_DIR}/tests/liars"
  RESTRICTED="${CMAKE_SOURCE_DIR}/tests/lab/restricted.py"
  SCHEDULES="${CMAKE_SOURCE_DIR}/tests/schedules"
  STORED="${CMAKE_SOURCE_DIR}/tests/stored"
  HARNESS_PROGRAM="$<TARGET_FILE:harness>" NODE_PROGRAM="$<TARGET_FILE:dynamo-node>")
add_dependencies(system_test harness dynamo-node lin_kv)

# Each test starts a cluster of its own.
discover_tests(system_test LABELS system TIMEOUT 180)

add_executable(export_test export_test.cc program.cc)
target_link_libraries(export_test PRIVATE workloads GTest::gtest_main nlohmann_json::nlohmann_json)
target_compile_definitions(export_test PRIVATE EXAMPLES="${CMAKE_SOURCE_DIR}/docs/examples"
  HARNESS_PROGRAM="$<TARGET_FILE:harness>" NODE_PROGRAM="$<TARGET_FILE:dynamo-node>")
add_dependencies(export_test harness dynamo-node)
discover_tests(export_test LABELS system TIMEOUT 180)

# Runs the commands that node/operating.md gives to operators.
add_test(NAME Operating.TheCommandsOfThePageDoWhatItSays
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/operating_test.sh $<TARGET_FILE:dynamo-node> ${CMAKE_SOURCE_DIR}/node/operating.md)
set_tests_properties(Operating.TheCommandsOfThePageDoWhatItSays PROPERTIES LABELS system TIMEOUT 300)
