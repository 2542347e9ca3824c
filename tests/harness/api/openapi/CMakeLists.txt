faultline_test(openapi_test LABEL unit SOURCES http_request_test.cpp openapi_reader_test.cpp
  LINK faultline_openapi)
