find_package(GTest REQUIRED)
find_package(rapidcheck REQUIRED CONFIG)
include(GoogleTest)

# After the build each test program is asked to list its tests, which can take long on a busy machine.
macro(discover_tests)
  gtest_discover_tests(${ARGV} DISCOVERY_TIMEOUT 120)
endmacro()

# Tests build faster with little optimisation. The code under test keeps the optimisation with which it ships.
add_compile_options(${LIGHT_OPTIMISATION})

foreach(folder setup install architecture docs node checkers fuzz workloads nemesis harness lab liars schedules system
    clients web)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
    add_subdirectory(${folder})
  endif()
endforeach()

# Under sanitizers the tests spend their time in these libraries. Optimising them takes less time than it saves.
if(DYNAMOCS_SANITIZE AND CMAKE_BUILD_TYPE STREQUAL Debug)
  foreach(library node_core harness_world node_sim checkers history_formats)
    target_compile_options(${library} PRIVATE -O1)
  endforeach()
  link_first(node_sim)
endif()
