#include "harness/environments/virtual/host_program.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "harness/core/tools/assertion_files.hpp"
#include "harness/environments/local/find_program.hpp"
#include "harness/environments/local/guardian.hpp"
#include "harness/environments/virtual/virtual_run.hpp"
#include "harness/environments/virtual/world_folders.hpp"

namespace faultline::virtual_time {
namespace {

// Elsewhere a shell sets these, but an image may have none. Helpers write where the clients do.
void name_assertion_files(Supervisor& supervisor, ProgramToStart& program) {
  const std::string name = node_name(program.host);
  const std::string folder = supervisor.files.roots.is_node(program.host)
                                 ? fmt::format("{}/{}", kScratch, name)
                                 : local::node_directory(kClients);
  set_variable(program.environment, fmt::format("{}={}", kOutputDirectoryVariable, folder));
  set_variable(program.environment,
               fmt::format("{}={}/{}{}.{}", kAssertionVariable, folder, kAssertionFilePrefix, name,
                           supervisor.host(program.host).started));
}

}  // namespace

Result<ProgramToStart> program_on(Supervisor& supervisor, NodeId host,
                                  const nlohmann::json& request, std::vector<std::string> usual) {
  ProgramToStart program{.host = host,
                         .directory = local::node_directory(host),
                         .argv = request.at("argv"),
                         .environment = std::move(usual),
                         .temporary = temporary_directory(host),
                         .root = supervisor.files.roots.of(host)};
  if (program.argv.empty()) return Error{"there is no program to start"};
  if (program.root) {
    program.environment = program.root->environment;
    name_assertion_files(supervisor, program);
  } else {
    const std::string found = local::find_program(program.argv[0]);
    if (found.empty())
      return Error{fmt::format("there is no program {} (in PATH)", program.argv[0])};
    program.argv[0] = std::filesystem::absolute(found).string();
  }
  for (const nlohmann::json& entry : request.value("environment", nlohmann::json::array())) {
    set_variable(program.environment,
                 entry.at(0).get<std::string>() + "=" + entry.at(1).get<std::string>());
  }
  return program;
}

}  // namespace faultline::virtual_time
