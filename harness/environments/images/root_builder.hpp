// RootBuilder: applies the layers of an image to a folder, as the OCI image specification says.
// The result is the same for every user and umask, and nothing outside the folder is touched.
#pragma once

#include <sys/types.h>

#include <ctime>
#include <string>
#include <unordered_map>
#include <unordered_set>

#include "harness/core/result.hpp"
#include "harness/environments/images/tar_reader.hpp"

namespace faultline::images {

class RootBuilder {
 public:
  // `root` is an empty folder without a default ACL and without the set-group-ID bit.
  explicit RootBuilder(std::string root) : root_(std::move(root)) {}

  // Fails if the uncompressed layer does not have the digest `diff_id`.
  Result<void> add_layer(const Extent& layer, const std::string& diff_id);
  // Sets the modification times of the folders. A folder that no layer lists has the time 0.
  Result<void> finish() const;

 private:
  // All paths are absolute within the root. Except for `name`, they have no links among their
  // parents, so the kernel cannot leave the root when it follows them.
  Result<std::string> locate(std::string_view name) const;
  Result<void> add_entries(TarReader& tar);
  Result<void> add_entry(TarReader& tar, archive_entry* entry, const std::string& path);
  Result<void> add_hard_link(const std::string& path, std::string_view name);
  Result<void> add_whiteout(const std::string& folder, const std::string& name);
  Result<void> make_folder(const std::string& path);
  Result<void> hide(const std::string& path);
  Result<void> hide_children(const std::string& folder);
  Result<void> remove(const std::string& path) const;
  void mark_written(std::string path);
  mode_t type_of(const std::string& path) const;  // It is 0 if nothing is there.

  std::string root_;
  std::unordered_map<std::string, timespec> folder_times_;
  std::unordered_set<std::string> devices_;  // They are dropped, and so are hard links to them.
  // Whiteouts hide only what lower layers made, wherever they are in their own layer.
  std::unordered_set<std::string> written_;  // by the current layer, with their parents
  std::unordered_set<std::string> cleared_;  // folders that have nothing of lower layers
};

}  // namespace faultline::images
