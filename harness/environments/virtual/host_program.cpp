#include "harness/environments/virtual/host_program.hpp"

#include <fmt/format.h>
#include <netinet/tcp.h>
#include <sys/stat.h>

#include <cerrno>
#include <filesystem>

#include "harness/core/tools/assertion_files.hpp"
#include "harness/environments/linux/find_program.hpp"
#include "harness/environments/linux/guardian.hpp"
#include "harness/environments/virtual/network/stream.hpp"
#include "harness/environments/virtual/virtual_run.hpp"
#include "harness/environments/virtual/world_folders.hpp"

namespace faultline::virtual_time {
namespace {

class SilentInput final : public File {
 public:
  std::uint32_t ready() const override { return 0; }
  long read(std::string& /*to*/, std::size_t /*most*/) override { return -EAGAIN; }
  std::uint32_t mode() const override { return S_IFIFO | S_IRUSR | S_IWUSR; }
};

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

std::shared_ptr<File> silent_input() {
  return std::make_shared<SilentInput>();
}

bool listens(const Supervisor& supervisor, NodeId host) {
  for (const auto& process : supervisor.processes.all) {
    if (process->ended || process->host->node != host) continue;
    for (const auto& [descriptor, file] : process->files) {
      const auto* const stream = dynamic_cast<const Stream*>(file.get());
      if (stream != nullptr && stream->tcp_state() == TCP_LISTEN) return true;
    }
  }
  return false;
}

}  // namespace faultline::virtual_time
