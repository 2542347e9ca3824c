faultline_library(faultline_sim SOURCES
  impaired_link.cpp
  linux/channel.cpp
  linux/memory_limit.cpp
  linux/system_failure.cpp
  sim/disk.cpp
  sim/event_queue.cpp
  sim/hosted_node.cpp
  sim/network.cpp
  sim/points.cpp
  sim/sim_environment.cpp
  sim/trace.cpp
  sim/witness.cpp
  ssh/login.cpp
  virtual/checkpoints/shelf.cpp
  LINK faultline_core)

faultline_library(faultline_environments COLD SOURCES
  containers/claim.cpp
  containers/container.cpp
  containers/containers_environment.cpp
  containers/containers_faults.cpp
  containers/containers_upgrades.cpp
  containers/copy.cpp
  containers/disconnection.cpp
  containers/entrance.cpp
  containers/readiness.cpp
  containers/restoration.cpp
  containers/selection.cpp
  containers/timed_log.cpp
  linux/error_stream.cpp
  linux/file_view.cpp
  linux/find_program.cpp
  linux/finding.cpp
  linux/guarded_node.cpp
  linux/guarded_programs.cpp
  linux/guardian.cpp
  linux/guardian_process.cpp
  linux/limited_log.cpp
  linux/link_request.cpp
  linux/local_program.cpp
  linux/network_interface.cpp
  linux/network_namespace.cpp
  linux/node_logs.cpp
  linux/own_namespaces.cpp
  linux/pipe.cpp
  linux/processor_waits.cpp
  linux/program_starter.cpp
  linux/run_program.cpp
  linux/start_process.cpp
  linux/try_apart.cpp
  linux/veth.cpp
  local/capture.cpp
  local/forwarder.cpp
  local/frame.cpp
  local/frame_stream.cpp
  local/held_packets.cpp
  local/local_environment.cpp
  local/node_connection.cpp
  local/node_host.cpp
  local/own_nodes.cpp
  local/packet.cpp
  local/peer_link.cpp
  local/probes.cpp
  local/resources.cpp
  local/switch.cpp
  local/write_ahead_log.cpp
  remote/changes.cpp
  remote/links.cpp
  remote/own_address.cpp
  remote/packet_delay.cpp
  remote/packet_rules.cpp
  LINK faultline_sim)

add_subdirectory(compose)
add_subdirectory(images)
add_subdirectory(stack)

set(embed ${PROJECT_SOURCE_DIR}/cmake/embed.cmake)

# It knows the registers and instructions of x86-64.
if(CMAKE_SYSTEM_PROCESSOR MATCHES "x86_64|AMD64")
find_library(FAULTLINE_DW dw REQUIRED)
find_library(FAULTLINE_ELF elf REQUIRED)
add_library(faultline_sdk_library SHARED virtual/roots/sdk_library.cpp)
target_compile_options(faultline_sdk_library PRIVATE -O2 -g0 -fno-exceptions -fno-stack-protector)
target_link_options(faultline_sdk_library PRIVATE -nostdlib -s LINKER:--hash-style=both)
set_target_properties(faultline_sdk_library PROPERTIES OUTPUT_NAME voidstar SKIP_BUILD_RPATH ON)
set(sdk_library ${CMAKE_CURRENT_BINARY_DIR}/sdk_library_file.cpp)
add_custom_command(OUTPUT ${sdk_library}
  COMMAND ${CMAKE_COMMAND} -DOUTPUT=${sdk_library} -DNAMESPACE=faultline::virtual_time -DBINARY=ON
    -DTEXTS=kSdkLibrary=$<TARGET_FILE:faultline_sdk_library> -P ${embed}
  DEPENDS faultline_sdk_library ${embed} VERBATIM)
