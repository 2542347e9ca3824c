#include "harness/environments/virtual/checkpoints/saved_view.hpp"

#include <sys/stat.h>

#include <stdexcept>

#include "harness/core/errors.hpp"
#include "harness/environments/virtual/disk/inodes.hpp"

namespace faultline::virtual_time {
namespace {

Inode inode_named(const std::string& path) {
  struct stat about {};
  return ::lstat(path.c_str(), &about) == 0 ? Inode{about.st_dev, about.st_ino} : Inode{};
}

}  // namespace

Inode Moves::of(const Inode& before) const {
  if (const auto found = inodes.find(before); found != inodes.end()) return found->second;
  const auto found = devices.find(before.device);
  return {found == devices.end() ? before.device : found->second, before.number};
}

// In a user namespace, a file of the machine that was changed has another number in a new overlay.
SavedView::SavedView(local::FileView& view) : view_(view) {
  if (!view.can_renew()) {
    throw std::runtime_error("this machine allows no overlay or no pivot_root");
  }
  for (const local::FileView::Layer& layer : view.layers()) {
    held_.push_back(hold_inode(layer.place));
    for_each_name_below(layer.changes, [&](const std::string& change, ino_t /*number*/) {
      const std::string path = layer.place + change.substr(layer.changes.size());
      if (const Inode inode = inode_named(path); has(inode.device)) changed_[path] = inode;
    });
  }
}

void SavedView::restore(const std::function<void()>& replace_layers, Moves& moves) {
  const std::vector<local::FileView::Layer> before = view_.layers();
  require(view_.renew(replace_layers));
  for (std::size_t i = 0; i < before.size(); ++i) {
    moves.devices[before[i].device] = view_.layers().at(i).device;
  }
  for (const auto& [path, inode] : changed_) {
    if (const Inode now = inode_named(path); now != moves.of(inode)) moves.inodes[inode] = now;
  }
}

}  // namespace faultline::virtual_time
