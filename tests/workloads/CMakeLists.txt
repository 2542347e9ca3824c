faultline_test(workloads_test CORE LABEL unit SOURCES
  collections_test.cpp
  commands_test.cpp
  following_test.cpp
  memory_system.cpp
  read_write_test.cpp
  register_test.cpp
  replicated_test.cpp
  sessions_test.cpp
  stated_test.cpp
  store_test.cpp
  transactions_test.cpp
  ../harness/generators/simulator.cpp
  LINK faultline_workloads)
