# Since version 22 libprotobuf needs Abseil, and only its own package file knows which parts.
find_package(protobuf CONFIG QUIET)
find_path(FAULTLINE_PROTOBUF_INCLUDE_DIR google/protobuf/compiler/parser.h REQUIRED)
if(TARGET protobuf::libprotobuf)
  set(protobuf protobuf::libprotobuf)
else()
  # The shared library would slow down each start of the program.
  find_library(FAULTLINE_PROTOBUF_LIBRARY NAMES libprotobuf.a protobuf REQUIRED)
  set(protobuf ${FAULTLINE_PROTOBUF_LIBRARY})
endif()
find_path(FAULTLINE_NGHTTP2_INCLUDE_DIR nghttp2/nghttp2.h REQUIRED)
find_library(FAULTLINE_NGHTTP2_LIBRARY NAMES libnghttp2.a nghttp2 REQUIRED)

faultline_library(faultline_grpc COLD SOURCES
  grpc_session.cpp
  grpc_transport.cpp
  proto_files.cpp
  proto_json.cpp
  proto_reader.cpp
  LINK faultline_core faultline_json ${protobuf} ${FAULTLINE_NGHTTP2_LIBRARY})
target_include_directories(faultline_grpc SYSTEM PRIVATE ${FAULTLINE_PROTOBUF_INCLUDE_DIR}
  ${FAULTLINE_NGHTTP2_INCLUDE_DIR})
