# These tests run only in build/release: grading uses the simulator, which behaves the same in every build.
if(NOT CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/release")
  return()
endif()

function(add_lab_test name script)
  add_test(NAME Lab.${name} COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/${script} $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab)
  set_tests_properties(Lab.${name} PROPERTIES TIMEOUT 900 ${ARGN})
endfunction()

add_lab_test(AsAStudentAndAsATeacher lab_test.sh LABELS slow COST 20)
add_lab_test(PointsComeFromTheWorkAlone cheats_test.sh LABELS slow COST 20)
add_lab_test(ExportGradesAndAutograder class_test.sh LABELS slow COST 20)
# It runs alone, because it compares shrunk schedules, and `lab check` shrinks for at most 12 s of wall time.
add_lab_test(NodesMayUseTheirOwnTimers own_timers_test.sh LABELS slow RUN_SERIAL TRUE SKIP_RETURN_CODE 77)

# These run alone, because they test the grader's limits of wall time.
add_lab_test(NoSubmissionCostsTheGrader submissions_test.sh RUN_SERIAL TRUE COST 80)
add_lab_test(ACheckEndsInTime time_test.sh RUN_SERIAL TRUE COST 40)
set_tests_properties(Lab.NoSubmissionCostsTheGrader Lab.ACheckEndsInTime PROPERTIES LABELS "long;lab")

# bullseye's Go is older than the 1.18 of Gradescope, which the skeletons need.
# Exercise 4 comes first, because its autograder installs the Python that restricted.py needs.
set(on_bullseye 4/javascript 8/c++)
set(on_bookworm 4/go)
foreach(suite bullseye bookworm)
  set(name "Lab.AutogradersWorkOnANewDebian.${suite}")
  add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/gradescope_test.sh ${suite} $<TARGET_FILE:harness>
    ${CMAKE_SOURCE_DIR} ${on_${suite}})
  set_tests_properties(${name} PROPERTIES LABELS "long;packages" TIMEOUT 3600 SKIP_RETURN_CODE 77 COST 200)
endforeach()

set(name "Lab.TheStepsOfItsContainerfileWorkOnANewDebian")
add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/image_test.sh bookworm ${CMAKE_SOURCE_DIR})
# It runs alone, because `lab check` has too little time on a busy machine.
set_tests_properties(${name} PROPERTIES LABELS "long;packages" TIMEOUT 1800 SKIP_RETURN_CODE 77 RUN_SERIAL ON COST 250)
