// Packs the user's files into a job, for machines that share no disk with this one. It blocks.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

namespace faultline::cli {

struct PackedFiles {
  std::string archive;  // It is a compressed tar file, with paths from the root.
  std::vector<std::filesystem::path> left_out;  // These were too large.
};

// Packs as many of the files and folders as fit into `max_bytes`, each one whole or not at all. The
// paths are absolute. Links are followed. Within a folder, it leaves out hidden names, Python's
// caches and the results of Faultline. Throws UsageError if a file cannot be read.
PackedFiles pack_files(const std::set<std::filesystem::path>& paths, std::size_t max_bytes);

}  // namespace faultline::cli
