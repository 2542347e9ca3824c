# Reads histories that others recorded.
faultline_library(faultline_import LIGHT SOURCES
  conventions/conventions.cpp
  conventions/function_names.cpp
  conventions/independent_keys.cpp
  conventions/jepsen_values.cpp
  conventions/number_texts.cpp
  conventions/results.cpp
  formats/console_log.cpp
  formats/edn.cpp
  formats/edn_encode.cpp
  formats/edn_token.cpp
  formats/edn_value.cpp
  formats/etcd_calls.cpp
  formats/etcd_json.cpp
  formats/list_texts.cpp
  formats/log_line.cpp
  formats/operations_json.cpp
  formats/transaction_reader.cpp
  history_reader.cpp
  history_writer.cpp
  input/history_files.cpp
  input/only_client.cpp
  input/unknown_format.cpp
  operations/answers.cpp
  operations/endings.cpp
  operations/event_reader.cpp
  operations/field_reach.cpp
  operations/habits.cpp
  operations/later_outcomes.cpp
  operations/operation_reader.cpp
  operations/outcomes.cpp
  operations/parts.cpp
  operations/process_names.cpp
  operations/record_history.cpp
  operations/requests.cpp
  operations/unused_fields.cpp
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
  records/log_payload.cpp
  records/members.cpp
  records/name_value_lines.cpp
  records/nested_fields.cpp
  records/printed_objects.cpp
  records/records.cpp
  records/spans.cpp
  records/table.cpp
  records/table_cells.cpp
  records/test_sections.cpp
  records/yaml_list.cpp
  schema/event_words.cpp
  schema/guessed_schema.cpp
  schema/missing_members.cpp
  schema/other_names.cpp
  schema/time_names.cpp
  schema/two_clocks.cpp
  times/nanosecond_times.cpp
  times/op_time.cpp
  times/operation_times.cpp
  times/time_layout.cpp
  times/time_literal.cpp
  times/time_stamp.cpp
  times/time_units.cpp
  LINK faultline_store ${FAULTLINE_YAML_LIBRARY})
target_include_directories(faultline_import SYSTEM PRIVATE ${FAULTLINE_YAML_INCLUDE_DIR})

# Judges them.
faultline_library(faultline_import_judgement COLD SOURCES
  judgement/accounting.cpp
  judgement/check_inputs.cpp
  judgement/clocks_apart.cpp
  judgement/model_choice.cpp
  judgement/open_questions.cpp
  judgement/other_readings.cpp
  judgement/recorded_judgement.cpp
  judgement/transaction_judgement.cpp
  judgement/weakest_reading.cpp
  judgement/workload_judgement.cpp
  LINK faultline_checkers faultline_import faultline_verdict)
