// OpenFiles: the kernel's files that programs and the supervisor have open, with their positions
// and locks. A fork would share these with the checkpoint, so each is opened again, once for all
// descriptors that share it. Files of ours need nothing: the supervisor's fork copies them. Methods
// throw std::runtime_error if they fail.
#pragma once

#include <fcntl.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/environments/virtual/checkpoints/saved_files.hpp"
#include "harness/environments/virtual/files/observed_files.hpp"
#include "harness/environments/virtual/processes/process.hpp"

namespace faultline::virtual_time {

struct SavedDescriptor {
  int number = -1;
  std::size_t file = 0;  // of OpenFiles
  bool closes_at_exec = false;
  std::vector<struct flock> locks = {};  // These belong to the process.
};

class OpenFiles {
 public:
  // Returns the descriptors of the process that must be replaced; null means the supervisor itself.
  // It only looks.
  std::vector<SavedDescriptor> look_at(const Process* process);
  // Has `files` keep the contents. Throws if a file that is not saved is open for writing, or
  // locked.
  void keep_in(SavedFiles& files) const;
  bool is_written(const Inode& inode) const;  // Returns whether it is open for writing.

  // Returns a descriptor for each file. The copies of all processes must be there, and still have
  // what they have inherited. It is not open where they can keep that.
  std::vector<FileDescriptor> open_again(const SavedFiles& files) const;

  // Gives those of inotify their watches. Call it late, since they would see the other steps.
  void watch_again(const SavedFiles& files, const std::vector<FileDescriptor>& opened) const;

 private:
  struct Watch {
    Inode inode;
    std::uint32_t events = 0;
  };
  struct OpenFile {
    pid_t holder = 0;  // the first process that has it; 0: the supervisor
    int number = -1;   // its descriptor
    Inode inode;
    std::string path;  // as the holder sees it
    bool has_name = true;
    bool is_folder = false;
    int flags = 0;
    off_t position = 0;  // In a folder that is being read, it is -1 less the names still to come.
    int whole_lock = 0;  // as flock() takes it
    std::vector<struct flock> locks;
    pid_t process = 0;              // that it stands for, if it is a pidfd
    ChangeFile* watcher = nullptr;  // if it is one of inotify
    std::map<int, Watch> watches;

    std::string in_proc(const char* entry) const;
    std::string link() const;
  };

  static void read_details(OpenFile& file, SavedDescriptor& descriptor);
  std::size_t index_of(OpenFile file);
  static FileDescriptor open(const OpenFile& file, const SavedFiles& files);

  std::vector<OpenFile> files_;
};

}  // namespace faultline::virtual_time
