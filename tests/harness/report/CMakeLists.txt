faultline_test(report_test LABEL unit SOURCES
  columns_test.cpp
  counterexample_svg_test.cpp
  junit_test.cpp
  node_states_test.cpp
  run_page_test.cpp
  sketch_test.cpp
  space_time_test.cpp
  statistics_test.cpp
  summary_test.cpp
  LINK faultline_report)
