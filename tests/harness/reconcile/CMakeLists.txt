add_executable(reconcile_test applications_test.cc edit_models_test.cc library_test.cc reconcile_test.cc)
target_link_libraries(reconcile_test PRIVATE harness_reconcilers GTest::gmock GTest::gtest_main)
discover_tests(reconcile_test)

# For reconcile_test.py.
add_executable(counter_starter ${CMAKE_SOURCE_DIR}/docs/examples/reconcile/counter.cc)
target_link_libraries(counter_starter PRIVATE nlohmann_json::nlohmann_json)
set_target_properties(counter_starter PROPERTIES DISABLE_PRECOMPILE_HEADERS ON) # as its readers compile it
