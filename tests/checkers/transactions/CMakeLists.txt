add_executable(transactions_test
  all_orders.cc
  anomalies_test.cc
  isolation_test.cc
  long_histories_test.cc
  runs_test.cc
  stores.cc
  verdicts_test.cc
  version_orders.cc
  ../scenario.cc)
target_compile_definitions(transactions_test PRIVATE CORPUS_DIR="${CMAKE_CURRENT_SOURCE_DIR}/../corpus")
target_link_libraries(transactions_test PRIVATE checkers GTest::gtest_main)
allocate_by_jemalloc(transactions_test)
discover_tests(transactions_test)
# The same tests on many more histories, for `bin/test --long`.
add_test(NAME Isolation.IsDecidedRightlyOnManyHistories COMMAND transactions_test --gtest_filter=Isolation.*)
set_tests_properties(Isolation.IsDecidedRightlyOnManyHistories PROPERTIES LABELS long COST 70 ENVIRONMENT ORACLE_CASES=5000
                     TIMEOUT 3600)
