// LimitedLog: a file of the run that grows to 10 MB and no further, whoever floods it. Several may
// append to it, in this process and others. One thread.
#pragma once

#include <sys/types.h>

#include <string>
#include <string_view>
#include <utility>

#include "harness/core/clock.hpp"
#include "harness/core/result.hpp"
#include "harness/environments/linux/file_descriptor.hpp"

namespace faultline::local {

class LimitedLog {
 public:
  static constexpr off_t kMostBytes = 10 << 20;

  explicit LimitedLog(FileDescriptor file) : file_(std::move(file)) {}  // opened to append; or none
  static Result<LimitedLog> open(const std::string& path);

  // Whole lines. What is too much is dropped, and a last line says so; on a full disk, all is.
  void append(std::string_view lines) const;
  // A line of ours, with the time, about the program with that label, which may be empty.
  void note(const Clock& clock, std::string_view label, std::string_view line) const;
  int fd() const { return file_.get(); }

 private:
  FileDescriptor file_;
};

}  // namespace faultline::local
