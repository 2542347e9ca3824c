faultline_test(messages_test LABEL unit SOURCES
  field_finder_test.cpp
  message_tap_test.cpp
  protocol_reader_test.cpp
  reply_pairs_test.cpp
  second_reading_test.cpp
  shown_leader_test.cpp
  wire/conversation_test.cpp
  wire/fields_text_test.cpp
  wire/formats_test.cpp
  wire/payload_test.cpp
  wire/proto_schema_test.cpp
  wire/unread_test.cpp
  LINK faultline_checkers faultline_messages)
faultline_test(respelling_property_test LABEL property SOURCES
  ../../checkers/protocols/model_cluster.cpp
  ../../checkers/protocols/paxos_model.cpp
  ../../checkers/protocols/raft_model.cpp
  respelling.cpp
  respelling_property_test.cpp
  LINK faultline_checkers faultline_messages)
