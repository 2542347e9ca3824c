// SavedView: what is needed to recognize the machine's files in a new FileView, whose overlays are
// other devices. The changes themselves are in a tmpfs, which SavedFiles copies. Methods throw
// std::runtime_error if they fail.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/core/tools/file_descriptor.hpp"
#include "harness/environments/linux/file_view.hpp"
#include "harness/environments/virtual/checkpoints/regions.hpp"

namespace faultline::virtual_time {

// Says where files are after a restore.
struct Moves {
  std::map<dev_t, dev_t> devices;  // The files on these have kept their numbers,
  std::map<Inode, Inode> inodes;   // except for these.

  Inode of(const Inode& before) const;
};

class SavedView {
 public:
  explicit SavedView(local::FileView& view);  // It only looks.

  bool has(dev_t device) const { return view_.keeps_changes_on(device); }
  // Renews the view; see FileView::renew().
  void restore(const std::function<void()>& replace_layers, Moves& moves);

 private:
  local::FileView& view_;
  std::vector<FileDescriptor> held_;  // No other device gets the number of one of these.
  std::map<std::string, Inode> changed_;
};

}  // namespace faultline::virtual_time
