faultline_test(debug_test CORE LABEL unit SOURCES packets_test.cpp LINK faultline_debug)
