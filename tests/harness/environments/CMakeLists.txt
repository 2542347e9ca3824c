faultline_test(environments_test LABEL unit SOURCES
  containers/claim_test.cpp
  containers/container_test.cpp
  containers/copy_test.cpp
  containers/entrance_test.cpp
  linux/channel_test.cpp
  linux/memory_limit_test.cpp
  linux/node_logs_test.cpp
  linux/processor_waits_test.cpp
  linux/run_program_test.cpp
  linux/try_apart_test.cpp
  local/capture_test.cpp
  local/frame_test.cpp
  local/held_packets_test.cpp
  local/impaired_link_test.cpp
  local/packet_test.cpp
  local/pcap_file.cpp
  local/write_ahead_log_test.cpp
  remote/changes_test.cpp
  remote/links_test.cpp
  remote/packet_rules_test.cpp
  LINK faultline_environments)

faultline_test(sim_test CORE LABEL unit SOURCES
  sim/disk_test.cpp
  sim/event_queue_test.cpp
  sim/hosted_node_test.cpp
  sim/network_test.cpp
  sim/points_test.cpp
  sim/scripted_node.cpp
  sim/sim_environment_test.cpp
  sim/trace_test.cpp
  sim/witness_test.cpp
  LINK faultline_environments)

# What tests and benchmarks of local environments share.
faultline_library(faultline_local_tests COLD SOURCES
  local/local_run.cpp
  local/node_process.cpp
  local/pcap_file.cpp
  local/raft_cluster.cpp
  local/switched_network.cpp
  LINK faultline_environments faultline_raft)

# Real namespaces, sockets and processes; skipped where the kernel lacks them.
faultline_test(local_environment_test LABEL integration SOURCES
  linux/guarded_main.cpp
  linux/network_namespace_test.cpp
  linux/program_test.cpp
  local/node_connection_test.cpp
  local/node_host_test.cpp
  local/raft_cluster_test.cpp
  local/switch_capture_test.cpp
  local/switch_forwarder_test.cpp
  local/switch_seccomp_test.cpp
  local/switch_test.cpp
  LINK faultline_local_tests)

faultline_library(faultline_ssh_tests COLD SOURCES ssh/ssh_server.cpp LINK faultline_ssh)

# Most need an sshd, on the loopback interface or (as root) in namespaces, and are skipped without.
faultline_test(ssh_environment_test LABEL integration SOURCES
  linux/guarded_main.cpp
  ssh/connection_test.cpp
  ssh/hand_test.cpp
  ssh/login_test.cpp
  ssh/machine_test.cpp
  ssh/node_script_test.cpp
  ssh/own_program_test.cpp
  ssh/remote_program_test.cpp
  ssh/remote_words_test.cpp
  ssh/session_test.cpp
  ssh/ssh_environment_test.cpp
  ssh/ssh_faults_test.cpp
  ssh/upload_test.cpp
  LINK faultline_local_tests faultline_ssh faultline_ssh_tests)

if(TARGET faultline_virtual)
faultline_test(virtual_unit_test LABEL unit SOURCES
  virtual/call_sites_test.cpp
  virtual/corruption_test.cpp
  virtual/delivery_test.cpp
  virtual/disk_mappings_test.cpp
  virtual/disk_names_test.cpp
  virtual/code_test.cpp
  virtual/disk_test.cpp
  virtual/instructions_test.cpp
  virtual/known_answers_test.cpp
  virtual/message_text_test.cpp
  virtual/netlink_test.cpp
  virtual/point_names_test.cpp
  virtual/power_failures_test.cpp
  virtual/scheduler_test.cpp
  virtual/sockets_test.cpp
  virtual/tracee_test.cpp
  LINK faultline_virtual)

# Whole worlds; skipped where the kernel lacks what they need.
faultline_test(virtual_test HOT LABEL integration SOURCES
  virtual/inside.cpp
  virtual/inside_answers.cpp
  virtual/inside_calls.cpp
  virtual/inside_disk.cpp
  virtual/inside_host.cpp
  virtual/inside_messages.cpp
  virtual/probes/checkpoints.cpp
  virtual/probes/control.cpp
  virtual/probes/descriptors.cpp
  virtual/probes/file_flags.cpp
  virtual/probes/files.cpp
  virtual/probes/futexes.cpp
  virtual/probes/hosts.cpp
  virtual/probes/messages.cpp
  virtual/probes/probe.cpp
  virtual/probes/processes.cpp
  virtual/probes/socket_flags.cpp
  virtual/probes/socket_options.cpp
  virtual/probes/sockets.cpp
  virtual/probes/time.cpp
  virtual/probes/waiting.cpp
  virtual/probes/worlds.cpp
  virtual/virtual_run_test.cpp
  LINK faultline_virtual)

# The same random calls on the virtual disk and sockets, and on those of the kernel.
faultline_test(virtual_differential_test HOT LABEL integration TIMEOUT 120 SOURCES
  virtual/differential_test.cpp
  virtual/disk_scenarios.cpp
  virtual/random_file_calls.cpp
  virtual/random_log_calls.cpp
  virtual/random_name_calls.cpp
  virtual/random_socket_calls.cpp
  LINK faultline_virtual)
else()
  skipped_test(virtual_test "virtual time needs x86-64")
endif()

add_subdirectory(compose)
add_subdirectory(images)
