#include "targets/engine/folder/missing_packages.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <fstream>
#include <string_view>

namespace faultline::folder {

// The database has a paragraph for each package: "Package: NAME", then "Status: install ok
// installed". A package that was removed may still be there, with another status.
std::vector<std::string> missing_packages(const std::vector<std::string>& packages,
                                          const std::filesystem::path& database) {
  constexpr std::string_view kPackage = "Package: ";
  std::ifstream file(database);
  if (!file) return {};
  std::vector<std::string> missing = packages;
  std::string package;
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with(kPackage)) package = line.substr(kPackage.size());
    if (line.starts_with("Status: ") && line.ends_with(" installed")) {
      std::erase(missing, package);
    }
  }
  return missing;
}

std::string advice_to_install(const std::vector<std::string>& packages) {
  const std::vector<std::string> missing = missing_packages(packages);
  if (missing.empty()) return "";
  return fmt::format("; it needs packages that are not installed; as root: apt-get install {}",
                     fmt::join(missing, " "));
}

}  // namespace faultline::folder
