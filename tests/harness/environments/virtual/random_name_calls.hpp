// A random sequence of changes of names, truncations and syncs, and what a power failure after it
// may leave on ext4: the state after some call, and no earlier than the last commit of the journal.
// The same sequence runs on ext4 and on the virtual disk. A plain value.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace faultline::virtual_time {

class RandomNameCalls {
 public:
  explicit RandomNameCalls(std::uint64_t seed);

  // Creates the folder and makes the calls in it. Many of them fail, as their names are random.
  void make(const std::filesystem::path& folder) const;

  struct Outcome {
    std::string broken;  // It is empty if the state is allowed.
    bool may_lose = false;
    bool has_lost_all = false;  // since the last commit
  };
  // Judges the folder after a power failure. To learn the states, it repeats the calls in
  // `scratch`.
  Outcome judge(const std::filesystem::path& folder, const std::filesystem::path& scratch) const;

  enum class Kind : std::uint8_t {
    create,
    rename,
    exchange,
    link,
    symlink,
    unlink,
    mkdir,
    rmdir,
    truncate,
    // The next ones are on a file of their own. These do not commit the journal,
    overwrite_with_fdatasync,
    overwrite_with_o_dsync,
    overwrite_with_msync,
    // and these do.
    append_with_fdatasync,
    append_with_o_dsync,
    append_with_fsync,
    fsync_folder,
  };
  struct Call {
    Kind kind;
    std::string name;
    std::string other;
    std::uint64_t blocks;
  };

 private:
  void make(const std::filesystem::path& folder,
            const std::function<void(const Call&)>& after_each) const;

  std::vector<Call> calls_;
};

}  // namespace faultline::virtual_time
