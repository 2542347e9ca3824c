#include "harness/environments/containers/entrance.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include "harness/environments/linux/run_program.hpp"
#include "harness/environments/remote/packet_delay.hpp"

namespace faultline::containers {
namespace {

constexpr std::chrono::seconds kEntrancePatience(10);
// Where users do not look.
constexpr const char* kPath = "PATH=$PATH:/usr/sbin:/sbin\n";
// "$1" is the address.
constexpr const char* kCheck = R"sh(grep -q -- "-- $1\$" /proc/net/fib_trie || {
 echo "no process here has the address $1: it has ended, or runs on another machine" >&2; exit 1; }
)sh";
constexpr const char* kProbe = R"sh(if command -v nft >/dev/null; then
 nft list tables >/dev/null && echo nft
elif command -v iptables >/dev/null; then iptables -w -S >/dev/null && echo iptables
else echo 'there is neither nft nor iptables; install nftables'; fi)sh";

std::string last_line(std::string text) {
  while (text.ends_with('\n')) text.pop_back();
  return text.substr(text.rfind('\n') + 1);
}

}  // namespace

std::vector<std::string> Entrance::enter(pid_t pid, const std::vector<std::string>& command) const {
  std::vector<std::string> argv = prefix;
  argv.insert(argv.end(), {"--target", std::to_string(pid), "--"});
  argv.insert(argv.end(), command.begin(), command.end());
  return argv;
}

std::vector<std::string> Entrance::enter_with_script(pid_t pid, const std::string& address,
                                                     const std::string& script) const {
  return enter(pid, {"sh", "-c", kPath + (kCheck + script), "sh", address});
}

Result<Entrance> find_entrance(pid_t pid, const std::string& address) {
  std::vector<std::vector<std::string>> ways = {{"nsenter", "--net"}};
  if (::geteuid() != 0) {
    // Containers without root have a user namespace that belongs to their user.
    ways = {{"nsenter", "--user", "--preserve-credentials", "--net"},
            // What runs as root we may not end.
            {"sudo", "-n", "timeout", "-k", "1", "9", "nsenter", "--net"}};
  }
  std::string reason;
  for (const auto& way : ways) {
    Entrance entrance{way};
    const auto run = local::run_program(
        address.empty() ? entrance.enter(pid, {"sh", "-c", std::string(kPath) + kProbe})
                        : entrance.enter_with_script(pid, address, kProbe),
        kEntrancePatience);
    const std::string said = run ? last_line(run->output) : run.error().message;
    if (said == "nft") return entrance;
    entrance.firewall = remote::Firewall::iptables;
    if (said == "iptables") return entrance;
    reason = said;
  }
  return Error{fmt::format("the network of a container cannot be entered{}: {}",
                           ::geteuid() == 0 ? "" : " without root", reason)};
}

const std::string& why_no_delays() {
  static const std::string kReason = [] {
    const char* const options = ::geteuid() == 0 ? "-n" : "-rn";
    const auto run = local::run_program(
        {"unshare", options, "sh", "-c", kPath + remote::netem_probe_script()}, kEntrancePatience);
    if (run && run->code == 0) return std::string();
    return fmt::format("this machine's kernel cannot delay packets (sch_netem): {}",
                       run ? last_line(run->output) : run.error().message);
  }();
  return kReason;
}

}  // namespace faultline::containers
