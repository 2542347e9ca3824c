// SavedFiles: the contents of all that programs share and can change: the world's file systems, the
// run's directory, and shared memory. Each run that goes on from a checkpoint gets copies of its
// own. restore() is called once, in a process that was forked for that run. Methods throw
// std::runtime_error if they fail.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/environments/virtual/checkpoints/errands.hpp"
#include "harness/environments/virtual/checkpoints/regions.hpp"
#include "harness/environments/virtual/checkpoints/saved_tree.hpp"
#include "harness/environments/virtual/checkpoints/saved_view.hpp"

namespace faultline::virtual_time {

class SavedFiles {
 public:
  explicit SavedFiles(local::FileView& view);  // It only looks.

  std::uint64_t bytes() const;  // of the files that have names
  // Returns whether the files on that device are saved here, by their inodes.
  bool covers(dev_t device) const;
  bool has(const Inode& inode) const;  // in one of the file systems
  bool is_in_view(dev_t device) const { return view_.has(device); }  // Its changes are saved.
  // Makes sure that a file is saved which is open behind this link in /proc.
  void keep_open(const Inode& inode, const std::string& link);
  // The same for a shared region of a process, after all open files.
  void keep_mapped(const Region& region, pid_t process, Errands& errands);
  // No program runs from now on. `given` are the names that the run's directory had at first.
  void seal(const std::vector<std::string>& given);

  // Mounts the copies, and shows `directory` as the run's, with what the run has written so far.
  void restore(const std::string& directory);
  const Moves& moves() const { return moves_; }
  // Returns a path of the copy, and its inode.
  std::string path_of(const Inode& inode) const;
  Inode copy_of(const Inode& inode) const;
  // Call it when all files are open and mapped again.
  void finish() const;

 private:
  struct Memory {
    FileDescriptor contents;
    bool is_whole = false;  // It is the file itself, and not a copy of its mapped parts.
    int seals = 0;
    std::map<off_t, std::uint64_t> parts = {};  // the size that was copied from each offset
  };

  const SavedTree* tree_of(dev_t device) const;
  std::string saved_run() const;

  SavedView view_;
  Moves moves_;
  std::vector<SavedTree> trees_;
  dev_t memory_device_ = 0;
  std::map<Inode, Memory> memories_;
};

}  // namespace faultline::virtual_time
