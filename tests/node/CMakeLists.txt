# Helpers for writing scenarios in the harness's simulated world.
add_library(node_sim STATIC
  sim/answer.cc
  sim/changing.cc
  sim/cluster.cc
  sim/dump.cc
  sim/route_client.cc)
target_link_libraries(node_sim PUBLIC harness_world GTest::gtest PRIVATE nlohmann_json::nlohmann_json)

add_executable(node_test
  base/histogram_test.cc
  base/timers_test.cc
  causality/causality_properties_test.cc
  coordinator/invariants_test.cc
  membership/profiles_test.cc
  published/reconciliation_test.cc
  published/staleness_test.cc
  replica/read_guard_test.cc
  replica/tree_test.cc
  ring/assignment_test.cc
  ring/ring_test.cc
  scenarios/agreement_test.cc
  scenarios/antientropy_test.cc
  scenarios/availability_test.cc
  scenarios/backup_test.cc
  scenarios/behind_test.cc
  scenarios/bounds_test.cc
  scenarios/cart_test.cc
  scenarios/connection_test.cc
  scenarios/cost_test.cc
  scenarios/counter_test.cc
  scenarios/durability_test.cc
  scenarios/first_node_test.cc
  scenarios/front_test.cc
  scenarios/handoff_test.cc
  scenarios/identity_test.cc
  scenarios/linear_test.cc
  scenarios/liveness_test.cc
  scenarios/membership_test.cc
  scenarios/old_disk_test.cc
  scenarios/old_tables_test.cc
  scenarios/overload_test.cc
  scenarios/pipelining_test.cc
  scenarios/planted_bugs_test.cc
  scenarios/protocol_test.cc
  scenarios/quorum_test.cc
  scenarios/rare_paths_test.cc
  scenarios/recovery_test.cc
  scenarios/routing_test.cc
  scenarios/set_test.cc
  scenarios/siblings_test.cc
  scenarios/sick_node_test.cc
  scenarios/sloppy_read_test.cc
  scenarios/slow_link_test.cc
  scenarios/tombstone_test.cc
  scenarios/transfer_test.cc
  sim/sim_test.cc
  wire/greeting_test.cc
  wire/message_bytes_test.cc
  wire/resp3_test.cc
  wire/wire_properties_test.cc)
target_link_libraries(node_test PRIVATE node_sim nlohmann_json::nlohmann_json GTest::gtest_main rapidcheck)
allocate_by_jemalloc(node_test)
target_compile_definitions(node_test PRIVATE SOURCE_ROOT="${CMAKE_SOURCE_DIR}")
discover_tests(node_test)
# The scenarios once more on a ring of equal partitions. It skips the scenarios that count tokens,
# or that need a combination of homes which such a ring does not have.
string(JOIN ":" on_both_rings QuorumTest.* HandoffTest.* AntiEntropyTest.* DurabilityTest.* RecoveryTest.* ReadRepair.*
       CartTest.* CounterTest.* SetTest.* SiblingsTest.* LinearTest.* LivenessTest.* Membership.* Transfer.* OldTables.*
       -QuorumTest.AHintThatWasRefused* Membership.RebalancingEvens* LivenessTest.SLOW_WithoutFaults*
       AntiEntropyTest.SLOW_MoreThanOne*)
gtest_discover_tests(node_test DISCOVERY_TIMEOUT 120 TEST_FILTER ${on_both_rings} TEST_SUFFIX " (equal ring)"
  PROPERTIES LABELS slow ENVIRONMENT DYNAMO_RING=equal:256)

add_executable(node_model_test
  model/client.cc
  model/model.cc
  model/model_test.cc
  model/plan.cc
  model/stores.cc
  runtime/client.cc
  runtime/redis_server.cc)
target_link_libraries(node_model_test PRIVATE node_sim node_runtime PkgConfig::hiredis GTest::gtest_main rapidcheck)
target_compile_definitions(node_model_test PRIVATE DYNAMO_NODE="$<TARGET_FILE:dynamo-node>")
allocate_by_jemalloc(node_model_test)
add_dependencies(node_model_test dynamo-node)
discover_tests(node_model_test)

add_subdirectory(runtime)
