# find_package(dynamocs): gives the target dynamocs::checkers. With `COMPONENTS reconcile`, or if its dependencies are
# there, it also gives dynamocs::reconcile.
include(CMakeFindDependencyMacro)
find_dependency(fmt 9)
include(${CMAKE_CURRENT_LIST_DIR}/dynamocs-targets.cmake)

if(NOT TARGET nlohmann_json::nlohmann_json)
  find_package(nlohmann_json 3.11 QUIET)
endif()
if(NOT TARGET rapidcheck)
  find_package(rapidcheck CONFIG QUIET)
endif()
if(TARGET nlohmann_json::nlohmann_json AND TARGET rapidcheck)
  include(${CMAKE_CURRENT_LIST_DIR}/dynamocs-reconcile.cmake)
elseif(dynamocs_FIND_REQUIRED_reconcile)
  set(dynamocs_FOUND FALSE)
  set(dynamocs_NOT_FOUND_MESSAGE "dynamocs::reconcile needs nlohmann_json 3.11 and rapidcheck")
endif()