faultline_library(faultline_virtual SOURCES
  virtual/calls/asynchronous.cpp
  virtual/calls/calls.cpp
  virtual/calls/changes.cpp
  virtual/calls/control_messages.cpp
  virtual/calls/controls.cpp
  virtual/calls/copies.cpp
  virtual/calls/files.cpp
  virtual/calls/futexes.cpp
  virtual/calls/listing.cpp
  virtual/calls/machine.cpp
  virtual/calls/messages.cpp
  virtual/calls/names.cpp
  virtual/calls/opening.cpp
  virtual/calls/pieces.cpp
  virtual/calls/processes.cpp
  virtual/calls/silent.cpp
  virtual/calls/socket_addresses.cpp
  virtual/calls/sockets.cpp
  virtual/calls/storage.cpp
  virtual/calls/timers.cpp
  virtual/calls/tracing.cpp
  virtual/calls/users.cpp
  virtual/calls/waiting.cpp
  virtual/checkpoints/checkpoint.cpp
  virtual/checkpoints/courier.cpp
  virtual/checkpoints/errands.cpp
  virtual/checkpoints/keeper.cpp
  virtual/checkpoints/open_files.cpp
  virtual/checkpoints/process_numbers.cpp
  virtual/checkpoints/regions.cpp
  virtual/checkpoints/saved_files.cpp
  virtual/checkpoints/saved_process.cpp
  virtual/checkpoints/saved_thread.cpp
  virtual/checkpoints/saved_tree.cpp
  virtual/checkpoints/saved_view.cpp
  virtual/checkpoints/segments.cpp
  virtual/code/accesses.cpp
  virtual/code/code_files.cpp
  virtual/code/debug_info.cpp
  virtual/code/function_names.cpp
  virtual/code/functions.cpp
  virtual/code/go_table.cpp
  virtual/code/places.cpp
  virtual/code/program_file.cpp
  virtual/command/command_requests.cpp
  virtual/command/command_streams.cpp
  virtual/command/command_variables.cpp
  virtual/command/running_command.cpp
  virtual/command/work_meter.cpp
  virtual/coverage/dwarf_lines.cpp
  virtual/coverage/go_lines.cpp
  virtual/coverage/go_stretches.cpp
  virtual/coverage/line_readers.cpp
  virtual/coverage/probes.cpp
  virtual/debugging/core_file.cpp
  virtual/debugging/log_times.cpp
  virtual/debugging/document_text.cpp
  virtual/debugging/message_text.cpp
  virtual/debugging/protobuf_text.cpp
  virtual/debugging/standstill_files.cpp
  virtual/disk/block_set.cpp
  virtual/disk/cached_file.cpp
  virtual/disk/cached_file_loss.cpp
  virtual/disk/corruption.cpp
  virtual/disk/disk.cpp
  virtual/disk/disk_space.cpp
  virtual/disk/inodes.cpp
  virtual/disk/journal.cpp
  virtual/disk/lasting_damage.cpp
  virtual/disk/mapped_pages.cpp
  virtual/disk/name_change.cpp
  virtual/disk/power_loss.cpp
  virtual/files/file.cpp
  virtual/files/file_times.cpp
  virtual/files/file_transfer.cpp
  virtual/files/host_files.cpp
  virtual/files/machine_files.cpp
  virtual/files/node_streams.cpp
  virtual/files/observed_files.cpp
  virtual/files/pipes.cpp
  virtual/files/process_files.cpp
  virtual/files/python_caches.cpp
  virtual/files/shared_mappings.cpp
  virtual/files/signal_file.cpp
  virtual/holds/breakpoints.cpp
  virtual/holds/hold_requests.cpp
  virtual/holds/hold_search.cpp
  virtual/holds/holds.cpp
  virtual/holds/place_points.cpp
  virtual/holds/switch_search.cpp
  virtual/holds/switches.cpp
  virtual/host_program.cpp
  virtual/inspection/inspector.cpp
  virtual/inspection/program_view.cpp
  virtual/inspection/tripwires.cpp
  virtual/loading/answer_code.cpp
  virtual/loading/call_sites.cpp
  virtual/loading/caller.cpp
  virtual/loading/clock_pages.cpp
  virtual/loading/emulation.cpp
  virtual/loading/go_functions.cpp
  virtual/loading/image.cpp
  virtual/loading/instructions.cpp
  virtual/loading/known_answers.cpp
  virtual/loading/layout.cpp
  virtual/loading/shortcut_code.cpp
  virtual/network/datagrams.cpp
  virtual/network/decoder_program.cpp
  virtual/network/interfaces.cpp
  virtual/network/local_datagrams.cpp
  virtual/network/message_faults.cpp
  virtual/network/message_requests.cpp
  virtual/network/netlink.cpp
  virtual/network/power_failures.cpp
  virtual/network/printed_messages.cpp
  virtual/network/socket_options.cpp
  virtual/network/socket_table.cpp
  virtual/network/sockets.cpp
  virtual/network/stream.cpp
  virtual/network/tcp_info.cpp
  virtual/network/transmission.cpp
  virtual/points/file_call.cpp
  virtual/points/point_names.cpp
  virtual/points/point_requests.cpp
  virtual/points/points.cpp
  virtual/points/send_preview.cpp
  virtual/processes/alarms.cpp
  virtual/processes/ends.cpp
  virtual/processes/interruption.cpp
  virtual/processes/kinship.cpp
  virtual/processes/loop_analysis.cpp
  virtual/processes/outside_signals.cpp
  virtual/processes/process.cpp
  virtual/processes/scheduler.cpp
  virtual/processes/shared_processor.cpp
  virtual/processes/signal_stops.cpp
  virtual/processes/signals.cpp
  virtual/processes/skipped_stops.cpp
  virtual/processes/spinning.cpp
  virtual/processes/start.cpp
  virtual/processes/stops.cpp
  virtual/processes/tracee.cpp
  virtual/processes/transfers.cpp
  virtual/requests.cpp
  virtual/rooms.cpp
  virtual/roots/host_root.cpp
  virtual/roots/host_roots.cpp
  virtual/roots/user.cpp
  virtual/service.cpp
  virtual/stack_launcher.cpp
  virtual/supervisor.cpp
  virtual/virtual_environment.cpp
  virtual/virtual_run.cpp
  virtual/watchdog.cpp
  virtual/world.cpp
  virtual/world_folders.cpp
  virtual/world_process.cpp
  ${sdk_library}
  LINK faultline_coverage faultline_environments faultline_messages faultline_stack ${FAULTLINE_DW}
       ${FAULTLINE_ELF})
