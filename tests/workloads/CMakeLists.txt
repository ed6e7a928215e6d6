add_executable(workloads_test
  cart_test.cc
  coordination_test.cc
  counter_test.cc
  drive.cc
  key_pool_test.cc
  meeting_test.cc
  operation_words_test.cc
  register_test.cc
  transactions_test.cc
  workload_test.cc)
target_link_libraries(workloads_test PRIVATE workloads GTest::gtest_main)
discover_tests(workloads_test TIMEOUT 300) # with sanitizers, one of them takes 20 s of processor time
