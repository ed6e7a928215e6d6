# Names of all libraries that a target links, directly or through its own libraries.
function(links_of target result)
  set(found "")
  set(open ${target})
  while(open)
    list(POP_FRONT open next)
    foreach(kind LINK_LIBRARIES INTERFACE_LINK_LIBRARIES)
      if(TARGET ${next})
        get_target_property(links ${next} ${kind})
        foreach(link IN LISTS links)
          if(link AND NOT link IN_LIST found)
            list(APPEND found ${link})
            list(APPEND open ${link})
          endif()
        endforeach()
      endif()
    endforeach()
  endwhile()
  string(REPLACE ";" "," found "${found}")
  set(${result} "${found}" PARENT_SCOPE)
endfunction()
links_of(node_core NODE_CORE_LINKS)
links_of(checkers CHECKERS_LINKS)

find_program(NM nm REQUIRED)

# This library is never linked. The tests only inspect its symbols.
add_library(architecture_planted STATIC planted/chance.cc planted/clock.cc planted/files.cc planted/pure.cc
            planted/surroundings.cc planted/terminal.cc planted/threads.cc)
set_target_properties(architecture_planted PROPERTIES UNITY_BUILD OFF)

add_executable(architecture_test documents_test.cc includes.cc includes_test.cc processes_test.cc symbols.cc symbols_test.cc
  generators_test.cc kinds_test.cc verdicts_test.cc)
target_compile_definitions(architecture_test PRIVATE
  SOURCE_ROOT="${CMAKE_SOURCE_DIR}"
  NM="${NM}"
  NODE_CORE="$<TARGET_FILE:node_core>"
  CHECKERS="$<TARGET_FILE:checkers>"
  HISTORY_FORMATS="$<TARGET_FILE:history_formats>"
  PLANTED="$<TARGET_FILE:architecture_planted>"
  NODE_CORE_LINKS="${NODE_CORE_LINKS}"
  CHECKERS_LINKS="${CHECKERS_LINKS}")
target_link_libraries(architecture_test PRIVATE GTest::gmock GTest::gtest_main)
add_dependencies(architecture_test node_core checkers history_formats architecture_planted)
discover_tests(architecture_test)
