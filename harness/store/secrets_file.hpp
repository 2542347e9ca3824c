// SecretsFile: keeps the cluster's secrets in a run's folder, where `export` learns of them.
#pragma once

#include <filesystem>
#include <fstream>

#include "harness/core/cluster_secrets.hpp"
#include "harness/json/json_value.hpp"

namespace faultline {

class SecretsFile {
 public:
  // Writes the file if there are new secrets. A log may have them from that moment on.
  void keep_in(const std::filesystem::path& folder) {
    const ClusterSecrets& secrets = cluster_secrets();
    const std::size_t count = secrets.names.size() + secrets.others.size();
    if (std::exchange(written_, count) == count) return;
    std::map<std::string, std::string> names = secrets.names;
    names.insert(secrets.others.begin(), secrets.others.end());
    std::ofstream(folder / kSecretsFile)
        << Json(names).dump(1, ' ', false, Json::error_handler_t::replace) << '\n';
  }

 private:
  std::size_t written_ = 0;
};

}  // namespace faultline
