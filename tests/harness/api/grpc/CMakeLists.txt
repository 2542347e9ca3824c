faultline_test(grpc_test LABEL unit SOURCES
  ../../../targets/etcd/loopback_environment.cpp
  grpc_transport_test.cpp
  proto_test.cpp
  LINK faultline_grpc)

python_test(grpc_targets grpc_targets_test.py -v $<TARGET_FILE:faultline>)
set_tests_properties(grpc_targets PROPERTIES LABELS integration TIMEOUT 600 COST 60
  ENVIRONMENT PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cli)
