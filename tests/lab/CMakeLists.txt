# These tests run only in build/release: grading uses the simulator, which behaves the same in every build.
if(NOT CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/release")
  return()
endif()
find_package(Python3 COMPONENTS Interpreter REQUIRED)

# Grades the solutions and skeletons of each exercise. Without --long, one exercise of each kind is graded, in one
# language.
set(always 1 2 4 6 8 14)
set(grades ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/grades.py)
set(mistakes ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/mistakes.py)
file(GLOB exercises CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/lab/*/solutions/points.toml)
foreach(points ${exercises})
  string(REGEX REPLACE ".*/lab/(0*([0-9]+)-[^/]*)/.*" "\\1;\\2" exercise ${points})
  list(GET exercise 0 name)
  list(GET exercise 1 number)
  set(test "Lab.${name}.GetsThePointsThatItDeserves (long)")
  add_test(NAME ${test} COMMAND ${grades} $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab ${number})
  set_tests_properties(${test} PROPERTIES LABELS long TIMEOUT 1800 COST 45)
  set(test "Lab.${name}.CatchesEachMistake (long)")
  add_test(NAME ${test} COMMAND ${mistakes} $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab ${number})
  set_tests_properties(${test} PROPERTIES LABELS long TIMEOUT 1800 COST 15)
  if(number IN_LIST always)
    set(test Lab.${name}.GetsThePointsThatItDeserves)
    add_test(NAME ${test} COMMAND ${grades} --one-language $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab ${number})
    set_tests_properties(${test} PROPERTIES TIMEOUT 900 COST 25)
  endif()
endforeach()
set_tests_properties("Lab.13-moving-house.GetsThePointsThatItDeserves (long)" PROPERTIES COST 200)

add_test(NAME Lab.EachExerciseCatchesItsFirstMistake
  COMMAND ${mistakes} --first $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17)
set_tests_properties(Lab.EachExerciseCatchesItsFirstMistake PROPERTIES TIMEOUT 900 COST 30)

set(test "Lab.AnotherRaftGetsAllPointsAndLosesSomeForEachBug (long)")
add_test(NAME ${test} COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/raft_bugs.py $<TARGET_FILE:harness>
  ${CMAKE_SOURCE_DIR}/lab $<TARGET_FILE:buggy-node>)
set_tests_properties(${test} PROPERTIES LABELS long TIMEOUT 1800 COST 40)

add_test(NAME Lab.PagesMatchTheirChecks
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/pages_test.py $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab)
set_tests_properties(Lab.PagesMatchTheirChecks PROPERTIES TIMEOUT 900 RUN_SERIAL TRUE)

add_test(NAME Lab.NodesMayUseTheirOwnTimers
  COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/own_timers_test.sh $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab)
set_tests_properties(Lab.NodesMayUseTheirOwnTimers PROPERTIES TIMEOUT 900 RUN_SERIAL TRUE SKIP_RETURN_CODE 77)

add_test(NAME Lab.AsAStudentAndAsATeacher
  COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/lab_test.sh $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab)
set_tests_properties(Lab.AsAStudentAndAsATeacher PROPERTIES TIMEOUT 900 RUN_SERIAL TRUE)

add_test(NAME Lab.NoSubmissionCostsTheGrader
  COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/submissions_test.sh $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab)
set_tests_properties(Lab.NoSubmissionCostsTheGrader PROPERTIES LABELS long TIMEOUT 900 RUN_SERIAL TRUE COST 80)

# These tests run `lab check`, which has a limit of 20 s of wall time.
foreach(test PointsComeFromTheWorkAlone:cheats ACheckEndsInTime:time ExportGradesAndAutograder:class)
  string(REPLACE ":" ";" test ${test})
  list(GET test 0 name)
  list(GET test 1 script)
  add_test(NAME Lab.${name}
    COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/${script}_test.sh $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab)
  set_tests_properties(Lab.${name} PROPERTIES TIMEOUT 900 RUN_SERIAL TRUE)
endforeach()
set_tests_properties(Lab.ACheckEndsInTime PROPERTIES LABELS long COST 40)

# bullseye's Go is older than the 1.18 of Gradescope, which the skeletons need.
set(only_on_bookworm 4/go)
foreach(suite bullseye bookworm)
  set(name "Lab.AutogradersWorkOnANewDebian.${suite} (long)")
  add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/gradescope_test.sh ${suite} $<TARGET_FILE:harness>
    ${CMAKE_SOURCE_DIR} ${only_on_${suite}} 7/javascript 12/c++)
  set_tests_properties(${name} PROPERTIES LABELS long TIMEOUT 3600 SKIP_RETURN_CODE 77 COST 200)
endforeach()

set(name "Lab.TheStepsOfItsContainerfileWorkOnANewDebian (long)")
add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/image_test.sh bookworm ${CMAKE_SOURCE_DIR})
# It runs alone, because `lab check` has too little time on a busy machine.
set_tests_properties(${name} PROPERTIES LABELS long TIMEOUT 1800 SKIP_RETURN_CODE 77 RUN_SERIAL ON COST 250)
