faultline_test(compose_test LABEL unit SOURCES
  compose_file_test.cpp
  mutation_test.cpp
  texts_test.cpp
  variables_test.cpp
  LINK faultline_compose)
