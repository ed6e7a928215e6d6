add_executable(checkers_test
  collections/cart_property_test.cc
  collections/growing_set_test.cc
  collections/queue_test.cc
  corpus_test.cc
  counter/counter_interval_test.cc
  counter/counter_property_test.cc
  counter/traceable_test.cc
  common/disk_test.cc
  common/effects_test.cc
  figures_test.cc
  formats/edn_history_test.cc
  formats/edn_test.cc
  formats/every_format_test.cc
  formats/json_lines_test.cc
  formats/json_test.cc
  formats/log_test.cc
  formats/property_test.cc
  formats/rows_test.cc
  from_elsewhere_test.cc
  jepsen_cases_test.cc
  findings/findings_test.cc
  judge/conclusion_test.cc
  judge/judge_test.cc
  known_verdicts_test.cc
  linear/brute_force.cc
  linear/list_append_property_test.cc
  linear/mismatches_test.cc
  common/operations_test.cc
  oracle_cases.cc
  base/packed_test.cc
  judge/promises_test.cc
  staleness/reads_test.cc
  random_siblings.cc
  siblings/register_property_test.cc
  replicas/replicas_test.cc
  reports_test.cc
  scenario.cc
  sessions/causal_test.cc
  sessions/sessions_test.cc
  sessions/shared_clocks_test.cc
  collections/set_property_test.cc
  siblings/siblings_property_test.cc
  common/data_type_test.cc
  base/value_test.cc
  common/looks_test.cc
  collections/log_test.cc
  collections/watch_test.cc
  collections/kafka_test.cc)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS corpus/synthetic.tar.xz)
file(ARCHIVE_EXTRACT INPUT ${CMAKE_CURRENT_SOURCE_DIR}/corpus/synthetic.tar.xz DESTINATION ${CMAKE_CURRENT_BINARY_DIR})
target_compile_definitions(checkers_test PRIVATE HISTORIES_DIR="${CMAKE_CURRENT_SOURCE_DIR}/histories"
  CORPUS_DIR="${CMAKE_CURRENT_SOURCE_DIR}/corpus" UNPACKED_DIR="${CMAKE_CURRENT_BINARY_DIR}")
target_link_libraries(checkers_test PRIVATE checkers nlohmann_json::nlohmann_json rapidcheck rapidcheck_gtest GTest::gtest_main)
allocate_by_jemalloc(checkers_test)
discover_tests(checkers_test)
add_subdirectory(end_of_run)
add_subdirectory(linear)
add_subdirectory(transactions)
add_subdirectory(weak)
add_subdirectory(damaged)

add_test(NAME Edn.IsReadByClojureAsJepsenReadsIt
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/formats/read_by_clojure.sh $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}
          ${CMAKE_CURRENT_BINARY_DIR}/synthetic)
set_tests_properties(Edn.IsReadByClojureAsJepsenReadsIt PROPERTIES SKIP_RETURN_CODE 77 LABELS slow TIMEOUT 300)

# The same comparisons with brute force on more cases: for `bin/test --long`.
add_test(NAME checkers_against_brute_force
  COMMAND checkers_test
          --gtest_filter=Watches.*:GrowingSet.*:Queue.*:TotalQueue.*:UniqueIds.*:Siblings.*:DifferingKeys.*:Causal.*:Sessions.*:Live.*:Reads.*:Staleness.*:CounterFromElsewhere.*:Packed.*:Stats.*:Availability.*)
set_tests_properties(checkers_against_brute_force PROPERTIES ENVIRONMENT ORACLE_CASES=30000 LABELS long TIMEOUT 3600
  COST 60)
add_test(NAME checkers_against_definitions
  COMMAND checkers_test --gtest_filter=Cart*:Sets.*:Register*:CounterReads.*:CounterFinals.*)
set_tests_properties(checkers_against_definitions PROPERTIES ENVIRONMENT ORACLE_CASES=30000 LABELS long
                     TIMEOUT 3600)
