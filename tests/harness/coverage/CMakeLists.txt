faultline_test(coverage_test CORE LABEL unit SOURCES source_coverage_test.cpp
  LINK faultline_coverage)
