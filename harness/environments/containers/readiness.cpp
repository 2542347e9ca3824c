#include "harness/environments/containers/readiness.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include "harness/environments/containers/entrance.hpp"
#include "harness/environments/containers/selection.hpp"
#include "harness/environments/linux/find_program.hpp"

namespace faultline::containers {
namespace {

// By trying it on the network that we are in.
std::string faults_there_are() {
  const auto entrance = find_entrance(::getpid(), "");
  if (!entrance) return fmt::format("partitions only of whole nodes: {}", entrance.error().message);
  const std::string& reason = why_no_delays();
  return reason.empty() ? "with all faults" : fmt::format("all faults but packet: {}", reason);
}

}  // namespace

local::Finding look_at_containers() {
  local::Finding finding{"containers", false, "there is neither docker nor podman",
                         "install one of them, on Debian: docker.io or podman", false};
  if (!local::find_program("docker").empty()) {
    const auto answer = ask("docker", {"version", "--format", "Docker {{.Server.Version}}"});
    if (answer) {
      finding.works = true;
      finding.detail = answer->substr(0, answer->find('\n'));
    } else {
      finding.detail = answer.error().message.substr(answer.error().message.rfind('\n') + 1);
      finding.remedy = "start its daemon, or join the group docker; or use podman";
    }
  }
  // Even its --version makes a directory.
  if (!finding.works && !local::find_program("podman").empty()) {
    finding.works = true;
    finding.detail = "Podman";
  }
  if (finding.works) finding.detail += ", " + faults_there_are();
  return finding;
}

}  // namespace faultline::containers
