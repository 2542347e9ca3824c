# What targets share: bugs and settings, administration, the key-value application and its client.
faultline_library(faultline_target_parts
  SOURCES
    engine/admin.cpp
    engine/early_death.cpp
    engine/folder/checked_json.cpp
    engine/hosted_cluster.cpp
    engine/hosted_versions.cpp
    engine/inspection.cpp
    engine/known_bugs.cpp
    engine/led_cluster.cpp
    engine/setting.cpp
    kv/bytes.cpp
    kv/command.cpp
    kv/function.cpp
    kv/kv_client.cpp
    kv/objects/bank.cpp
    kv/objects/counter.cpp
    kv/objects/ids.cpp
    kv/objects/lock.cpp
    kv/objects/queue.cpp
    kv/objects/register.cpp
    kv/objects/set.cpp
    kv/objects/transaction.cpp
    kv/objects/watch.cpp
    kv/state_log.cpp
    kv/store.cpp
    kv/translation.cpp
  LINK faultline_core faultline_json)

# Requests to nodes that speak HTTP.
faultline_library(faultline_http COLD SOURCES engine/http_connection.cpp engine/node_requests.cpp
  LINK faultline_core faultline_node_link)

# Where the versions of real programs come from.
set(FAULTLINE_INSTALL_SCRIPT ${CMAKE_CURRENT_BINARY_DIR}/install_script.cpp)
set(embed ${PROJECT_SOURCE_DIR}/cmake/embed.cmake)
set(script ${CMAKE_CURRENT_SOURCE_DIR}/engine/install_programs.sh)
add_custom_command(OUTPUT ${FAULTLINE_INSTALL_SCRIPT}
  COMMAND ${CMAKE_COMMAND} -DOUTPUT=${FAULTLINE_INSTALL_SCRIPT} -DNAMESPACE=faultline
    -DTEXTS=kInstallScript=${script} -P ${embed}
  DEPENDS ${script} ${embed} VERBATIM)
faultline_library(faultline_versions COLD SOURCES
  engine/programs.cpp
  engine/version_source.cpp
  ${FAULTLINE_INSTALL_SCRIPT}
  LINK faultline_environments)

faultline_library(faultline_raft
  SOURCES
    raft/bugs.cpp
    raft/config.cpp
    raft/configuration.cpp
    raft/durable_log.cpp
    raft/election.cpp
    raft/membership.cpp
    raft/messages.cpp
    raft/neutral_form.cpp
    raft/promises.cpp
    raft/raft_node.cpp
    raft/raft_target.cpp
    raft/reads.cpp
    raft/replication.cpp
    raft/snapshots.cpp
    raft/transactions.cpp
    raft/wire_format.cpp
  LINK faultline_target_parts)

faultline_library(faultline_paxos
  SOURCES
    paxos/bugs.cpp
    paxos/config.cpp
    paxos/configuration.cpp
    paxos/durable_acceptor.cpp
    paxos/leading.cpp
    paxos/learning.cpp
    paxos/membership.cpp
    paxos/messages.cpp
    paxos/neutral_form.cpp
    paxos/paxos_node.cpp
    paxos/paxos_target.cpp
    paxos/promises.cpp
    paxos/proposing.cpp
    paxos/reads.cpp
    paxos/synod.cpp
  LINK faultline_target_parts)

faultline_library(faultline_dynamo
  SOURCES
    dynamo/bugs.cpp
    dynamo/config.cpp
    dynamo/convergence.cpp
    dynamo/coordinator.cpp
    dynamo/dynamo_client.cpp
    dynamo/dynamo_node.cpp
    dynamo/dynamo_target.cpp
    dynamo/messages.cpp
    dynamo/promises.cpp
    dynamo/replica.cpp
    dynamo/version.cpp
  LINK faultline_target_parts)

# The mappings of Raft libraries.
set(FAULTLINE_LIBRARY_MAPPINGS ${CMAKE_CURRENT_BINARY_DIR}/library_mappings.cpp)
set(mappings kDragonboat=dragonboat kEtcdRaft=etcd-raft kHashicorpRaft=hashicorp-raft
  kOpenraft=openraft kRaftRs=raft-rs kRatis=ratis)
list(TRANSFORM mappings REPLACE "=(.*)" "=${CMAKE_CURRENT_SOURCE_DIR}/engine/protocols/\\1.json")
list(TRANSFORM mappings REPLACE "^k[A-Za-z]*=" "" OUTPUT_VARIABLE mapping_files)
add_custom_command(OUTPUT ${FAULTLINE_LIBRARY_MAPPINGS}
  COMMAND ${CMAKE_COMMAND} -DOUTPUT=${FAULTLINE_LIBRARY_MAPPINGS} -DNAMESPACE=faultline::folder
    "-DTEXTS=${mappings}" -P ${embed}
  DEPENDS ${mapping_files} ${embed} VERBATIM)

