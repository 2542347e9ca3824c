faultline_test(generators_test CORE LABEL unit SOURCES
  choosing_test.cpp
  keys_test.cpp
  order_test.cpp
  pacing_test.cpp
  routing_test.cpp
  simulator.cpp
  LINK faultline_generators)
