#include "harness/registry/image_versions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

#include "harness/environments/containers/copy.hpp"
#include "harness/environments/containers/selection.hpp"
#include "harness/registry/service_stacks.hpp"

namespace faultline {
namespace {

Result<std::string> name_images_of_stack(const TestPlan& plan,
                                         std::span<const std::string> images) {
  const auto stack = stack_of(plan);
  if (!stack) return stack.error();
  const auto upgraded = std::ranges::find_if((*stack)->hosts, &stack::ServiceHost::is_upgraded);
  std::vector<std::string> described;
  std::string before;
  for (std::size_t i = 0; i < images.size(); ++i) {
    const std::string& name = images[i].empty() ? upgraded->service.image : images[i];
    const std::string& digest = (*stack)->bundle.images.at(name).digest;
    const std::string id = digest.substr(digest.find(':') + 1);
    if (std::exchange(before, id) == id) {
      return Error{fmt::format("--versions: {} and {} are the same image ({:.12})",
                               plan.versions[i - 1], plan.versions[i], id)};
    }
    described.push_back(fmt::format("{} ({:.12})", name, id));
  }
  return {boost::system::in_place_value, fmt::format("{}", fmt::join(described, ", "))};
}

}  // namespace

Result<std::string> prepare_images(const TestPlan& plan, std::span<const std::string> images) {
  if (runs_images(plan)) return name_images_of_stack(plan, images);
  const auto found = containers::find_containers({plan.compose, plan.containers});
  if (!found) return found.error();
  if (found->containers.empty()) return {};  // the environment asks which are meant
  if (found->tool != "docker") return Error{"--versions: only Docker's containers can be upgraded"};
  const Result<void> copyable = containers::check_copyable(found->containers);
  if (!copyable) return Error{"--versions: " + copyable.error().message};
  const containers::Container& first = found->containers.front();
  std::vector<std::string> described;
  std::vector<std::string> ids;  // empty for the containers' own image
  for (const std::string& image : images) {
    const auto id = containers::image_id(found->tool, image.empty() ? first.image_id : image);
    if (!id) return Error{"--versions: " + id.error().message};
    described.push_back(fmt::format("{} ({:.12})", image.empty() ? first.image : image, *id));
    ids.push_back(image.empty() ? "" : *id);
  }
  for (const containers::Container& container : found->containers) {
    const std::string own = container.image_id.substr(container.image_id.find(':') + 1);
    const auto id_at = [&](std::size_t i) { return ids[i].empty() ? own : ids[i]; };
    for (std::size_t i = 1; i < ids.size(); ++i) {
      if (id_at(i - 1) != id_at(i)) continue;
      return Error{fmt::format(
          "--versions: {} and {} are the same image ({:.12}), so {} would not be upgraded",
          plan.versions[i - 1], plan.versions[i], id_at(i), container.name)};
    }
  }
  return {boost::system::in_place_value, fmt::format("{}", fmt::join(described, ", "))};
}

}  // namespace faultline
