faultline_test(nemeses_test CORE LABEL unit SOURCES
  clock_test.cpp
  compose_test.cpp
  cuts_test.cpp
  disk_corruption_test.cpp
  disk_test.cpp
  grudge_test.cpp
  lag_test.cpp
  maintenance_test.cpp
  membership_test.cpp
  no_leader_test.cpp
  node_fault_test.cpp
  own_fault_test.cpp
  packet_test.cpp
  partition_test.cpp
  recording.cpp
  settling_test.cpp
  stall_test.cpp
  upgrade_test.cpp
  victims_test.cpp
  LINK faultline_nemeses)
