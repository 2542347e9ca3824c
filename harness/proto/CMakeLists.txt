faultline_library(faultline_proto COLD LIGHT SOURCES parsed_proto.cpp proto_text.cpp
  LINK faultline_core faultline_libprotobuf)
