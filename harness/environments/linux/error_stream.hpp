// ErrorStream: what a program prints on its standard error, on its way to a log: line by line, each
// with the program's label; the last few lines are remembered. One thread.
#pragma once

#include <deque>
#include <string>
#include <string_view>

#include "harness/environments/linux/file_descriptor.hpp"
#include "harness/environments/linux/limited_log.hpp"

namespace faultline::local {

class ErrorStream {
 public:
  // `pipe` does not block; there may be none, for who adds the bytes. `label` may be empty.
  ErrorStream(FileDescriptor pipe, LimitedLog log, std::string label);

  // Some of what is there by now; false: nothing was.
  bool take();
  void add(std::string_view bytes);
  // What is there by now, a line that has no end included.
  void finish();
  std::string last_lines() const;
  int fd() const { return pipe_.get(); }

 private:
  void add_line(std::string_view line, std::string& lines);

  FileDescriptor pipe_;
  LimitedLog log_;
  std::string label_;
  std::string begun_;  // a line without its end
  std::deque<std::string> last_;
};

}  // namespace faultline::local
