add_executable(systems_test
  attempts_test.cc
  client_test.cc
  dump_test.cc
  ../dynamo/system/dynamo_script_test.cc
  redis/redis_script_test.cc
  replies.cc
  program/answers_test.cc
  program/requests_test.cc
  resp_test.cc
  segregated_cart_test.cc
  servers.cc
  system_test.cc
  program/target_file_test.cc
  ../dynamo/system/dynamo_inspector_test.cc)
target_link_libraries(systems_test PRIVATE harness_systems PkgConfig::libevent fmt::fmt GTest::gtest_main)
discover_tests(systems_test TIMEOUT 60)
