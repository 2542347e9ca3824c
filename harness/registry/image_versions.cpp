#include "harness/registry/image_versions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

#include "harness/environments/containers/copy.hpp"
#include "harness/environments/containers/selection.hpp"

namespace faultline {

Result<std::string> prepare_images(const TestPlan& plan, std::span<const std::string> images) {
  const auto found = containers::find_containers({plan.compose, plan.containers});
  if (!found) return found.error();
  if (found->containers.empty()) return {};  // the environment asks which are meant
  if (found->tool != "docker") return Error{"--versions: only Docker's containers can be upgraded"};
  const Result<void> copyable = containers::check_copyable(found->containers);
  if (!copyable) return Error{"--versions: " + copyable.error().message};
  const containers::Container& first = found->containers.front();
  std::vector<std::string> described;
  for (const std::string& image : images) {
    const auto id = containers::image_id(found->tool, image.empty() ? first.image_id : image);
    if (!id) return Error{"--versions: " + id.error().message};
    described.push_back(fmt::format("{} ({:.12})", image.empty() ? first.image : image, *id));
  }
  return {boost::system::in_place_value, fmt::format("{}", fmt::join(described, ", "))};
}

}  // namespace faultline
