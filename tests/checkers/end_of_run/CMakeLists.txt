# What is judged when all faults are over: durability, recovery, and that no promise went unjudged.
add_executable(end_of_run_test ../scenario.cc coverage_test.cc durability_test.cc recovery_test.cc)
target_link_libraries(end_of_run_test PRIVATE checkers GTest::gtest_main)
discover_tests(end_of_run_test)
