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
  bugs_test.cc
  check_test.cc
  nemeses_test.cc
  partition_test.cc
  live_test.cc
  redis_tools_test.cc
  divergence_test.cc
  ways_out_test.cc
  bad_input_test.cc
  databases_test.cc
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

# Each test starts a cluster of its own. Those whose name begins with Long are for `bin/test --long`.
discover_tests(system_test
  TEST_FILTER "-Long*:*/Long*"
  PROPERTIES LABELS system TIMEOUT 180)
discover_tests(system_test
  TEST_FILTER "Long*:*/Long*"
  TEST_SUFFIX " (long)"
  PROPERTIES LABELS long TIMEOUT 3600 COST 15)

add_executable(export_test export_test.cc program.cc)
target_link_libraries(export_test PRIVATE workloads GTest::gtest_main nlohmann_json::nlohmann_json)
target_compile_definitions(export_test PRIVATE EXAMPLES="${CMAKE_SOURCE_DIR}/docs/examples"
  HARNESS_PROGRAM="$<TARGET_FILE:harness>" NODE_PROGRAM="$<TARGET_FILE:dynamo-node>")
add_dependencies(export_test harness dynamo-node)
discover_tests(export_test PROPERTIES LABELS system TIMEOUT 180)

# Runs the commands that node/operating.md gives to operators.
add_test(NAME Operating.TheCommandsOfThePageDoWhatItSays
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/operating_test.sh $<TARGET_FILE:dynamo-node> ${CMAKE_SOURCE_DIR}/node/operating.md)
set_tests_properties(Operating.TheCommandsOfThePageDoWhatItSays PROPERTIES LABELS system TIMEOUT 300)

# What a person sees at a terminal of 80 columns. Once is enough: the text is the same in every build.
if(CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/release")
  find_package(Python3 COMPONENTS Interpreter REQUIRED)
  add_test(NAME Terminal.OutputFitsAndSlipsGetHelp
    COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/terminal_test.py $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/README.md)
  set_tests_properties(Terminal.OutputFitsAndSlipsGetHelp PROPERTIES LABELS system TIMEOUT 300)
  add_test(NAME Manners.OfAUnixProgram
    COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/manners_test.py $<TARGET_FILE:harness>)
  set_tests_properties(Manners.OfAUnixProgram PROPERTIES LABELS system TIMEOUT 180)
  foreach(part KeyValue Programs Workloads Long)
    add_test(NAME Models.${part}
      COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/models_test.py $<TARGET_FILE:harness> ${part})
  endforeach()
  set_tests_properties(Models.KeyValue Models.Programs Models.Workloads PROPERTIES LABELS system TIMEOUT 180)
  set_tests_properties(Models.Long PROPERTIES LABELS long TIMEOUT 900)
  set(explanations_test Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/explanations_test.py $<TARGET_FILE:harness>)
  add_test(NAME Failures.ExplainThemselves COMMAND ${explanations_test} Short)
  set_tests_properties(Failures.ExplainThemselves PROPERTIES LABELS system TIMEOUT 300)
  add_test(NAME "Failures.ExplainThemselves (long)" COMMAND ${explanations_test} Long)
  set_tests_properties("Failures.ExplainThemselves (long)" PROPERTIES LABELS long TIMEOUT 3600)
  set(workloads_test Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/workloads_test.py $<TARGET_FILE:harness>)
  add_test(NAME Workloads.OfTargetFiles COMMAND ${workloads_test} Short)
  set_tests_properties(Workloads.OfTargetFiles PROPERTIES LABELS system TIMEOUT 180)
  add_test(NAME "Workloads.OnRealStores (long)" COMMAND ${workloads_test} Long)
  set_tests_properties(Workloads.OfTargetFiles "Workloads.OnRealStores (long)" PROPERTIES SKIP_REGULAR_EXPRESSION "\nOK .skipped=")
  set_tests_properties("Workloads.OnRealStores (long)" PROPERTIES LABELS long TIMEOUT 3600 COST 200)
endif()
