faultline_library(faultline_nemeses SOURCES
  aim.cpp
  clock.cpp
  compose.cpp
  context.cpp
  cut_change.cpp
  cuts.cpp
  disk.cpp
  disk_corruption.cpp
  follow_up.cpp
  grudge.cpp
  interrupt.cpp
  lag.cpp
  maintenance.cpp
  membership.cpp
  node_fault.cpp
  own_fault.cpp
  packet.cpp
  partition.cpp
  point/aims.cpp
  point/chains.cpp
  point/point_nemesis.cpp
  settling.cpp
  stall.cpp
  stop.cpp
  upgrade.cpp
  victims.cpp
  LINK faultline_core)
