faultline_library(faultline_compose COLD SOURCES
  compose_file.cpp
  field_reader.cpp
  mounts.cpp
  networks.cpp
  scalars.cpp
  service_fields.cpp
  texts.cpp
  variables.cpp
  LINK faultline_yaml)
