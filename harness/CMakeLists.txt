# Hosts, systems under test, the runner, and the program `harness`.

# What a run needs. The command line is a library, so that tests can build a harness with more faults and workloads.
add_library(harness_lib STATIC)
target_link_libraries(harness_lib
  PUBLIC harness_hosts harness_systems harness_world harness_vtime harness_web nemesis workloads checkers
  PRIVATE node_runtime PkgConfig::libevent fmt::fmt Threads::Threads)

add_library(harness_cli STATIC)
target_link_libraries(harness_cli PUBLIC harness_lib PRIVATE CLI11::CLI11 fmt::fmt)
optimise_lightly(harness_cli)

# What only the searches, the lab and the benchmarks need.
add_library(harness_search STATIC)
target_link_libraries(harness_search PUBLIC harness_lib PRIVATE nlohmann_json::nlohmann_json fmt::fmt)

find_package(rapidcheck REQUIRED CONFIG)
add_library(harness_reconcile STATIC)
target_link_libraries(harness_reconcile PUBLIC harness_base node_core nlohmann_json::nlohmann_json PRIVATE rapidcheck fmt::fmt)

add_library(harness_lab STATIC)
target_link_libraries(harness_lab PUBLIC harness_search PRIVATE PkgConfig::tomlplusplus nlohmann_json::nlohmann_json fmt::fmt)
optimise_lightly(harness_lab)

add_library(harness_bench STATIC)
target_link_libraries(harness_bench PUBLIC harness_search harness_reconcile PRIVATE nlohmann_json::nlohmann_json fmt::fmt)

add_library(harness_more_commands OBJECT)
target_compile_definitions(harness_more_commands PRIVATE DYNAMOCS_VERSION="${PROJECT_VERSION}")
target_link_libraries(harness_more_commands PUBLIC harness_cli harness_lab harness_bench PRIVATE CLI11::CLI11 fmt::fmt)
optimise_lightly(harness_more_commands)

# The folders, in the order of their layers. Each lists its own sources.
foreach(folder base vtime faults web mend hosts systems settings report run sim maelstrom browser session search lab bench cli)
  add_subdirectory(${folder})
endforeach()

function(add_harness name commands)
  add_executable(${name} main.cc)
  target_link_libraries(${name} PRIVATE ${commands})
  optimise_lightly(${name})
  allocate_by_jemalloc(${name})
  add_dependencies(${name} harness-faults)
endfunction()

add_harness(harness harness_more_commands)
add_dependencies(harness harness-agent)
# The same program without searches, lab and benchmarks. bin/harness builds only this one until more is asked for.
add_harness(harness-basic harness_cli)
