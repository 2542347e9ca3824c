// FileView: the machine's files as the programs of a run see them. They find everything at its
// usual path, but their changes go to layers in memory, which end with the mount namespace.
//
// The view is a second tree of mounts, which lies on top of the machine's root. Each file system
// of the machine has an overlay in it, or is read-only if the kernel refuses that. An ordinary user
// cannot overlay a folder that has a mount below it, such as "/". The tree is then read-only, with
// overlays on the writable folders near its top, on the home folder, and on those of the run.
//
// It is for a process with one thread and a mount namespace of its own, after mount_data().
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/core/tools/file_descriptor.hpp"
#include "harness/environments/linux/host_folders.hpp"

namespace faultline::local {

inline constexpr const char* kLayersDirectory = "/mnt/.layers";  // a tmpfs with all changes

class FileView {
 public:
  struct Layer {
    std::string place;    // in the view
    std::string changes;  // the folder that has the files which were made or changed there
    dev_t device = 0;     // of the files at `place`
  };

  // Makes a view the root of the calling process, and so of all that it starts. Shared folders that
  // do not exist are left out. With `has_stable_numbers`, a folder keeps its inode number when the
  // kernel drops it from its cache. If this fails, the process still has the machine's own files,
  // and the error is a note for the user that says so.
  Result<void> enter(const HostFolders& folders, bool has_stable_numbers);

  // Has enter() show other folders, too, each at its place below kDataDirectory, with an overlay.
  void add_folders(std::map<std::string, FileDescriptor> by_place) { added_ = std::move(by_place); }
  bool is_entered() const { return machine_root_.is_open(); }

  // Replaces the view by a new one of the same shape, for all processes of this mount namespace.
  // `replace_layers` is called in between, among the machine's own mounts; it must mount a copy of
  // kLayersDirectory. After an error the process has no usable files.
  Result<void> renew(const std::function<void()>& replace_layers);
  // Returns false if renew() and replace_root() cannot work, as under Docker's default profile.
  bool can_renew() const;

  const std::vector<Layer>& layers() const { return layers_; }
  bool keeps_changes_on(dev_t device) const;  // Returns whether that is the device of a layer.
  std::vector<std::string> shared_folders() const;

 private:
  enum class Cover : std::uint8_t {
    overlay,
    skeleton,  // a folder in memory, with a mount for each name that the machine has there
    read_only,
    shared
  };
  using Covers = std::map<std::string, Cover>;  // by place; each comes after those above it

  Result<void> build();
  void add_writable_places(const HostFolders& folders);
  bool mount_anyhow(const std::string& place, Cover& cover);
  bool mount_part(const std::string& place, Cover cover);
  bool mount_overlay(const std::string& place, const std::string& changes);
  void fill_skeleton(const std::string& place);

  Covers covers_;
  std::vector<Layer> layers_;
  std::string options_;  // of each overlay
  std::map<std::string, FileDescriptor> added_;
  FileDescriptor machine_root_;
};

// Gives all processes of our mount namespace this tree of mounts in place of their view. It must
// be attached nowhere.
Result<void> replace_root(const FileDescriptor& tree);

}  // namespace faultline::local
