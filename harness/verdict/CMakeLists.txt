faultline_library(faultline_verdict COLD SOURCES
  agreement.cpp
  assertions/assertion_check.cpp
  assertions/properties.cpp
  complete.cpp
  conclusion.cpp
  contents.cpp
  crashes/crash_check.cpp
  crashes/crash_form.cpp
  crashes/crash_log.cpp
  crashes/final_exception.cpp
  crashes/node_deaths.cpp
  crashes/programming_errors.cpp
  crashes/tracebacks.cpp
  excuses.cpp
  failures.cpp
  health.cpp
  injected_faults.cpp
  notes/doubtful_failures.cpp
  notes/run_notes.cpp
  notes/slow_start.cpp
  recovery.cpp
  run_verdict.cpp
  service.cpp
  steps.cpp
  terms.cpp
  upgrades.cpp
  LINK faultline_checkers faultline_run)
