// The versions of a target that is a folder: which ones a plan means, and what they say of
// themselves. The functions block.
#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/plan/plan.hpp"
#include "targets/engine/folder/description.hpp"
#include "targets/engine/version_source.hpp"

namespace faultline {

struct DescribedFolder {
  const std::string& name;
  const std::filesystem::path& path;
  const folder::TargetDescription& description;
  std::span<const Setting> settings;

  // Returns the folder of the target's 'programs', or an empty text if it names none.
  std::string programs() const { return folder_of_programs(description.programs); }
  // Fills in a command that runs here, and not on a node. Such a command has no placeholders but
  // {target}, {version} and {set:NAME}.
  std::vector<std::string> words(const folder::Command& command, const TestPlan& plan,
                                 const std::string& version_folder) const;
};

// Returns the directory to which the target in that folder may write. It belongs to the user, since
// an installed folder may belong to somebody else.
std::filesystem::path cache_of(const std::filesystem::path& folder);

// Runs the target's command 'version' with the programs in `version_folder`, or with those that are
// installed. Returns the first text that looks like a version, "7.0.15", or else the first line.
Result<std::string> ask_version(const DescribedFolder& target, const TestPlan& plan,
                                const std::string& version_folder);

// Returns the versions that the plan's --versions names. Returns an error if there is no such
// version, or if the target's rules forbid their order.
Result<std::vector<VersionSource>> versions_of(const DescribedFolder& target, const TestPlan& plan);

// Prepares those versions, and checks that nodes would run their programs. Returns what they say of
// themselves, "7.0.15, 8.0.2", or an empty text if that is not known.
Result<std::string> prepare_versions_of(const DescribedFolder& target, const TestPlan& plan);

}  // namespace faultline
