find_package(ZLIB REQUIRED)

faultline_test(serve_test LABEL unit SOURCES
  campaign_index_test.cpp
  comparison_test.cpp
  journal_events_test.cpp
  live_test.cpp
  results_tree_test.cpp
  router_test.cpp
  run_index_test.cpp
  server_limits_test.cpp
  server_test.cpp
  target_test.cpp
  zip_stream_test.cpp
  zip_writer_test.cpp
  LINK faultline_serve ZLIB::ZLIB)

# Gigabytes, which compress well.
faultline_test(serve_zip64_test LABEL integration TIMEOUT 300 SOURCES
  zip64_test.cpp
  LINK faultline_serve)
