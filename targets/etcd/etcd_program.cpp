#include "targets/etcd/etcd_program.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <map>
#include <utility>

#include "harness/core/tools/assertion_files.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/shell_wrapper.hpp"
#include "harness/environments/linux/find_program.hpp"
#include "harness/environments/linux/run_program.hpp"
#include "harness/environments/linux/start_process.hpp"

namespace faultline::etcd {
namespace {

std::string program() {
  return local::find_program("etcd");
}

local::Obstacle not_installed() {
  return {"etcd is not installed", fmt::format("run: {} (or, as root: apt-get install {})",
                                               own_command("doctor --install"), kEtcdPackage)};
}

// The user's settings for etcd (ETCD_NAME, ...), with which it would refuse the options below, and
// proxies, through which its nodes would speak to each other.
bool is_setting(std::string_view name) {
  // Without this one etcd refuses to start where its authors have not tried it.
  if (name == "ETCD_UNSUPPORTED_ARCH") return false;
  return name.starts_with("ETCD_") || local::names_proxy(name);
}

// What comes before a command to run it without the user's settings.
std::vector<std::string> without_settings() {
  std::vector<std::string> words;
  for (char** setting = environ; *setting != nullptr; ++setting) {
    const std::string_view text = *setting;
    const std::string_view name = text.substr(0, text.find('='));
    if (is_setting(name)) words.insert(words.end(), {"-u", std::string(name)});
  }
  if (!words.empty()) words.insert(words.begin(), "env");
  return words;
}

// Returns the words to put before a command, so that the data of earlier members are deleted first:
// they take 64 MB each.
std::vector<std::string> without_earlier_data(const std::string& data) {
  return wrap_in_shell(R"(for old in "${0%/*}"/etcd*; do [ "$old" = "$0" ] || rm -rf "$old"; done)",
                       data, {});
}

}  // namespace

local::Attempt<void> check_installed() {
  if (program().empty()) return not_installed();
  return {};
}

local::Attempt<std::string> installed_version() {
  const std::string path = program();
  if (path.empty()) return not_installed();
  return version_of_program(path);
}

// Each plan of a search asks for this, and starting etcd costs as much as a tenth of a short run.
local::Attempt<std::string> version_of_program(const std::string& path) {
  thread_local std::map<std::pair<std::string, std::filesystem::file_time_type>, std::string> known;
  std::error_code ignored;
  std::string& version = known[{path, std::filesystem::last_write_time(path, ignored)}];
  if (!version.empty()) return {boost::system::in_place_value, version};
  const auto said = local::run_program({path, "--version"});
  if (!said) return said.error();
  constexpr std::string_view kLabel = "etcd Version: ";
  const std::size_t begin = said->output.find(kLabel);
  if (begin == std::string::npos) {
    return local::Obstacle("etcd: `etcd --version` does not say which version it is",
                           "is it the etcd server?");
  }
  const std::size_t from = begin + kLabel.size();
  const std::size_t end = said->output.find('\n', from);
  version = said->output.substr(from, end - from);
  return {boost::system::in_place_value, version};
}

std::string url_of(const LaunchingPower& launching, NodeId node, std::uint16_t port) {
  return fmt::format("http://{}:{}", launching.address(node), port);
}

std::vector<std::string> command_line(const LaunchingPower& launching, NodeId node,
                                      const MemberStart& start, const EtcdOptions& options,
                                      std::string_view version) {
  std::string cluster;
  for (const NodeId member : start.members) {
    cluster += fmt::format("{}{}={}", cluster.empty() ? "" : ",", node_name(member),
                           url_of(launching, member, options.peer_port));
  }
  const std::string directory = launching.directory(node);
  const std::string data = directory + "/" + start.data;
  const std::string clients = url_of(launching, node, options.client.port);
  const std::string peers = url_of(launching, node, options.peer_port);
  std::vector<std::string> argv;
  if (start.joins) argv = without_earlier_data(data);
  for (std::string& word : without_settings()) argv.push_back(std::move(word));
  // An image may lack `env`.
  if (options.verifies &&
      (options.versions.empty() || options.versions[start.version].image.empty()))
    argv.insert(argv.end(), {"env", "ETCD_VERIFY=all"});
  const std::string path =
      options.versions.empty() ? program() : options.versions[start.version].program;
  argv.insert(
      argv.end(),
      {path, "--name=" + node_name(node), "--data-dir=" + data, "--listen-client-urls=" + clients,
       "--advertise-client-urls=" + clients, "--listen-peer-urls=" + peers,
       "--initial-advertise-peer-urls=" + peers, "--initial-cluster=" + cluster,
       fmt::format("--initial-cluster-state={}", start.joins ? "existing" : "new"),
       "--initial-cluster-token=faultline",
       // Else it takes no new member until all have been up for 5 s, which they seldom are.
       "--strict-reconfig-check=false",
       fmt::format("--heartbeat-interval={}", options.heartbeat_interval / kMillisecond),
       fmt::format("--election-timeout={}", options.election_timeout / kMillisecond),
       "--logger=zap", "--log-outputs=stderr"});
  if (options.pre_vote) argv.push_back(fmt::format("--pre-vote={}", *options.pre_vote));
  if (options.has_small_limits)
    argv.insert(argv.end(), {"--backend-batch-limit=5", "--max-wals=2"});
  if (options.object == "watch" && options.history > 0) {
    argv.insert(argv.end(),
                {"--auto-compaction-mode=periodic",
                 fmt::format("--auto-compaction-retention={}s", options.history / kSecond)});
  }
  for (std::string& argument : arguments(options.snapshots, version)) {
    argv.push_back(std::move(argument));
  }
  return with_assertion_file(std::move(argv));
}

}  // namespace faultline::etcd
