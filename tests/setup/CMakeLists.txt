# Tests the set-up scripts on a fake machine: one test for each function of setup_test.sh.
set(setup_test ${CMAKE_CURRENT_SOURCE_DIR}/setup_test.sh)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${setup_test})
execute_process(COMMAND ${setup_test} --list OUTPUT_VARIABLE names OUTPUT_STRIP_TRAILING_WHITESPACE
                COMMAND_ERROR_IS_FATAL ANY)
string(REPLACE "\n" ";" names "${names}")
foreach(name IN LISTS names)
  add_test(NAME Setup.${name} COMMAND ${setup_test} ${name})
endforeach()

# These tests run bin/harness, which always uses build/release. In any other build they would test the wrong programs.
if(CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/release")
  add_test(NAME Readme.EveryCommandWorks COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/readme_test.sh ${CMAKE_SOURCE_DIR})
  set_tests_properties(Readme.EveryCommandWorks PROPERTIES TIMEOUT 300)
  add_test(NAME Lab.EveryTechniqueIsMissedWhereItIsSwitchedOff
           COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lab_test.sh ${CMAKE_SOURCE_DIR})
  set_tests_properties(Lab.EveryTechniqueIsMissedWhereItIsSwitchedOff PROPERTIES LABELS "long;lab" TIMEOUT 900 COST 55)
  add_test(NAME Setup.TheVersionTellsBuildsApart COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/version_test.sh ${CMAKE_SOURCE_DIR})
  set_tests_properties(Setup.TheVersionTellsBuildsApart PROPERTIES SKIP_RETURN_CODE 77)
  add_test(NAME Setup.WhatIsUpToDateIsNotBuiltAgain
           COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/rebuild_test.sh ${CMAKE_SOURCE_DIR})
  set_tests_properties(Setup.WhatIsUpToDateIsNotBuiltAgain PROPERTIES RUN_SERIAL TRUE)

  set(name Setup.EachConfinementWorksOrNamesItsRemedy)
  add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/confined_test.sh ${CMAKE_SOURCE_DIR} $<TARGET_FILE:harness>)
  set_tests_properties(${name} PROPERTIES LABELS slow TIMEOUT 300 SKIP_RETURN_CODE 77)
  set(name "Setup.Arm64GivesTheSameResults")
  add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/arm64_test.sh ${CMAKE_SOURCE_DIR} $<TARGET_FILE:harness>)
  set_tests_properties(${name} PROPERTIES LABELS "long;compilers" TIMEOUT 3600 SKIP_RETURN_CODE 77 PROCESSORS 2)

  set(builds Sanitizers Threads Fuzzers Clang Conda)
  set(parts sanitizers sanitizers sanitizers compilers compilers)
  foreach(build part IN ZIP_LISTS builds parts)
    add_test(NAME Builds.${build} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/builds_test.sh ${build})
    set_tests_properties(Builds.${build} PROPERTIES LABELS "long;${part}" TIMEOUT 7200 SKIP_RETURN_CODE 77 PROCESSORS 2)
  endforeach()
endif()

# `lab check` has a limit of wall time.
set(name "Setup.TheStepsOfTheDockerfileWorkOnANewDebian")
add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/dockerfile_test.sh ${CMAKE_SOURCE_DIR})
set_tests_properties(${name} PROPERTIES LABELS "long;systems" TIMEOUT 3600 SKIP_RETURN_CODE 77 RUN_SERIAL TRUE COST 1000)

# The Dockerfile covers a build on Debian 12.
set(name Setup.TheReadmesFirstCommandWorksOnDebian13)
add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/debian_test.sh trixie ${CMAKE_SOURCE_DIR})
set_tests_properties(${name} PROPERTIES LABELS "long;systems" TIMEOUT 3600 SKIP_RETURN_CODE 77 PROCESSORS 2)

set(name Setup.AnOrdinaryUserBuildsWithConda)
add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/without_root_test.sh ${CMAKE_SOURCE_DIR})
set_tests_properties(${name} PROPERTIES LABELS "long;systems" TIMEOUT 3600 SKIP_RETURN_CODE 77 PROCESSORS 2)

set(name Setup.ThePackagesWorkOnANewDebian)
add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/packages_test.sh ${CMAKE_SOURCE_DIR})
set_tests_properties(${name} PROPERTIES LABELS "long;packages" TIMEOUT 3600 SKIP_RETURN_CODE 77 PROCESSORS 2 COST 1000)

foreach(suite bookworm trixie)
  set(name Setup.NoServiceIsStartedOrEnabled.${suite})
  add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/services_test.sh ${suite} ${CMAKE_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES LABELS "long;systems" TIMEOUT 1800 SKIP_RETURN_CODE 77)
endforeach()
