# One test for each function of install_test.sh. FillsAnEmptyFolder runs `cmake --install`, and the others inspect the
# result. They run only in build/release: other builds may lack the programs, or use sanitizers, which every program
# that links the library would then need too.
if(NOT CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/release")
  return()
endif()
set(install_test ${CMAKE_CURRENT_SOURCE_DIR}/install_test.sh)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${install_test})
execute_process(COMMAND ${install_test} --list OUTPUT_VARIABLE names OUTPUT_STRIP_TRAILING_WHITESPACE
                COMMAND_ERROR_IS_FATAL ANY)
string(REPLACE "\n" ";" names "${names}")
foreach(name IN LISTS names)
  add_test(NAME Install.${name} COMMAND ${install_test} ${name} ${CMAKE_SOURCE_DIR} ${CMAKE_BINARY_DIR})
  set_tests_properties(Install.${name} PROPERTIES SKIP_RETURN_CODE 77 FIXTURES_REQUIRED installed)
endforeach()
set_tests_properties(Install.FillsAnEmptyFolder PROPERTIES FIXTURES_REQUIRED "" FIXTURES_SETUP installed)
set_tests_properties(Install.ACMakeProjectFindsTheCheckers Install.ACMakeProjectFindsTheReconciler PROPERTIES LABELS slow)
# These tests build a whole library, unless ccache has it.
set_tests_properties(Install.ACMakeProjectFetchesTheCheckers Install.ACMakeProjectFetchesTheReconciler
  PROPERTIES LABELS "long;packages" TIMEOUT 900 COST 80)
set_tests_properties(Install.TheStepForGitHubActionsInstallsTheTarball PROPERTIES LABELS "long;packages" COST 25)
