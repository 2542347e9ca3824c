// PassedFile: an open file on its way from one program to another by a Unix socket (SCM_RIGHTS).
// It stays open as long as there is one. One thread.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "harness/environments/linux/file_descriptor.hpp"
#include "harness/environments/virtual/files/file.hpp"

namespace faultline::virtual_time {

class PassedFile {
 public:
  explicit PassedFile(std::shared_ptr<File> ours) : ours_(std::move(ours)) {
    ++ours_->descriptors;
    ours_->forget();
  }
  explicit PassedFile(local::FileDescriptor kernels) : kernels_(std::move(kernels)) {}
  ~PassedFile() {
    if (ours_ && --ours_->descriptors == 0) ours_->end();
  }
  PassedFile(const PassedFile&) = delete;
  PassedFile& operator=(const PassedFile&) = delete;

  const std::shared_ptr<File>& ours() const { return ours_; }  // null: it is the kernel's
  const local::FileDescriptor& kernels() const { return kernels_; }

 private:
  std::shared_ptr<File> ours_;
  local::FileDescriptor kernels_;
};

using PassedFiles = std::vector<std::shared_ptr<const PassedFile>>;

}  // namespace faultline::virtual_time
