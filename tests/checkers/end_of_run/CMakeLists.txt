# Tests of the checkers that judge after all faults have ended: durability, recovery, and that every promise was judged.
add_executable(end_of_run_test ../scenario.cc coverage_test.cc durability_test.cc election_test.cc
  exemptions_test.cc guarantees_test.cc quiet_writes_test.cc recovery_test.cc removals_test.cc)
target_link_libraries(end_of_run_test PRIVATE checkers GTest::gtest_main)
discover_tests(end_of_run_test)
