add_executable(linear_test
  brute_force.cc
  containers_test.cc
  effort_test.cc
  linear_property_test.cc
  random_history.cc
  steps_test.cc)
target_link_libraries(linear_test PRIVATE checkers GTest::gtest_main)
allocate_by_jemalloc(linear_test)
discover_tests(linear_test)
# The same tests on many more histories, for `bin/test --long`.
add_test(NAME Linearizability.IsDecidedRightlyOnManyHistories COMMAND linear_test --gtest_filter=Linearizability.*IsDecidedRightly:Linearizability.*Agrees*)
set_tests_properties(Linearizability.IsDecidedRightlyOnManyHistories PROPERTIES LABELS long COST 100 ENVIRONMENT
                     ORACLE_CASES=40000 TIMEOUT 1800)
add_test(NAME Containers.AreDecidedRightlyOnManyHistories COMMAND linear_test --gtest_filter=Containers.*IsDecidedRightly)
set_tests_properties(Containers.AreDecidedRightlyOnManyHistories PROPERTIES LABELS long ENVIRONMENT ORACLE_CASES=30000
                     TIMEOUT 1800)

add_executable(blame_test blame_test.cc ../scenario.cc)
target_link_libraries(blame_test PRIVATE checkers GTest::gtest_main)
discover_tests(blame_test)
