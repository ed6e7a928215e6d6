# Gives the label `slow` to the tests that patterns.txt names. The names of GoogleTest's tests are known only after the
# build, so ctest does this each time it starts. This folder must come last.
function(tests_in folder result)
  get_directory_property(names DIRECTORY ${folder} TESTS)
  get_directory_property(folders DIRECTORY ${folder} SUBDIRECTORIES)
  foreach(below IN LISTS folders)
    tests_in(${below} more)
    list(APPEND names ${more})
  endforeach()
  set(${result} "${names}" PARENT_SCOPE)
endfunction()

tests_in(${CMAKE_SOURCE_DIR}/tests added)
get_property(discovered GLOBAL PROPERTY LISTS_OF_DISCOVERED_TESTS)
configure_file(label.cmake.in label.cmake @ONLY)
set_directory_properties(PROPERTIES TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/label.cmake)
