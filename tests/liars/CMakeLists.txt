# One test for each row of table.py, which lists stores that lie. The tests run only in build/release: other builds may
# lack the harness, and would show nothing new.
if(NOT CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/release")
  return()
endif()
find_package(Python3 COMPONENTS Interpreter REQUIRED)
set(liars ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/run.py)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS table.py)
execute_process(COMMAND ${liars} --list OUTPUT_VARIABLE rows OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
string(REPLACE "\n" ";" rows "${rows}")
foreach(row ${rows})
  add_test(NAME Liars.${row} COMMAND ${liars} $<TARGET_FILE:harness> ${row})
  set_tests_properties(Liars.${row} PROPERTIES LABELS long TIMEOUT 600 COST 12)
  foreach(side crossed awkward)
    add_test(NAME Liars.${side}.${row} COMMAND ${liars} $<TARGET_FILE:harness> --${side} ^${row}:)
    set_tests_properties(Liars.${side}.${row} PROPERTIES LABELS long TIMEOUT 3600)
  endforeach()
endforeach()
# CI tries all lies of these rows each time, and a few lies of the other workloads.
foreach(row register,linearizable counter,eventual append,serializable lock,linearizable maelstrom,lin-kv)
  set_tests_properties(Liars.${row} PROPERTIES LABELS system)
endforeach()
foreach(case log,linearizable:forgets-last lin-kv,linearizable:compares-nothing g-set,eventual:drops-writes
    g-set,linearizable:shows-dirty cart,eventual:drops-removals cart,quorums:miscounts-quorum:never-catches-up
    register,siblings:drops-siblings:tears-overwrites set,dumps:stale-cache:holds-aside cart,members:takes-data-along
    set,eventual:forgets-last txn-register,read-committed:applies-refused bank,serializable:makes-money
    queue,eventual:applies-twice unique-ids,eventual:forgets-all echo,eventual:garbles maelstrom,broadcast:stale-replica
    maelstrom,g-set:drops-writes maelstrom,g-counter:applies-refused maelstrom,pn-counter:drops-writes
    maelstrom,retried-counter:applies-twice maelstrom,quorum-kv:stale-replica maelstrom,txn-list-append:stale-replica
    maelstrom,unique-ids:drops-writes maelstrom,echo:garbles maelstrom,kafka:drops-writes:commits-unasked)
  string(REPLACE ":" ";" words ${case})
  add_test(NAME Liars.${case} COMMAND ${liars} $<TARGET_FILE:harness> ${words})
  set_tests_properties(Liars.${case} PROPERTIES LABELS system TIMEOUT 300)
endforeach()
# CI runs a sample of the liars under other nemeses, a sample of the awkward stores, and each habit once.
add_test(NAME Liars.crossed.sample COMMAND ${liars} $<TARGET_FILE:harness> --crossed . 8 1)
add_test(NAME Liars.awkward.sample COMMAND ${liars} $<TARGET_FILE:harness> --awkward . 4 1)
add_test(NAME Liars.awkward.habits COMMAND ${liars} $<TARGET_FILE:harness> --awkward
  "^(register,linearizable|g-set,eventual:.*slowly|lin-kv.*says-no|g-set,ev.*primary|.*always|.*shards).*:none|quits.*:full-disk")
add_test(NAME Liars.awkward.dynamos COMMAND ${liars} $<TARGET_FILE:harness> --awkward
  "^(cart,quorums|register,siblings|.*exits-on).*:none")
set_tests_properties(Liars.crossed.sample Liars.awkward.sample Liars.awkward.habits Liars.awkward.dynamos
  PROPERTIES TIMEOUT 300)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  add_test(NAME Liars.simulated.sample COMMAND ${liars} $<TARGET_FILE:harness> --simulated . 6 1)
  set_tests_properties(Liars.simulated.sample PROPERTIES TIMEOUT 300)
  foreach(seed RANGE 2 6)
    add_test(NAME Liars.simulated.${seed} COMMAND ${liars} $<TARGET_FILE:harness> --simulated . 40 ${seed})
    set_tests_properties(Liars.simulated.${seed} PROPERTIES LABELS long TIMEOUT 1800 COST 40)
  endforeach()
endif()
set(declarations ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/declarations.py)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS declarations.py)
execute_process(COMMAND ${declarations} --list OUTPUT_VARIABLE names OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
string(REPLACE "\n" ";" names "${names}")
foreach(name ${names})
  add_test(NAME Declarations.${name} COMMAND ${declarations} $<TARGET_FILE:harness> ${name})
  set_tests_properties(Declarations.${name} PROPERTIES TIMEOUT 300)
endforeach()
add_test(NAME Liars.EveryWorkloadHasARow COMMAND ${liars} $<TARGET_FILE:harness> --every-workload)
set_tests_properties(Liars.EveryWorkloadHasARow PROPERTIES LABELS system)
set(stories ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/stories.py $<TARGET_FILE:harness>)
add_test(NAME Stories.OfPlantedSchedules COMMAND ${stories} schedules)
add_test(NAME Stories.OfFaultyNodes COMMAND ${stories} stores "^maelstrom,(lin-kv|g-set):stale-replica" 2)
set_tests_properties(Stories.OfPlantedSchedules Stories.OfFaultyNodes PROPERTIES LABELS system TIMEOUT 300)
add_test(NAME Stories.OfPlantedBugs COMMAND ${stories} planted . 1 2 3 4 5 6 7 8)
set_tests_properties(Stories.OfPlantedBugs PROPERTIES LABELS long TIMEOUT 1800 COST 40)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  foreach(seed RANGE 1 4)
    add_test(NAME Stories.OfFaultyStores.${seed} COMMAND ${stories} stores . ${seed})
    set_tests_properties(Stories.OfFaultyStores.${seed} PROPERTIES LABELS long TIMEOUT 3600 COST 60)
  endforeach()
endif()
