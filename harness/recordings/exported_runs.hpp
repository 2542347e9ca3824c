// Copies results so that they can be uploaded: without secrets, and without the links and hidden
// files that an archive of a CI system would follow or drop. restored_run.hpp is the way back.
// It blocks.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/recordings/recorded_run.hpp"

namespace faultline {

struct Exported {
  std::map<std::string, std::string> withheld;  // the origin of each secret, by its name
  std::vector<std::string> left_out;            // pages and runs that may have had a secret
};

// Writes the report of a copied run again, after secrets were taken out of its other files.
using ReportWriter = void (*)(const RecordedRun& run, const History& history);

// Copies each file or folder into the new folder `to`. Throws UsageError or SystemError, and then
// leaves no copy.
Exported export_results(const std::vector<std::string>& paths, const std::filesystem::path& to,
                        bool keeps_secrets, ReportWriter write_report);

}  // namespace faultline
