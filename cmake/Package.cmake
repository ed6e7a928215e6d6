# `cpack -G DEB` in a release build makes the packages dynamocs (programs) and libdynamocs-dev (the libraries)
# for the Debian release on which it runs.
set(DYNAMOCS_MAINTAINER "Local build <root@localhost>" CACHE STRING "Maintainer of the Debian packages: Name <address>")

set(CPACK_PACKAGE_NAME dynamocs)
set(CPACK_PACKAGE_VERSION ${PROJECT_VERSION})
set(CPACK_PACKAGE_CONTACT ${DYNAMOCS_MAINTAINER})
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "tests what a replicated store promises while its network and nodes fail")
set(CPACK_COMPONENTS_ALL programs library)
set(CPACK_STRIP_FILES ON)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_PRE_BUILD_SCRIPTS ${PROJECT_SOURCE_DIR}/cmake/tidy_package.cmake)

set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION database)
# Programs that the harness needs: ip and iptables in every real run, redis-server for --target redis, and unzip for
# students' submissions. redis-cli is for users.
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_NAME dynamocs)
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_DEPENDS "iproute2, iptables")
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_RECOMMENDS redis-tools)
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_SUGGESTS "redis-server, unzip")
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_SHLIBDEPS ON)
set(CPACK_COMPONENT_PROGRAMS_DESCRIPTION
  "harness starts a cluster, cuts its network and kills its nodes while clients
work, and judges what they saw. dynamo-node is the small Dynamo that it tests.")

set(CPACK_DEBIAN_LIBRARY_PACKAGE_NAME libdynamocs-dev)
set(CPACK_DEBIAN_LIBRARY_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_LIBRARY_PACKAGE_DEPENDS "libfmt-dev, nlohmann-json3-dev, librapidcheck-dev")
set(CPACK_COMPONENT_LIBRARY_DESCRIPTION
  "The checkers of DynamoCS for programs of your own: they read a history of
operations and say which promises it breaks. A second library tests CRDTs.")
include(CPack)
