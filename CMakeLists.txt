cmake_minimum_required(VERSION 4.4)
project(dynamocs VERSION 0.8.0 LANGUAGES CXX)

if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
  message(FATAL_ERROR "DynamoCS needs GCC 16, and ${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_VERSION}. "
    "cmake/toolchain.sh installs it.")
endif()

include(cmake/Optimisation.cmake)
if(NOT PROJECT_IS_TOP_LEVEL)
  include(cmake/Judge.cmake)
  return()
endif()

list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)
include(Options)
include(Libraries)

# Each folder may depend only on those above it. node/ shares no code with the next three; harness/ uses them all.
add_subdirectory(node)
add_subdirectory(checkers)
add_subdirectory(workloads)
add_subdirectory(nemesis)
add_subdirectory(harness)
add_subdirectory(lab/program)
add_subdirectory(tests/bench)

set(hot checkers history_formats node_core node_runtime harness_world)
set(warm workloads nemesis harness_base harness_vtime harness_servers harness_systems harness_lib harness_search harness_placement)
compile_as(warm ${warm} harness-faults)
foreach(library ${hot} ${warm} harness_bench harness_reconcile harness_reconcilers)
  link_first(${library})
endforeach()
link_first(harness_cli checkers_inner ${hot}) # or the warm libraries, which use the hot ones, would precede them
inline_eagerly(node_core node_runtime history_formats history_formats_inner harness_world)

if(DYNAMOCS_SANITIZE)
  target_sources(dynamo-node PRIVATE ${CMAKE_SOURCE_DIR}/cmake/node_sanitizer_defaults.cc)
endif()

include(Install)
include(Package)

if(DYNAMOCS_TESTS)
  enable_testing()
  add_subdirectory(tests)
elseif(DYNAMOCS_FUZZ)
  add_subdirectory(tests/fuzz)
endif()

include(Edited)
include(Precompiled)
