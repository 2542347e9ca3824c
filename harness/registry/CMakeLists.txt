# What a test of Raft in the simulator needs, which is built first: see harness/cli/CMakeLists.txt.
faultline_library(faultline_registry COLD SOURCES
  nemesis_registry.cpp
  registry.cpp
  simulated_raft.cpp
  workloads/collection_workloads.cpp
  workloads/read_write_workloads.cpp
  workloads/session_workloads.cpp
  workloads/transaction_workloads.cpp
  workloads/workload_registry.cpp
  LINK faultline_checkers faultline_nemeses faultline_raft faultline_scenario faultline_store
       faultline_sim faultline_workloads)

# The other targets and environments.
faultline_library(faultline_full_registry COLD SOURCES
  api_targets.cpp
  built_in_targets.cpp
  folder_programs.cpp
  folder_versions.cpp
  image_versions.cpp
  maelstrom_checks.cpp
  maelstrom_nodes.cpp
  real_environments.cpp
  service_stacks.cpp
  stated_workloads.cpp
  target_access.cpp
  target_folders.cpp
  target_lookup.cpp
  template_target.cpp
  LINK faultline_registry faultline_dynamo faultline_environments faultline_etcd faultline_folder
       faultline_maelstrom faultline_paxos faultline_ssh faultline_stack faultline_verdict
       faultline_command faultline_model_programs)
