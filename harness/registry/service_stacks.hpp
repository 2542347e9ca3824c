// The stack of a plan whose nodes run images in virtual time: it comes from a Compose file, from
// the images that a target names, or from a stored run. The functions block.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/environments/stack/stack.hpp"
#include "harness/registry/registry.hpp"
#include "targets/engine/folder/description.hpp"

namespace faultline {

// The question which services are jobs; see StackLauncher::find_jobs().
struct JobTrial {
  std::set<std::string> candidates;
  std::vector<std::string> ready_texts;
  std::string client;  // the service of the clients' host, or empty
};

// It runs the services to answer that. The virtual environment sets it; until then it is null.
using JobFinder = std::function<std::set<std::string>(stack::Bundle, const JobTrial&)>;
JobFinder& job_finder();

// Returns null if the plan has none. A process reads a file and looks up its images only once.
Result<std::shared_ptr<const stack::Stack>> stack_of(const TestPlan& plan);

// Returns the services of a Compose file, with their images.
Result<stack::Bundle> bundle_of_file(const std::string& file);

// If the plan runs a Compose file, gives each role that names services as many nodes as these have
// replicas. Their entrypoints do what a 'setup' does elsewhere, so 'sync' becomes the default.
Result<void> fit_to_services(const TestPlan& plan, folder::TargetDescription& target);

// If that run has a bundle, plans with its Compose file and its target use the run's copies from
// now on. Returns whether it has one.
bool use_stored_services(const TestPlan& plan, const std::filesystem::path& run);

// Returns the run's copy of the target's folder, if one is in use.
std::optional<std::filesystem::path> stored_target_folder(const std::string& name);

// Returns what a run's test.json says about its hosts, or null. All images must be there.
Result<nlohmann::ordered_json> describe_services(const TestPlan& plan);

// Stores the plan's bundle in a new run, and returns the stack as a world needs it, or null.
Result<std::shared_ptr<const stack::Stack>> store_services(const TestPlan& plan,
                                                           const std::filesystem::path& run);

}  // namespace faultline
