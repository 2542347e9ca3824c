faultline_library(faultline_yaml COLD LIGHT SOURCES yaml_node.cpp
  LINK faultline_core ${FAULTLINE_YAML_LIBRARY})
target_include_directories(faultline_yaml SYSTEM PRIVATE ${FAULTLINE_YAML_INCLUDE_DIR})
