faultline_library(faultline_debug COLD SOURCES
  added_lines.cpp
  debuggers.cpp
  gdb_server.cpp
  listener.cpp
  moment.cpp
  navigator.cpp
  packets.cpp
  remote_files.cpp
  replay.cpp
  target_description.cpp
  LINK faultline_sessions)
