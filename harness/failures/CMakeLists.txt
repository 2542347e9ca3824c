faultline_library(faultline_failures LIGHT COLD SOURCES
  accepted_failures.cpp
  failure.cpp
  failure_signs.cpp
  former_failures.cpp
  known_failures.cpp
  run_failures.cpp
  same_failure.cpp
  sign_groups.cpp
  LINK faultline_store faultline_verdict)

# This part needs the targets.
faultline_library(faultline_known_bugs COLD SOURCES
  bug_matches.cpp
  checked_known_bugs.cpp
  LINK faultline_planning faultline_verdict)
