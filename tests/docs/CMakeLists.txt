# The code in the documents is extracted unchanged, compiled and run.

# Writes the block of C++ in `document` whose first line begins with `// FIRST` to `file`.
function(take_out document first file)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${document})
  file(READ ${document} text)
  string(FIND "${text}" "```cpp\n// ${first}" start)
  if(start EQUAL -1)
    message(FATAL_ERROR "${document} has no block of C++ that begins with // ${first}")
  endif()
  math(EXPR start "${start} + 7")
  string(SUBSTRING "${text}" ${start} -1 text)
  string(FIND "${text}" "\n```" end)
  math(EXPR end "${end} + 1")
  string(SUBSTRING "${text}" 0 ${end} text)
  file(GENERATE OUTPUT ${file} CONTENT "${text}")
endfunction()

set(guide ${CMAKE_SOURCE_DIR}/docs/inside/write-a-checker.md)
set(out ${CMAKE_CURRENT_BINARY_DIR})
take_out(${guide} "checkers/growing_ids.cc" ${out}/growing_ids.cc)
take_out(${guide} "tests/checkers/growing_ids_test.cc" ${out}/growing_ids_test.cc)
take_out(${guide} "judge.cc" ${out}/judge.cc)

add_executable(docs_test write_a_checker_test.cc ${out}/growing_ids.cc ${out}/growing_ids_test.cc)
target_compile_definitions(docs_test PRIVATE CHECKER="${out}/growing_ids.cc" JUDGE="$<TARGET_FILE:docs_judge>"
  HISTORIES_DIR="${CMAKE_SOURCE_DIR}/tests/checkers/histories")
target_link_libraries(docs_test PRIVATE checkers GTest::gtest_main)
discover_tests(docs_test)

add_executable(docs_judge ${out}/judge.cc)
target_link_libraries(docs_judge PRIVATE checkers)
add_dependencies(docs_test docs_judge)

# A harness with the fault, the workload and the kind of data of docs/inside/extending.md in its tables.
set(guide ${CMAKE_SOURCE_DIR}/docs/inside/extending.md)
take_out(${guide} "nemesis/faults/loose_cable.cc" ${out}/loose_cable.cc)
take_out(${guide} "workloads/likes.cc" ${out}/likes.cc)
take_out(${guide} "checkers/kinds/stack.cc" ${out}/stack_rules.cc)
take_out(${guide} "workloads/stack.cc" ${out}/stack.cc)

# Inserts `line` after the line `before` in the variable `table`. The document must show `line` in a block of its own.
function(add_line table before line)
  file(READ ${guide} document)
  string(FIND "${document}" "```cpp\n${line}\n```" said)
  string(FIND "${${table}}" "${before}\n" place)
  if(said EQUAL -1 OR place EQUAL -1)
    message(FATAL_ERROR "${guide} does not tell the line '${line}', or there is no line '${before}' for it to follow")
  endif()
  string(REPLACE "${before}\n" "${before}\n${line}\n" ${table} "${${table}}")
  set(${table} "${${table}}" PARENT_SCOPE)
endfunction()

foreach(folder nemesis workloads)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/${folder}/all.cc)
  file(READ ${CMAKE_SOURCE_DIR}/${folder}/all.cc ${folder}_table)
endforeach()
add_line(nemesis_table "Nemesis disk();" "Nemesis loose_cable();")
add_line(nemesis_table "      faults::disk()," "      faults::loose_cable(),")
add_line(workloads_table "WorkloadInfo set();" "WorkloadInfo likes();")
add_line(workloads_table "      set()," "      likes(),")
add_line(workloads_table "WorkloadInfo set();" "WorkloadInfo stack();")
add_line(workloads_table "      set()," "      stack(),")
# The new kind comes last, so the libraries need not be compiled again: only the two tables of kinds are.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/checkers/kinds.def)
file(READ ${CMAKE_SOURCE_DIR}/checkers/kinds.def kinds_table)
add_line(kinds_table "KIND(kOther, other)" "KIND(kStack, stack)")
file(GENERATE OUTPUT ${out}/include/checkers/kinds.def CONTENT "${kinds_table}")
file(GENERATE OUTPUT ${out}/nemeses.cc CONTENT "${nemesis_table}")
file(GENERATE OUTPUT ${out}/workloads.cc CONTENT "${workloads_table}")

add_executable(docs_harness ${CMAKE_SOURCE_DIR}/harness/main.cc
  ${out}/loose_cable.cc ${out}/likes.cc ${out}/nemeses.cc ${out}/workloads.cc
  ${out}/stack_rules.cc ${out}/stack.cc ${CMAKE_SOURCE_DIR}/checkers/kinds/all.cc ${CMAKE_SOURCE_DIR}/workloads/kinds.cc)
target_include_directories(docs_harness BEFORE PRIVATE ${out}/include)
target_link_libraries(docs_harness PRIVATE harness_cli)
# The code of the documents must compile with the includes that it shows.
set_target_properties(docs_test docs_judge docs_harness PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)

# These tests run only in build/release: other builds may lack the programs, and would show nothing new.
if(CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/release")
  add_test(NAME Extending.TheFaultAndTheWorkloadOfTheGuideRun
    COMMAND docs_harness run --sim --workload likes --nemesis loose-cable --time-limit 10s --seed 1 --store extended)
  # The new fault and workload are useful: they expose a store that counts retries twice. The checkers need no change
  # for that.
  add_test(NAME Extending.TheyFindAPlantedBug
    COMMAND docs_harness run --sim --workload likes --nemesis loose-cable,drop-acks --time-limit 10s --seed 1
            --bug double-increment --store extended-bug)
  set_tests_properties(Extending.TheyFindAPlantedBug PROPERTIES PASS_REGULAR_EXPRESSION "INVALID +counter")
  # Redis keeps the stacks. With RPOP in place of LPOP they are queues, which must be noticed.
  foreach(end LPOP RPOP)
    configure_file(stack.toml.in ${end}.toml)
    add_test(NAME Extending.TheStacksOfTheGuideAreCheckedWith${end}
      COMMAND docs_harness run --target ${out}/${end}.toml --time-limit 1s --seed 1 --store extended-${end})
  endforeach()
  set_tests_properties(Extending.TheStacksOfTheGuideAreCheckedWithRPOP PROPERTIES PASS_REGULAR_EXPRESSION "INVALID +linearizable")
endif()
