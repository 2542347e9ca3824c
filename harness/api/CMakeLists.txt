add_subdirectory(grpc)
add_subdirectory(openapi)

find_package(OpenSSL REQUIRED COMPONENTS SSL)
faultline_library(faultline_node_link COLD SOURCES inflated.cpp node_link.cpp tls_session.cpp
  LINK faultline_core OpenSSL::SSL ZLIB::ZLIB)

faultline_library(faultline_api COLD SOURCES
  answer_body.cpp
  answer_check.cpp
  api_workload.cpp
  call_op.cpp
  compare/cluster.cpp
  compare/comparer.cpp
  compare/effects.cpp
  compare/noise.cpp
  compare/outcome.cpp
  compare/quiet.cpp
  compare/read_choice.cpp
  compare/readings.cpp
  compare/server_errors.cpp
  compare/versions.cpp
  connections.cpp
  credentials.cpp
  draw/acceptance.cpp
  draw/allowed_values.cpp
  draw/argument_names.cpp
  draw/arguments.cpp
  draw/call_mix.cpp
  draw/candidates.cpp
  draw/latest_writes.cpp
  draw/lifetimes.cpp
  draw/memory.cpp
  draw/pool_values.cpp
  draw/subject.cpp
  draw/unused_arguments.cpp
  draw/write_turns.cpp
  driver.cpp
  names.cpp
  pages.cpp
  twin/twin_client.cpp
  LINK faultline_checkers faultline_generators faultline_json)

# Boost.Regex takes long to compile, and this way only once.
faultline_library(faultline_patterns COLD LIGHT SOURCES draw/pattern_texts.cpp LINK faultline_core)
target_link_libraries(faultline_api PUBLIC faultline_patterns)

faultline_library(faultline_twin COLD SOURCES
  twin/episodes.cpp
  twin/failing_calls.cpp
  twin/likeness.cpp
  twin/order_search.cpp
  twin/order_tree.cpp
  twin/twin_check.cpp
  twin/twin_finding.cpp
  LINK faultline_api)
