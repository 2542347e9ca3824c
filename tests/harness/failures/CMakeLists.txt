faultline_test(failures_test CORE LABEL unit SOURCES known_failures_test.cpp
  LINK faultline_failures)
