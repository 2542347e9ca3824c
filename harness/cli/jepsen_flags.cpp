#include "harness/cli/jepsen_flags.hpp"

namespace faultline::cli {

std::optional<JepsenFlag> find_jepsen_flag(const Command& command, std::string_view name) {
  using enum JepsenFlag::Use;
  constexpr std::string_view kOfPackages =
      "name the programs in target.json, or pass a folder or a .deb file to --versions";
  constexpr std::string_view kOfRuns =
      "name the run as an argument, by its directory; the default is the latest run";
  static constexpr JepsenFlag kFlags[] = {
      {"-n", list_item, "--nodes"},
      {"--node", list_item, "--nodes"},
      {"--username", spelling, "--ssh-user"},
      {"--ssh-private-key", spelling, "--ssh-key"},
      {"--strict-host-key-checking", excluding, "--ssh-known-hosts"},
      {"--logging-json", spelling, "--json"},
      {"--password", refused, "--ssh-key",
       "set FAULTLINE_SSH_PASSWORD instead, and FAULTLINE_SUDO_PASSWORD if that differs"},
      {"--no-ssh", refused, "--ssh-key",
       "SSH is used only with --env ssh; to run the nodes here, pass --env local or virtual"},
      {"--leave-db-running", refused, "--keep-data",
       "pass --keep-data to keep the nodes' files, or look into a run in virtual time with "
       "replay --stop-at"},
      {"--tarball", refused, "--versions", kOfPackages},
      {"--package-url", refused, "--versions", kOfPackages},
      {"--test-count", refused, "--shard",
       "limit a search with --for or --cpu, or a campaign with --seeds"},
      {"-t", refused, "run", kOfRuns},
      {"--test", refused, "run", kOfRuns},
      {"-p", spelling, "--port"},
      {"-b", spelling, "--address"}};
  for (const JepsenFlag& flag : kFlags) {
    if (flag.name == name && command.find_option(flag.ours) != nullptr) return flag;
  }
  return std::nullopt;
}

}  // namespace faultline::cli
