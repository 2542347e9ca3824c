faultline_library(faultline_verdict COLD SOURCES
  conclusion.cpp
  LINK faultline_checkers faultline_run faultline_store)
