# These tests run only in build/release: grading uses the simulator, which behaves the same in every build.
if(NOT CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/release")
  return()
endif()

add_test(NAME Lab.NodesMayUseTheirOwnTimers
  COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/own_timers_test.sh $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab)
set_tests_properties(Lab.NodesMayUseTheirOwnTimers PROPERTIES LABELS slow TIMEOUT 900 RUN_SERIAL TRUE SKIP_RETURN_CODE 77)

add_test(NAME Lab.AsAStudentAndAsATeacher
  COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/lab_test.sh $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab)
set_tests_properties(Lab.AsAStudentAndAsATeacher PROPERTIES LABELS slow TIMEOUT 900 RUN_SERIAL TRUE)

add_test(NAME Lab.NoSubmissionCostsTheGrader
  COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/submissions_test.sh $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab)
set_tests_properties(Lab.NoSubmissionCostsTheGrader PROPERTIES LABELS "long;lab" TIMEOUT 900 RUN_SERIAL TRUE COST 80)

# These tests run `lab check`, which has a limit of 20 s of wall time.
foreach(test PointsComeFromTheWorkAlone:cheats ACheckEndsInTime:time ExportGradesAndAutograder:class)
  string(REPLACE ":" ";" test ${test})
  list(GET test 0 name)
  list(GET test 1 script)
  add_test(NAME Lab.${name}
    COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/${script}_test.sh $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab)
  set_tests_properties(Lab.${name} PROPERTIES LABELS slow TIMEOUT 900 RUN_SERIAL TRUE)
endforeach()
set_tests_properties(Lab.ACheckEndsInTime PROPERTIES LABELS "long;lab" COST 40)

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
