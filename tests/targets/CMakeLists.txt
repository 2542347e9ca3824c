# What the tests of embedded targets share.
faultline_library(faultline_target_tests
  SOURCES
    kv/cluster.cpp
    kv/random_run.cpp
    node_cluster.cpp
  LINK faultline_target_parts GTest::gtest)

# The targets that are part of the program.
faultline_test(targets_test CORE HOT LABEL unit SOURCES
  bugs_test.cpp
  dynamo/cluster.cpp
  dynamo/config_test.cpp
  dynamo/convergence_test.cpp
  dynamo/dynamo_client_test.cpp
  dynamo/messages_test.cpp
  dynamo/quorum_test.cpp
  dynamo/replica_test.cpp
  dynamo/version_test.cpp
  engine/admin_test.cpp
  engine/setting_test.cpp
  failed_tests_test.cpp
  kv/command_test.cpp
  kv/kv_client_test.cpp
  kv/objects_test.cpp
  kv/random_commands.cpp
  kv/store_test.cpp
  kv/translation_test.cpp
  maelstrom/messages_test.cpp
  maelstrom/network_test.cpp
  maelstrom/services_test.cpp
  paxos/cluster_test.cpp
  paxos/messages_test.cpp
  paxos/random_run.cpp
  paxos/random_test.cpp
  paxos/rules_test.cpp
  paxos/synod_test.cpp
  raft/election_test.cpp
  raft/membership_test.cpp
  raft/messages_test.cpp
  raft/random_run.cpp
  raft/random_test.cpp
  raft/reads_test.cpp
  raft/replication_test.cpp
  raft/snapshots_test.cpp
  raft/wire_format_test.cpp
  LINK faultline_dynamo faultline_maelstrom faultline_paxos faultline_raft faultline_sim
    faultline_command faultline_target_tests)
faultline_test(target_runs_test CORE LABEL property TIMEOUT 240 SOURCES
  dynamo/runs_test.cpp
  kv/runs_test.cpp
  LINK faultline_cli)
# etcd and the targets that are folders, against scripted servers.
faultline_test(target_clients_test LABEL unit SOURCES
  engine/early_death_test.cpp
  engine/folder/asking_test.cpp
  engine/folder/description_test.cpp
  engine/folder/http_client_test.cpp
  engine/folder/line_protocol_test.cpp
  engine/folder/missing_packages_test.cpp
  engine/folder/node_description_test.cpp
  engine/folder/program_checker_test.cpp
  engine/folder/protocol_description_test.cpp
  engine/folder/schema_test.cpp
  engine/folder/template_test.cpp
  engine/http_connection_test.cpp
  etcd/election_client_test.cpp
  etcd/etcd_answer_test.cpp
  etcd/etcd_client_test.cpp
  etcd/etcd_target_test.cpp
  etcd/lock_client_test.cpp
  etcd/log_writer_test.cpp
  etcd/loopback_environment.cpp
  etcd/members_test.cpp
  etcd/scripted_server.cpp
  etcd/snapshots_test.cpp
  etcd/store_client_test.cpp
  etcd/tellings_test.cpp
  etcd/transaction_client_test.cpp
  etcd/watch_client_test.cpp
  LINK faultline_etcd faultline_folder faultline_session)

# The targets that are folders; those whose packages or programs are not installed are skipped.
python_test(target_folders -m unittest discover -v -s folders -p *_test.py)
set_tests_properties(target_folders PROPERTIES LABELS integration TIMEOUT 1800 COST 300
                     ENVIRONMENT FAULTLINE=$<TARGET_FILE:faultline>)
# Real processes; skipped without a local environment, or where etcd is not installed.
faultline_test(target_processes_test LABEL integration SOURCES
  ../harness/environments/linux/guarded_main.cpp
  engine/folder/line_client_test.cpp
  engine/folder/members_test.cpp
  engine/folder/starting_test.cpp
  etcd/loopback_environment.cpp
  etcd/real_etcd_test.cpp
  etcd/real_operator_test.cpp
  etcd/real_store_test.cpp
  LINK faultline_etcd faultline_folder faultline_local_tests)
