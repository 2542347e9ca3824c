find_path(FAULTLINE_NGHTTP2_INCLUDE_DIR nghttp2/nghttp2.h REQUIRED)
# The static library is preferred, because each shared one makes the program's start slower.
find_library(FAULTLINE_NGHTTP2_LIBRARY NAMES libnghttp2.a nghttp2 REQUIRED)
faultline_library(faultline_wire
  SOURCES conversation.cpp envelopes.cpp fields_text.cpp frame_decoder.cpp gob_decoder.cpp
    http1_reader.cpp http2_reader.cpp http_body.cpp json_decoder.cpp msgapp_decoder.cpp
    msgpack_decoder.cpp payload.cpp proto_definitions.cpp proto_schema.cpp protobuf.cpp
    url_fields.cpp value_stream.cpp waiting_writes.cpp wire_bytes.cpp worded_decoder.cpp
  LINK faultline_core faultline_proto ${FAULTLINE_NGHTTP2_LIBRARY})
target_include_directories(faultline_wire SYSTEM PRIVATE ${FAULTLINE_NGHTTP2_INCLUDE_DIR})
