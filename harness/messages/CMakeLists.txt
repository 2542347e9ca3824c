add_subdirectory(wire)
faultline_library(faultline_message_reader SOURCES
  field_finder.cpp
  field_names.cpp
  field_values.cpp
  group_checks.cpp
  mapping.cpp
  mapping_lines.cpp
  message_kinds.cpp
  missing_fields.cpp
  neutral_form.cpp
  protocol_reader.cpp
  reply_pairs.cpp
  wire/colfer.cpp
  LINK faultline_core faultline_wire)
# Few runs need a second reading.
faultline_library(faultline_message_study COLD SOURCES
  study/answer_questions.cpp
  study/calibration.cpp
  study/field_questions.cpp
  study/kind_questions.cpp
  study/paxos_questions.cpp
  study/raft_questions.cpp
  study/second_reading.cpp
  study/study.cpp
  study/transcript.cpp
  LINK faultline_message_reader)
faultline_library(faultline_messages SOURCES message_tap.cpp LINK faultline_message_study)
