add_executable(weak_stores_test ../scenario.cc weak_run.cc weak_store.cc weak_stores_test.cc)
target_link_libraries(weak_stores_test PRIVATE workloads rapidcheck GTest::gtest_main)
if(CMAKE_BUILD_TYPE STREQUAL Release) # most of the time goes into the model
  target_compile_options(weak_stores_test PRIVATE -O2)
endif()
allocate_by_jemalloc(weak_stores_test)
discover_tests(weak_stores_test)
