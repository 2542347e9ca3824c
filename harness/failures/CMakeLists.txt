faultline_library(faultline_failures COLD SOURCES
  accepted_failures.cpp
  bug_matches.cpp
  checked_known_bugs.cpp
  failure.cpp
  failure_signs.cpp
  former_failures.cpp
  known_failures.cpp
  run_failures.cpp
  same_failure.cpp
  LINK faultline_registry faultline_store faultline_verdict)