# Systems that are a folder, not C++.
faultline_library(faultline_folder COLD
  SOURCES
    engine/api/api_description.cpp
    engine/api/call_selection.cpp
    engine/api/login_description.cpp
    engine/api/operation_list.cpp
    engine/api/transports.cpp
    engine/folder/asking.cpp
    engine/folder/client_description.cpp
    engine/folder/command_client.cpp
    engine/folder/contents.cpp
    engine/folder/description.cpp
    engine/folder/description_parts.cpp
    engine/folder/fault_commands.cpp
    engine/folder/fault_description.cpp
    engine/folder/folder_options.cpp
    engine/folder/folder_target.cpp
    engine/folder/grpc_calls.cpp
    engine/folder/grpc_description.cpp
    engine/folder/http_client.cpp
    engine/folder/http_description.cpp
    engine/folder/http_outcome.cpp
    engine/folder/image_description.cpp
    engine/folder/known_bugs_file.cpp
    engine/folder/leadership.cpp
    engine/folder/line_client.cpp
    engine/folder/line_protocol.cpp
    engine/folder/mapped_messages.cpp
    engine/folder/members.cpp
    engine/folder/missing_packages.cpp
    engine/folder/node_description.cpp
    engine/folder/ok_value.cpp
    engine/folder/places.cpp
    engine/folder/port_probe.cpp
    engine/folder/preparation.cpp
    engine/folder/program_checker.cpp
    engine/folder/protocol_description.cpp
    engine/folder/question_clients.cpp
    engine/folder/question_connections.cpp
    engine/folder/readiness.cpp
    engine/folder/roles.cpp
    engine/folder/setup_description.cpp
    engine/folder/stated_description.cpp
    engine/folder/store_value.cpp
    engine/folder/template.cpp
    engine/folder/unfilled_placeholders.cpp
    engine/folder/value_text.cpp
    engine/folder/versions_description.cpp
    ${FAULTLINE_LIBRARY_MAPPINGS}
  LINK faultline_environments faultline_http faultline_json faultline_messages
       faultline_target_parts faultline_versions faultline_api faultline_grpc faultline_openapi)

# The command of `faultline run`.
faultline_library(faultline_command COLD
  SOURCES
    command/command_target.cpp
    command/failed_tests.cpp
  LINK faultline_core)

# Nodes that speak Maelstrom's protocol.
faultline_library(faultline_maelstrom
  SOURCES
    maelstrom/body_tap.cpp
    maelstrom/caller.cpp
    maelstrom/enclosed_environment.cpp
    maelstrom/latency.cpp
    maelstrom/log_client.cpp
    maelstrom/maelstrom_target.cpp
    maelstrom/message.cpp
    maelstrom/network.cpp
    maelstrom/node_links.cpp
    maelstrom/options.cpp
    maelstrom/requests.cpp
    maelstrom/services.cpp
    maelstrom/topology.cpp
  LINK faultline_environments faultline_json faultline_messages faultline_target_parts)

set(FAULTLINE_ETCD_BUGS ${CMAKE_CURRENT_BINARY_DIR}/etcd_known_bugs.cpp)
set(bugs ${CMAKE_CURRENT_SOURCE_DIR}/etcd/known-bugs.json)
set(api ${CMAKE_CURRENT_SOURCE_DIR}/etcd/api.json)
add_custom_command(OUTPUT ${FAULTLINE_ETCD_BUGS}
  COMMAND ${CMAKE_COMMAND} -DOUTPUT=${FAULTLINE_ETCD_BUGS} -DNAMESPACE=faultline::etcd
    "-DTEXTS=kKnownBugs=${bugs};kApi=${api}" -P ${embed}
  DEPENDS ${bugs} ${api} ${embed} VERBATIM)
faultline_library(faultline_etcd COLD
  SOURCES
    etcd/claims.cpp
    etcd/contents.cpp
    etcd/election_client.cpp
    etcd/etcd_answer.cpp
    etcd/etcd_client.cpp
    etcd/etcd_program.cpp
    etcd/etcd_request.cpp
    etcd/etcd_status.cpp
    etcd/etcd_target.cpp
    etcd/fields.cpp
    etcd/lease.cpp
    etcd/lock_client.cpp
    etcd/log_writer.cpp
    etcd/maintenance.cpp
    etcd/member_hash.cpp
    etcd/members.cpp
    etcd/nodes.cpp
    etcd/operating.cpp
    etcd/service_client.cpp
    etcd/snapshots.cpp
    etcd/store_answer.cpp
    etcd/store_client.cpp
    etcd/store_names.cpp
    etcd/store_request.cpp
    etcd/store_watch.cpp
    etcd/tellings.cpp
    etcd/transaction_client.cpp
    etcd/versions.cpp
    etcd/watch_client.cpp
    etcd/watch_plan.cpp
    ${FAULTLINE_ETCD_BUGS}
  LINK faultline_environments faultline_http faultline_target_parts faultline_versions)
