# The program harness-faults, measured from outside. Other builds may be without it.
if(NOT CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/release")
  return()
endif()
find_package(Python3 COMPONENTS Interpreter REQUIRED)
foreach(subject Disk Damage Network Clock)
  string(TOLOWER ${subject} file)
  add_test(NAME HarnessFaults.${subject} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/${file}_test.py)
  set_tests_properties(HarnessFaults.${subject} PROPERTIES LABELS system TIMEOUT 240 SKIP_RETURN_CODE 77
    SKIP_REGULAR_EXPRESSION "OK \\(skipped=" ENVIRONMENT HARNESS_FAULTS=$<TARGET_FILE:harness-faults>)
endforeach()

foreach(subject Rules Images)
  add_test(NAME Durability.${subject} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/durability_test.py ${subject})
  set_tests_properties(Durability.${subject} PROPERTIES LABELS system TIMEOUT 600 SKIP_RETURN_CODE 77
    SKIP_REGULAR_EXPRESSION "OK \\(skipped=" ENVIRONMENT HARNESS_FAULTS=$<TARGET_FILE:harness-faults>)
endforeach()
# Another test's sync(2) would make everything on an image durable.
set_tests_properties(Durability.Images PROPERTIES LABELS long RUN_SERIAL ON)

foreach(subject PowerLoss DamagedFiles Network Clocks TargetFiles Syncing AllSyncing Long)
  add_test(NAME RealFaults.${subject} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/runs_test.py -v ${subject})
  set_tests_properties(RealFaults.${subject} PROPERTIES LABELS system TIMEOUT 300
    SKIP_REGULAR_EXPRESSION "OK \\(skipped=" ENVIRONMENT HARNESS_FAULTS=$<TARGET_FILE:harness-faults>)
endforeach()
set_tests_properties(RealFaults.AllSyncing RealFaults.Long PROPERTIES LABELS long TIMEOUT 1200 COST 80)

foreach(subject Tcp Disk Limits Runs Real Long)
  add_test(NAME SimulatedStores.${subject} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/simulated_test.py -v ${subject})
  set_tests_properties(SimulatedStores.${subject} PROPERTIES LABELS system TIMEOUT 600
    SKIP_REGULAR_EXPRESSION "OK \\(skipped=" ENVIRONMENT HARNESS_FAULTS=$<TARGET_FILE:harness-faults>)
endforeach()
# Each system call of a simulated store waits for a processor twice, so a busy machine slows these down many times over.
set_tests_properties(SimulatedStores.Runs PROPERTIES TIMEOUT 1800 COST 30)
set_tests_properties(SimulatedStores.Long PROPERTIES LABELS long TIMEOUT 2400 COST 270)

foreach(subject Schedules Maintenance Searches)
  add_test(NAME CrashPoints.${subject} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/crash_points_test.py -v ${subject})
  set_tests_properties(CrashPoints.${subject} PROPERTIES LABELS system TIMEOUT 900
    SKIP_REGULAR_EXPRESSION "OK \\(skipped=" ENVIRONMENT HARNESS_FAULTS=$<TARGET_FILE:harness-faults>)
endforeach()

add_executable(call_player call_player.cc)
foreach(subject Sequences Differences Long)
  add_test(NAME Conformance.${subject} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/conformance_test.py -v ${subject})
  set_tests_properties(Conformance.${subject} PROPERTIES LABELS system TIMEOUT 600 SKIP_REGULAR_EXPRESSION "OK \\(skipped="
    ENVIRONMENT "HARNESS_FAULTS=$<TARGET_FILE:harness-faults>;CALL_PLAYER=$<TARGET_FILE:call_player>")
endforeach()
set_tests_properties(Conformance.Long PROPERTIES LABELS long)

foreach(subject Real Simulated RealAsUser SimulatedAsUser Commands)
  add_test(NAME FileGuard.${subject} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/file_guard_test.py -v ${subject})
  set_tests_properties(FileGuard.${subject} PROPERTIES LABELS system TIMEOUT 300
    SKIP_REGULAR_EXPRESSION "OK \\(skipped=" ENVIRONMENT HARNESS_FAULTS=$<TARGET_FILE:harness-faults>)
endforeach()

# Ten runs of two minutes for each configuration of the built-in node, four at a time.
foreach(storage lmdb redis)
  foreach(mode sloppy strict)
    set(name "RealFaults.TheNodePassesAll.${storage}.${mode}")
    add_test(NAME ${name}
      COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/all_faults_test.py $<TARGET_FILE:harness> ${storage} ${mode})
    set_tests_properties(${name} PROPERTIES LABELS long TIMEOUT 1800 RUN_SERIAL ON COST 80)
  endforeach()
endforeach()
