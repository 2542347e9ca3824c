faultline_library(faultline_doctor COLD SOURCES
  api_trial.cpp
  call_rows.cpp
  client_trial.cpp
  diagnosis.cpp
  fault_trial.cpp
  installation.cpp
  installed_targets.cpp
  missing_abilities.cpp
  protocol_findings.cpp
  protocol_trial.cpp
  stated_trial.cpp
  target_trial.cpp
  trial_run.cpp
  trial_samples.cpp
  virtual_trial.cpp
  LINK faultline_sessions)
