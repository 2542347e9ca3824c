// ScratchFolder: a folder for runs that nobody wants to keep. It goes with this object, and soon
// after this process if that is killed.
#pragma once

#include <filesystem>
#include <string>

#include "harness/core/tools/file_descriptor.hpp"

namespace faultline {

class ScratchFolder {
 public:
  // `what` is a part of its name; `where` is it, unless where all such folders are. Throws
  // SystemError.
  explicit ScratchFolder(const std::string& what, const std::filesystem::path& where = {});
  ~ScratchFolder();
  ScratchFolder(const ScratchFolder&) = delete;
  ScratchFolder& operator=(const ScratchFolder&) = delete;

  std::string path() const { return path_.string(); }

 private:
  std::filesystem::path path_;
  FileDescriptor alive_;  // the end of a pipe that only this process holds
};

}  // namespace faultline
