add_subdirectory(grpc)
add_subdirectory(openapi)

faultline_test(api_test HOT LABEL unit TIMEOUT 120
  SOURCES answers_test.cpp comparison_test.cpp connections_test.cpp description_test.cpp
          drawing_test.cpp learning_test.cpp noise_test.cpp twin_test.cpp write_turns_test.cpp
  LINK faultline_folder faultline_twin)
