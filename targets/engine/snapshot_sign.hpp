// SnapshotSign: how a scenario brings a target to take snapshots, and sees them. A plain value.
#pragma once

#include <string>
#include <vector>

namespace faultline {

struct SnapshotSign {
  std::string
      line;  // A node logs a line with this text for each one. It is empty if that is unknown.
  std::vector<std::string> settings = {};  // These make snapshots frequent: "name=value".
};

}  // namespace faultline
