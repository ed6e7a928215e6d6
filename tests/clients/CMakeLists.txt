# One test for each stock Redis client from Debian and npm. They run only in build/release: a sanitized node is slower,
# but answers the same.
if(CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/release")
  foreach(client IN ITEMS node-redis ioredis redis-py redis-cli)
    add_test(NAME Clients.${client}
             COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/client_test.sh ${client} $<TARGET_FILE:dynamo-node>)
    set_tests_properties(Clients.${client} PROPERTIES SKIP_RETURN_CODE 77 LABELS system)
  endforeach()
endif()
