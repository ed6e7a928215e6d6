# Once is enough: what is graded runs in the simulated world, the same in every build.
if(NOT CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/release")
  return()
endif()
find_package(Python3 COMPONENTS Interpreter REQUIRED)

# Solutions and skeletons of each exercise. In every run of the tests one exercise of each kind, in one language.
set(always 1 2 4 6 8 14)
set(grades ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/grades.py)
file(GLOB exercises CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/lab/*/solutions/points.toml)
foreach(points ${exercises})
  string(REGEX REPLACE ".*/lab/(0*([0-9]+)-[^/]*)/.*" "\\1;\\2" exercise ${points})
  list(GET exercise 0 name)
  list(GET exercise 1 number)
  set(test "Lab.${name}.GetsThePointsThatItDeserves (long)")
  add_test(NAME ${test} COMMAND ${grades} $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab ${number})
  set_tests_properties(${test} PROPERTIES LABELS long TIMEOUT 1800)
  if(number IN_LIST always)
    set(test Lab.${name}.GetsThePointsThatItDeserves)
    add_test(NAME ${test} COMMAND ${grades} --one-language $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab ${number})
    set_tests_properties(${test} PROPERTIES TIMEOUT 900)
  endif()
endforeach()

add_test(NAME Lab.AsAStudentAndAsATeacher
  COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/lab_test.sh $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab)
set_tests_properties(Lab.AsAStudentAndAsATeacher PROPERTIES TIMEOUT 900 RUN_SERIAL TRUE)

add_test(NAME Lab.NoSubmissionCostsTheGrader
  COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/submissions_test.sh $<TARGET_FILE:harness> ${CMAKE_SOURCE_DIR}/lab)
set_tests_properties(Lab.NoSubmissionCostsTheGrader PROPERTIES TIMEOUT 900 RUN_SERIAL TRUE)

set(name "Lab.TheStepsOfItsContainerfileWorkOnANewDebian (long)")
add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/image_test.sh bookworm ${CMAKE_SOURCE_DIR})
set_tests_properties(${name} PROPERTIES LABELS long TIMEOUT 1800 SKIP_RETURN_CODE 77)
