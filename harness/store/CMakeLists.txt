find_package(LibLZMA REQUIRED)
find_package(ZLIB REQUIRED)
find_package(zstd REQUIRED)

# Runs of our own: written, and read back.
faultline_library(faultline_runs HOT SOURCES
  atomic_file.cpp
  campaign_journal.cpp
  encoding.cpp
  evidence_file.cpp
  formats/json_line.cpp
  formats/jsonl.cpp
  formats/jsonl_encode.cpp
  journal.cpp
  journal_flusher.cpp
  json_value.cpp
  order/event_order.cpp
  order/impossible_order.cpp
  order/interval_history.cpp
  recorded_history.cpp
  run_directory.cpp
  schema/schema.cpp
  source.cpp
  unpack.cpp
  LINK faultline_json simdjson::simdjson LibLZMA::LibLZMA ZLIB::ZLIB zstd::libzstd_shared)

# Histories that others recorded.
faultline_library(faultline_store HOT SOURCES
  conventions/conventions.cpp
  conventions/function_names.cpp
  conventions/independent_keys.cpp
  conventions/jepsen_values.cpp
  conventions/number_texts.cpp
  formats/console_log.cpp
  formats/edn.cpp
  formats/edn_encode.cpp
  formats/edn_token.cpp
  formats/edn_value.cpp
  formats/edn_words.cpp
  formats/etcd_calls.cpp
  formats/etcd_json.cpp
  formats/history_txt.cpp
  formats/json_objects.cpp
  formats/list_texts.cpp
  formats/log_line.cpp
  formats/operations_json.cpp
  formats/transaction_reader.cpp
  history_reader.cpp
  history_writer.cpp
  input/files_together.cpp
  input/foreign_notation.cpp
  input/history_files.cpp
  input/only_client.cpp
  input/unknown_format.cpp
  operations/endings.cpp
  operations/event_reader.cpp
  operations/later_outcomes.cpp
  operations/named_swap.cpp
  operations/operation_reader.cpp
  operations/outcomes.cpp
  operations/parts.cpp
  operations/process_names.cpp
  operations/record_history.cpp
  order/index_order.cpp
  order/log_times.cpp
  records/bare_words.cpp
  records/brackets.cpp
  records/edn_records.cpp
  records/envelope.cpp
  records/headless_table.cpp
  records/json_log.cpp
  records/json_parser.cpp
  records/json_records.cpp
  records/line_prefixes.cpp
  records/log_payload.cpp
  records/members.cpp
  records/name_value_lines.cpp
  records/printed_objects.cpp
  records/records.cpp
  records/spans.cpp
  records/table.cpp
  records/table_cells.cpp
  records/test_sections.cpp
  records/yaml_list.cpp
  schema/guessed_schema.cpp
  schema/other_names.cpp
  schema/time_names.cpp
  schema/two_clocks.cpp
  times/divided_times.cpp
  times/nanosecond_times.cpp
  times/op_time.cpp
  times/operation_times.cpp
  times/steady_clocks.cpp
  times/time_layout.cpp
  times/time_literal.cpp
  times/time_stamp.cpp
  times/time_units.cpp
  LINK faultline_runs)
