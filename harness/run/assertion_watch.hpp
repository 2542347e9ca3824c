// AssertionWatch: reads assertion files while programs write them. So each line gets its time, and
// is kept even if another process empties the file later. On the event loop; clock and log must
// outlive it.
#pragma once

#include <array>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <cstddef>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/core/clock.hpp"
#include "harness/run/assertion_log.hpp"

namespace faultline {

class AssertionWatch {
 public:
  struct Directory {
    std::string host;
    std::filesystem::path path;  // as this process reaches it
  };

  // If the kernel does not report changes of the directories, lines have no times.
  AssertionWatch(const asio::any_io_executor& executor, const Clock& clock,
                 std::vector<Directory> directories, AssertionLog& log);
  AssertionWatch(const AssertionWatch&) = delete;
  AssertionWatch& operator=(const AssertionWatch&) = delete;

  // Reads all files once more from their beginning, in case that the kernel has dropped reports.
  void finish();

 private:
  struct Progress {
    AssertionReader reader;
    std::string contents;  // at the last look, as long as the file is short
  };

  void wait();
  void see_changes(std::size_t size);
  void read_on(const std::string& host, const std::filesystem::path& file);

  const Clock& clock_;
  const std::vector<Directory> directories_;
  AssertionLog& log_;
  asio::posix::stream_descriptor changes_;    // inotify
  std::map<int, Directory> watched_;          // by the kernel's number
  std::map<std::string, Progress> progress_;  // by file
  std::array<char, 1 << 14> events_{};
};

// Adds a whole file of this machine to the log. If its name ends in sdk.jsonl, it counts as that
// file. `is_earlier`: see AssertionLog::add_earlier.
void read_assertion_file(const std::filesystem::path& file, const std::string& host,
                         AssertionLog& log, bool is_earlier = false);

}  // namespace faultline
