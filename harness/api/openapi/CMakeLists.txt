faultline_library(faultline_openapi COLD
  SOURCES description_files.cpp discriminators.cpp http_request.cpp openapi_reader.cpp
    operation_reader.cpp response_reader.cpp schema_reader.cpp security_reader.cpp
  LINK faultline_core faultline_json faultline_yaml)
