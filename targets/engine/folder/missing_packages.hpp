// missing_packages: which of the Debian packages that a target names this machine lacks. Any
// thread.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace faultline::folder {

// Returns those that are not installed, by dpkg's database; none where there is no such database.
std::vector<std::string> missing_packages(
    const std::vector<std::string>& packages,
    const std::filesystem::path& database = "/var/lib/dpkg/status");

// Returns what to append to an error that a missing package may have caused: "; it needs ...".
// Empty if all are installed.
std::string advice_to_install(const std::vector<std::string>& packages);

}  // namespace faultline::folder
