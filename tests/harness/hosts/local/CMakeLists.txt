# System tests: they make namespaces and processes of their own, and leave nothing behind.
add_executable(parrot parrot.cc)
target_link_libraries(parrot PRIVATE fmt::fmt)

add_executable(hosts_test cleanup_test.cc faults_test.cc firewall_test.cc hosts_fixture.cc network_test.cc refusal_test.cc)
target_link_libraries(hosts_test PRIVATE harness_hosts GTest::gtest_main)
target_compile_definitions(hosts_test PRIVATE PARROT_PROGRAM="$<TARGET_FILE:parrot>")
add_dependencies(hosts_test parrot)
# Each scenario runs in a process of its own, so that tests may run side by side.
discover_tests(hosts_test TIMEOUT 60)
