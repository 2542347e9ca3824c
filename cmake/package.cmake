# `cmake --build BUILD --target package` makes a Debian package of all that is installed. The target
# is ours and not CPack's (which makes one if it finds CPackConfig.cmake): that would build the
# tests, too.
set(CPACK_GENERATOR DEB)
set(CPACK_OUTPUT_CONFIG_FILE ${PROJECT_BINARY_DIR}/package/config.cmake)
set(CPACK_SOURCE_OUTPUT_CONFIG_FILE ${PROJECT_BINARY_DIR}/package/source.cmake)
set(CPACK_PACKAGE_DIRECTORY ${PROJECT_BINARY_DIR}/package)
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_PACKAGE_VENDOR Faultline)
set(CPACK_PACKAGE_CONTACT "The authors of Faultline <faultline@localhost>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "test the consistency of replicated systems")
set(CPACK_PACKAGE_DESCRIPTION "Runs clients against a cluster, breaks the cluster, records every \
operation, and decides whether the history is linearizable. With faultline::checkers, the checker \
as a C++ library.")
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
# A compiler may have brought its own libgcc_s, which is in no package.
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS_PRIVATE_DIRS /lib/${CMAKE_LIBRARY_ARCHITECTURE})
# Not recommended, as that would be installed with it, and Debian starts the service at once;
# `faultline doctor --install` does not. The others are for programs that use the library.
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "etcd-server, cmake, g++, libboost-dev (>= 1.81) | \
libboost1.81-dev, libfmt-dev")
include(CPack)

add_custom_target(package COMMAND ${CMAKE_CPACK_COMMAND} --config ${CPACK_OUTPUT_CONFIG_FILE}
  DEPENDS faultline faultline_checkers faultline_core WORKING_DIRECTORY ${PROJECT_BINARY_DIR}
  COMMENT "Making the Debian package" USES_TERMINAL VERBATIM)

# The target `archive` makes one that runs on any Linux, from a second link of the same objects.
if(NOT TARGET faultline-portable)
  return()
endif()
add_custom_target(archive
  COMMAND ${PROJECT_SOURCE_DIR}/packaging/make_archive.sh ${PROJECT_BINARY_DIR}
    ${CPACK_PACKAGE_DIRECTORY}/faultline-${PROJECT_VERSION}-linux-x86_64.tar.gz
  DEPENDS faultline faultline-portable COMMENT "Making the archive" VERBATIM)