# It runs inside other programs: without data, calls, and registers that it would have to keep.
set(alone -O2 -U_GLIBCXX_ASSERTIONS -mno-sse -mno-mmx -fno-stack-protector -fno-jump-tables
  -fcf-protection=none -fno-sanitize=all -fno-profile-arcs -fno-test-coverage)
set_source_files_properties(virtual/loading/answer_code.cpp virtual/loading/shortcut_code.cpp
  PROPERTIES COMPILE_OPTIONS "${alone}" SKIP_PRECOMPILE_HEADERS ON)
endif()

# The only one that needs libssh.
find_package(libssh REQUIRED)
set(FAULTLINE_NODE_SCRIPT ${CMAKE_CURRENT_BINARY_DIR}/node_script.cpp)
set(script ${CMAKE_CURRENT_SOURCE_DIR}/ssh/node.sh)
add_custom_command(OUTPUT ${FAULTLINE_NODE_SCRIPT}
  COMMAND ${CMAKE_COMMAND} -DOUTPUT=${FAULTLINE_NODE_SCRIPT} -DNAMESPACE=faultline::ssh
    -DTEXTS=kNodeScript=${script} -P ${embed}
  DEPENDS ${script} ${embed} VERBATIM)
faultline_library(faultline_ssh COLD SOURCES
  ssh/channel.cpp
  ssh/connection.cpp
  ssh/connection_worker.cpp
  ssh/hand.cpp
  ssh/library_version.cpp
  ssh/machine.cpp
  ssh/own_program.cpp
  ssh/remote_program.cpp
  ssh/remote_words.cpp
  ssh/session.cpp
  ssh/ssh_environment.cpp
  ssh/ssh_faults.cpp
  ssh/tcp_connect.cpp
  ssh/upload.cpp
  ${FAULTLINE_NODE_SCRIPT}
  LINK faultline_environments ssh)
