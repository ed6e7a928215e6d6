# Hosts, systems under test, the runner, and the program `harness`.

set(version_file ${CMAKE_CURRENT_BINARY_DIR}/version.cc)
add_custom_target(find_version BYPRODUCTS ${version_file} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} COMMENT "Finding the commit"
  COMMAND ${CMAKE_COMMAND} -D version=${PROJECT_VERSION} -D file=${version_file} -P cmake/version.cmake)
add_library(harness_version STATIC ${version_file})
set_target_properties(harness_version PROPERTIES UNITY_BUILD OFF DISABLE_PRECOMPILE_HEADERS ON)

# What a run needs.
add_library(harness_lib STATIC)
target_link_libraries(harness_lib
  PUBLIC harness_version harness_hosts harness_systems harness_world harness_vtime harness_web nemesis workloads checkers
  PRIVATE node_runtime PkgConfig::libevent fmt::fmt Threads::Threads)

# The searches.
add_library(harness_search STATIC)
target_link_libraries(harness_search PUBLIC harness_lib PRIVATE nlohmann_json::nlohmann_json fmt::fmt)

# The search of placements, and how to talk to a program in JSON.
add_library(harness_placement STATIC base/json_program.cc)
target_link_libraries(harness_placement PUBLIC harness_base nlohmann_json::nlohmann_json PRIVATE harness_hosts fmt::fmt)

# The command line is a library, so that the lab, the benchmarks and tests can build a harness with more in it.
add_library(harness_cli STATIC)
target_link_libraries(harness_cli PUBLIC harness_search harness_placement CLI11::CLI11 fmt::fmt)
compile_as(cold harness_cli)

# The folders, in the order of their layers. Each lists its own sources.
foreach(folder base pages virtual_time hosts systems settings report run simulation/world simulation/linux simulation/maelstrom
               browser session search dynamo serve cli)
  add_subdirectory(${folder})
endforeach()

# add_harness(NAME FILE…): a program with the commands of the harness.
function(add_harness name)
  add_executable(${name} ${ARGN})
  target_link_libraries(${name} PRIVATE harness_cli)
  allocate_by_jemalloc(${name})
  add_dependencies(${name} harness-faults harness-image)
endfunction()

add_harness(harness main.cc)
compile_as(cold harness)

add_subdirectory(reconcile)
add_subdirectory(reconcile_command)
