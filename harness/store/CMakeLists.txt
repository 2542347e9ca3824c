find_package(LibLZMA REQUIRED)
find_package(ZLIB REQUIRED)
find_package(zstd REQUIRED)

faultline_library(faultline_store LIGHT SOURCES
  atomic_file.cpp
  campaign_journal.cpp
  encoding.cpp
  evidence_file.cpp
  jsonl/json_line.cpp
  jsonl/jsonl.cpp
  jsonl/jsonl_encode.cpp
  journal.cpp
  journal_flusher.cpp
  json_value.cpp
  order/event_order.cpp
  order/impossible_order.cpp
  order/interval_history.cpp
  recorded_history.cpp
  run_directory.cpp
  schema.cpp
  source.cpp
  unpack.cpp
  LINK faultline_json simdjson::simdjson LibLZMA::LibLZMA ZLIB::ZLIB zstd::libzstd_shared)
