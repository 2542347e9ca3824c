# What `cmake --install BUILD --prefix P` puts where: the program with its manual, completions and
# the schema of its JSON, and the checkers as a library. Component `program` is the first alone,
# `library` the second.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

set(package_dir ${CMAKE_INSTALL_LIBDIR}/cmake/faultline)

install(TARGETS faultline_core faultline_checkers EXPORT faultline_targets
  ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR} COMPONENT library
  FILE_SET HEADERS DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/faultline COMPONENT library)
install(EXPORT faultline_targets NAMESPACE faultline:: FILE faultlineTargets.cmake
  DESTINATION ${package_dir} COMPONENT library)

configure_package_config_file(${PROJECT_SOURCE_DIR}/cmake/faultlineConfig.cmake.in
  ${PROJECT_BINARY_DIR}/faultlineConfig.cmake INSTALL_DESTINATION ${package_dir}
  NO_SET_AND_CHECK_MACRO)
# Before 1.0 a minor version may change anything.
write_basic_package_version_file(${PROJECT_BINARY_DIR}/faultlineConfigVersion.cmake
  COMPATIBILITY SameMinorVersion)
install(FILES ${PROJECT_BINARY_DIR}/faultlineConfig.cmake
  ${PROJECT_BINARY_DIR}/faultlineConfigVersion.cmake
  DESTINATION ${package_dir} COMPONENT library)

if(NOT TARGET faultline)
  return()
endif()
install(TARGETS faultline RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} COMPONENT program)
install(FILES ${PROJECT_SOURCE_DIR}/harness/report/results.schema.json
  DESTINATION ${CMAKE_INSTALL_DATADIR}/faultline COMPONENT program)
install(FILES ${PROJECT_SOURCE_DIR}/targets/target.schema.json
  DESTINATION ${CMAKE_INSTALL_DATADIR}/faultline COMPONENT program)
install(FILES ${PROJECT_SOURCE_DIR}/harness/scenario/scenario.schema.json
  DESTINATION ${CMAKE_INSTALL_DATADIR}/faultline COMPONENT program)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/harness/scenario/catalogue/
  DESTINATION ${CMAKE_INSTALL_DATADIR}/faultline/scenarios COMPONENT program)
# The targets that are folders: whatever has a target.json by then. The program looks for them in
# share/faultline/targets beside its own folder, also where it is built.
install(CODE "
  file(GLOB descriptions ${PROJECT_SOURCE_DIR}/targets/*/target.json)
  foreach(description IN LISTS descriptions)
    cmake_path(GET description PARENT_PATH folder)
    file(INSTALL \${folder} TYPE DIRECTORY USE_SOURCE_PERMISSIONS
      DESTINATION \${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_DATADIR}/faultline/targets
      PATTERN __pycache__ EXCLUDE PATTERN .* EXCLUDE)
  endforeach()" COMPONENT program)
set(share ${PROJECT_BINARY_DIR}/share/faultline)
file(MAKE_DIRECTORY ${share})
file(RELATIVE_PATH targets ${share} ${PROJECT_SOURCE_DIR}/targets)
file(CREATE_LINK ${targets} ${share}/targets SYMBOLIC)
# The manual is beside the targets, to which it links.
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs DESTINATION ${CMAKE_INSTALL_DATADIR}/faultline
  COMPONENT program)
install(FILES ${PROJECT_SOURCE_DIR}/README.md DESTINATION ${CMAKE_INSTALL_DATADIR}/faultline
  COMPONENT program)
# The built-in targets have no target.json, but the manual links to their pages and tests.
foreach(target etcd raft paxos dynamo)
  install(DIRECTORY ${PROJECT_SOURCE_DIR}/targets/${target}
    DESTINATION ${CMAKE_INSTALL_DATADIR}/faultline/targets COMPONENT program
    FILES_MATCHING REGEX "\\.(md|yaml|jsonl?)$")
endforeach()
install(FILES ${PROJECT_SOURCE_DIR}/targets/target.schema.json
  DESTINATION ${CMAKE_INSTALL_DATADIR}/faultline/targets COMPONENT program)
install(CODE "
  set(share \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_DATADIR}/faultline\")
  include(${PROJECT_SOURCE_DIR}/cmake/unlink_missing.cmake)" COMPONENT program)
install(FILES ${PROJECT_SOURCE_DIR}/LICENSE RENAME copyright
  DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT program)

# Printed by the program itself, whenever it is linked: see harness/cli/CMakeLists.txt.
install(FILES ${PROJECT_BINARY_DIR}/printed/faultline.1
  DESTINATION ${CMAKE_INSTALL_MANDIR}/man1 COMPONENT program)
install(FILES ${PROJECT_BINARY_DIR}/printed/faultline.bash RENAME faultline
  DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions COMPONENT program)
install(FILES ${PROJECT_BINARY_DIR}/printed/faultline.zsh RENAME _faultline
  DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions COMPONENT program)
install(FILES ${PROJECT_BINARY_DIR}/printed/faultline.fish
  DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d COMPONENT program)
