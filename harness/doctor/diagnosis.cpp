#include "harness/doctor/diagnosis.hpp"

#include <fmt/format.h>

#include <utility>

#include "harness/doctor/installed_targets.hpp"
#include "harness/environments/containers/readiness.hpp"
#include "harness/environments/local/probes.hpp"
#include "harness/environments/local/resources.hpp"
#include "harness/registry/target_folders.hpp"
#include "harness/session/virtual_recording.hpp"

namespace faultline::doctor {

std::vector<std::string> missing_in(const std::vector<local::Finding>& findings) {
  std::vector<std::string> missing;
  for (const local::Finding& finding : findings) {
    if (finding.needed && !finding.works) missing.push_back(finding.name);
  }
  return missing;
}

Diagnosis diagnose(const std::string& results) {
  constexpr const char* kThisProgram = "/proc/self/exe";
  Diagnosis found;
  found.machine = {local::probe_namespaces(), local::probe_mounts(),
                   local::probe_guardian(kThisProgram)};
  const local::Finding tun = local::probe_network(kThisProgram, local::PortKind::tun);
  const local::Finding veth = local::probe_network(kThisProgram, local::PortKind::packet);
  if (tun.works || veth.works) found.network = tun.works ? tun.name : veth.name;
  const std::string use = fmt::format("--env local uses {}", found.network);
  found.machine.insert(found.machine.end(),
                       {tun, veth,
                        local::Finding{"network", !found.network.empty(),
                                       found.network.empty() ? "neither TUN nor veth" : use,
                                       "either one is enough", true},
                        local::probe_fuse(), local::probe_ptrace()});
  for (local::Finding& finding : local::look_at_resources(results)) {
    found.machine.push_back(std::move(finding));
  }
  found.containers = containers::look_at_containers();
  found.virtual_time = look_at_virtual_time();
  for (const TargetEntry& target : targets()) found.targets.push_back(look_at_program(target));
  for (const TargetEntry& target : targets_in_folders()) {
    found.targets.push_back(look_at_folder(target));
  }
  return found;
}

}  // namespace faultline::doctor
