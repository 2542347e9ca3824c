// The etcd target: the etcd that is installed on this machine, one process a node.
// Lives on the event loop; of a run it remembers which member which node is.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "harness/core/target.hpp"
#include "targets/engine/ability.hpp"
#include "targets/engine/setting.hpp"
#include "targets/etcd/etcd_options.hpp"
#include "targets/etcd/etcd_program.hpp"

namespace faultline::etcd {

// What its clients can do, on which objects.
std::vector<Ability> client_abilities();

std::span<const Setting> known_settings();
// Error: there is no such setting, or no such value of it.
Result<void> apply_settings(std::span<const std::string> given, EtcdOptions& options);

}  // namespace faultline::etcd

namespace faultline {

std::unique_ptr<Target> make_etcd_target(const etcd::EtcdOptions& options = {});

}  // namespace faultline
