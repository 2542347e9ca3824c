faultline_library(faultline_coverage COLD SOURCES
  changed_lines.cpp
  coverage_words.cpp
  lcov.cpp
  line_table.cpp
  shared_probes.cpp
  source_coverage.cpp
  source_files.cpp
  LINK faultline_store)
