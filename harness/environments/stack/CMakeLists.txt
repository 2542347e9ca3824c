faultline_library(faultline_stack COLD SOURCES
  bundle.cpp
  bundle_file.cpp
  copy_tree.cpp
  file_list.cpp
  secret_forms.cpp
  secrets.cpp
  stack.cpp
  LINK faultline_compose faultline_images)
