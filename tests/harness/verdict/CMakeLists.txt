faultline_test(verdict_test CORE LABEL unit SOURCES
  agreement_test.cpp
  assertions_test.cpp
  complete_test.cpp
  contents_test.cpp
  crash_check_test.cpp
  crash_log_test.cpp
  health_test.cpp
  injected_faults_test.cpp
  programming_errors_test.cpp
  protocol_test.cpp
  recovery_test.cpp
  run_notes_test.cpp
  run_verdict_test.cpp
  election_count_test.cpp
  service_test.cpp
  LINK faultline_failures)
