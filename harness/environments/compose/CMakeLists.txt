faultline_library(faultline_compose COLD SOURCES
  compose_file.cpp
  field_reader.cpp
  mounts.cpp
  networks.cpp
  scalars.cpp
  service_fields.cpp
  texts.cpp
  variables.cpp
  yaml_node.cpp
  LINK faultline_core ${FAULTLINE_YAML_LIBRARY})
target_include_directories(faultline_compose SYSTEM PRIVATE ${FAULTLINE_YAML_INCLUDE_DIR})
