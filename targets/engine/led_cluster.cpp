#include "targets/engine/led_cluster.hpp"

#include <utility>

#include "targets/engine/admin.hpp"
#include "targets/engine/hosted_cluster.hpp"
#include "targets/engine/inspection.hpp"

namespace faultline {
namespace {

class LedTarget : public Target {
 public:
  explicit LedTarget(LedCluster cluster) : cluster_(std::move(cluster)) {}

  Task<Result<void>> start(Environment& environment) override {
    Readiness readiness{has_hosted_leader, "no leader was elected"};
    return start_hosted(environment, cluster_.name, {cluster_.nodes, cluster_.arguments},
                        std::move(readiness), cluster_.start_timeout);
  }

  std::unique_ptr<ReadinessPower> readiness(Environment& environment) override {
    return hosted_readiness(environment, cluster_.start_timeout);
  }

  std::unique_ptr<Client> connect(Environment& environment, NodeId node, Process process) override {
    return kv::make_kv_client(environment, node, process, cluster_.client);
  }

  Task<std::optional<Leader>> leader(Environment& environment) override {
    return hosted_leader(environment);
  }

  std::unique_ptr<MembershipPower> membership(Environment& environment) override {
    if (environment.powers().hosting == nullptr) return nullptr;
    return make_hosted_membership(environment);
  }

  std::unique_ptr<ContentsPower> contents(Environment& environment) override {
    if (environment.powers().hosting == nullptr) return nullptr;
    return make_hosted_contents(environment);
  }

  VersionPower* versions(Environment& environment) override {
    if (!versions_ && !cluster_.versions.empty()) {
      versions_ = make_hosted_versions(environment, cluster_.versions);
    }
    return versions_.get();
  }

 private:
  const LedCluster cluster_;
  std::unique_ptr<VersionPower> versions_;
};

}  // namespace

std::unique_ptr<Target> make_led_target(LedCluster cluster) {
  return std::make_unique<LedTarget>(std::move(cluster));
}

}  // namespace faultline
