faultline_test(tidy_test CORE HOT LABEL unit SOURCES
  circles.cpp
  decision_rules.cpp
  decision_rules_test.cpp
  function_length.cpp
  function_length_test.cpp
  rules.cpp
  rules_test.cpp
  tidy_test.cpp
  tokens.cpp
  tree.cpp
  tree_test.cpp
  type_names.cpp
  type_names_test.cpp
  LINK faultline_core)
