faultline_test(recordings_test LABEL unit SOURCES stored_target_test.cpp LINK faultline_cli)
