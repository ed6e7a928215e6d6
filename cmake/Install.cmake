# The rules of `cmake --install`, in two components: the programs with their manual, and the libraries. The
# target `programs`, which `bin/harness version` builds, has all that is installed.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

set(scripts ${PROJECT_SOURCE_DIR}/cmake)
set(package_folder ${CMAKE_INSTALL_LIBDIR}/cmake/dynamocs)

set(programs harness harness-agent harness-faults harness-image harness-lab harness-reconcile harness-bench dynamo-node)
add_custom_target(programs DEPENDS ${programs})
set(dynamic_programs ${programs})
list(REMOVE_ITEM dynamic_programs harness-agent)
set_target_properties(${dynamic_programs} PROPERTIES INSTALL_RPATH $ORIGIN/../lib/dynamocs)
install(TARGETS ${programs} RUNTIME COMPONENT programs)
# The system's libstdc++ may be older than the compiler's, so the programs bring theirs. The agent is linked statically.
if(NOT CMAKE_CROSSCOMPILING)
  file(REAL_PATH ${LIBSTDCXX} file_of_libstdcxx)
  install(FILES ${file_of_libstdcxx} DESTINATION lib/dynamocs RENAME libstdc++.so.6 COMPONENT programs)
endif()
install(DIRECTORY docs/examples/models DESTINATION share/dynamocs USE_SOURCE_PERMISSIONS COMPONENT programs)
set(list_of_targets ${PROJECT_SOURCE_DIR}/harness/systems/shipped_targets.inc)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${list_of_targets})
file(STRINGS ${list_of_targets} shipped_targets REGEX "^\"")
list(TRANSFORM shipped_targets REPLACE "[\",]" "")
foreach(target ${shipped_targets})
  install(DIRECTORY docs/examples/${target} DESTINATION share/dynamocs/targets USE_SOURCE_PERMISSIONS COMPONENT programs
    PATTERN __pycache__ EXCLUDE)
endforeach()
install(CODE "
  set(harness \"$<TARGET_FILE:harness>\")
  set(source \"${PROJECT_SOURCE_DIR}\")
  set(data \"\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_DATADIR}\")
  set(manual \"\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_MANDIR}\")
  set(documents \"\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_DOCDIR}\")
  include(\"${scripts}/install_texts.cmake\")" COMPONENT programs)

target_compile_features(history_formats INTERFACE cxx_std_23)
install(TARGETS checkers history_formats EXPORT dynamocs
  ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR}/dynamocs COMPONENT library
  INCLUDES DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/dynamocs)
install(EXPORT dynamocs NAMESPACE dynamocs:: FILE dynamocs-targets.cmake DESTINATION ${package_folder} COMPONENT library)
# A set of its own, so that users of the checkers do not need its dependencies.
set_target_properties(harness_reconcile PROPERTIES EXPORT_NAME reconcile)
target_compile_features(harness_reconcile INTERFACE cxx_std_23)
install(TARGETS harness_reconcile EXPORT dynamocs-reconcile
  ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR}/dynamocs COMPONENT library
  INCLUDES DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/dynamocs)
install(EXPORT dynamocs-reconcile NAMESPACE dynamocs:: DESTINATION ${package_folder} COMPONENT library)
write_basic_package_version_file(${PROJECT_BINARY_DIR}/dynamocs-config-version.cmake COMPATIBILITY AnyNewerVersion)
install(FILES ${scripts}/dynamocs-config.cmake ${PROJECT_BINARY_DIR}/dynamocs-config-version.cmake
  DESTINATION ${package_folder} COMPONENT library)
install(CODE "
  set(source \"${PROJECT_SOURCE_DIR}\")
  set(headers \"\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_INCLUDEDIR}/dynamocs\")
  include(\"${scripts}/install_headers.cmake\")" COMPONENT library)

# Installs the licence if the tree has one.
install(FILES ${PROJECT_SOURCE_DIR}/LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR} RENAME copyright OPTIONAL COMPONENT programs)
