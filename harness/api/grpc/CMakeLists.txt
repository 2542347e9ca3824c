find_path(FAULTLINE_NGHTTP2_INCLUDE_DIR nghttp2/nghttp2.h REQUIRED)
find_library(FAULTLINE_NGHTTP2_LIBRARY NAMES libnghttp2.a nghttp2 REQUIRED)

faultline_library(faultline_grpc COLD SOURCES
  grpc_session.cpp
  grpc_transport.cpp
  proto_files.cpp
  proto_json.cpp
  proto_reader.cpp
  LINK faultline_node_link faultline_core faultline_json faultline_proto
       ${FAULTLINE_NGHTTP2_LIBRARY})
target_include_directories(faultline_grpc SYSTEM PRIVATE ${FAULTLINE_NGHTTP2_INCLUDE_DIR})
