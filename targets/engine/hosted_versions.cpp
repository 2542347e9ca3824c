#include "targets/engine/hosted_versions.hpp"

#include <optional>
#include <utility>

#include "targets/engine/hosted_cluster.hpp"

namespace faultline {
namespace {

class HostedVersions final : public VersionPower {
 public:
  HostedVersions(HostingPower& hosting, ReplacingPower& replacing,
                 std::vector<HostedVersion> versions)
      : hosting_(hosting), replacing_(replacing), versions_(std::move(versions)) {}

  std::vector<std::string> names() const override {
    std::vector<std::string> names;
    for (const HostedVersion& version : versions_) names.push_back(version.name);
    return names;
  }

  UpgradeRules rules() const override { return {.back = UpgradeRules::Back::always}; }

  Result<void> launch(NodeId node, std::size_t version) override {
    return replacing_.replace(node, versions_[version].program);
  }

  Task<std::string> why_not_up(NodeId node) override { return why_silent(hosting_, node); }

 private:
  HostingPower& hosting_;
  ReplacingPower& replacing_;
  const std::vector<HostedVersion> versions_;
};

}  // namespace

std::unique_ptr<VersionPower> make_hosted_versions(Environment& environment,
                                                   std::vector<HostedVersion> versions) {
  HostingPower* const hosting = environment.powers().hosting;
  auto* const replacing = dynamic_cast<ReplacingPower*>(hosting);
  if (replacing == nullptr) return nullptr;
  return std::make_unique<HostedVersions>(*hosting, *replacing, std::move(versions));
}

}  // namespace faultline
