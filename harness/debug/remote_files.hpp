// RemoteFiles: answers the packets "vFile:", by which gdb reads the libraries of a node that runs
// an image. Nothing can be written. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "harness/core/tools/file_descriptor.hpp"
#include "harness/debug/navigator.hpp"

namespace faultline::debug {

// Opens a file as the shown process would. The result is closed if that fails.
FileDescriptor open_in_world(Navigator& navigator, const std::string& path);

class RemoteFiles {
 public:
  explicit RemoteFiles(Navigator& navigator) : navigator_(navigator) {}

  std::string answer(std::string_view request);  // It gets what follows "vFile:".

 private:
  std::string open(std::string_view arguments);

  Navigator& navigator_;
  std::map<std::uint64_t, FileDescriptor> files_;
  std::uint64_t next_ = 1;
};

}  // namespace faultline::debug
