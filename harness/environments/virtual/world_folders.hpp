// The folders and mounts of a virtual world. All functions are for the supervisor's process.
#pragma once

#include <sys/types.h>

#include <array>
#include <functional>
#include <string>

#include "harness/core/result.hpp"
#include "harness/core/tools/file_descriptor.hpp"
#include "harness/environments/linux/file_view.hpp"
#include "harness/environments/linux/own_namespaces.hpp"
#include "harness/environments/virtual/processes/process.hpp"

namespace faultline::virtual_time {

inline constexpr const char* kHome = "/mnt/home";        // everybody's: programs behave by its name
inline constexpr const char* kScratch = "/mnt/scratch";  // keeps its files when power fails
inline constexpr const char* kVolumes = "/mnt/volumes";
inline constexpr const char* kSharedMemory = "/dev/shm";
// Each is a tmpfs of the world's own.
inline constexpr std::array<const char*, 4> kFileSystems{local::kDataDirectory, kScratch,
                                                         kSharedMemory, local::kLayersDirectory};

// Mounts all that a new world needs, and enters its view of the machine's files, if there can be
// one. `directory` is the run's, and `images` are for FileView::add_folders().
Result<local::FileView> make_folders(int nodes, const std::string& directory,
                                     local::HostFolders folders,
                                     std::map<std::string, FileDescriptor> images);

bool is_in_memory_of_world(dev_t device);  // Returns whether it is one of kFileSystems.

// Gives the calling process this /tmp. It must have a mount namespace of its own.
bool mount_temporary(const OwnTemporary& temporary);

// The rest is for checkpoints, and throws std::runtime_error if it fails.

// Returns a second mount of the same files, which is attached nowhere.
FileDescriptor clone_mount(const std::string& path, bool with_those_below);
// Unmounts kFileSystems, has `mount_others` replace them, and shows this directory as the run's.
// Call it among the machine's own mounts, and show_home() when the view is there again.
void replace_file_systems(const std::string& directory, const std::function<void()>& mount_others);
void show_home();
// Gives the mount namespace of the process a copy of our view, with the /tmp or the root of the
// program that it comes from.
void show_file_systems_to(const Process& process);

}  // namespace faultline::virtual_time
