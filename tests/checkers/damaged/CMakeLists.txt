add_executable(damaged_test damage.cc collections_test.cc logs_test.cc registers_test.cc transactions_test.cc
  ../scenario.cc ../transactions/all_orders.cc ../transactions/stores.cc ../transactions/version_orders.cc)
target_link_libraries(damaged_test PRIVATE checkers GTest::gtest_main)
allocate_by_jemalloc(damaged_test)
discover_tests(damaged_test)
# The same tests on many more histories, for `bin/test --long`.
add_test(NAME checkers_against_damaged_histories COMMAND damaged_test)
set_tests_properties(checkers_against_damaged_histories PROPERTIES LABELS long ENVIRONMENT ORACLE_CASES=2000 TIMEOUT 3600)
