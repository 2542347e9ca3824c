#include "harness/environments/linux/processor_waits.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>
#include <utility>

namespace faultline::local {
namespace {

// The processes or threads that have a folder there. Any may end meanwhile.
std::vector<pid_t> numbers_in(const std::string& folder) {
  std::vector<pid_t> numbers;
  std::error_code error;
  for (std::filesystem::directory_iterator each(folder, error), end; !error && each != end;
       each.increment(error)) {
    const std::string name = each->path().filename().string();
    pid_t number = 0;
    std::from_chars(name.data(), name.data() + name.size(), number);
    if (number > 0) numbers.push_back(number);
  }
  return numbers;
}

// "7 (a name) S 1 ...": 1
pid_t parent_of(pid_t process) {
  std::string line;
  std::getline(std::ifstream(fmt::format("/proc/{}/stat", process)), line);
  constexpr std::size_t kToParent = 4;
  const std::size_t name_end = line.rfind(')');
  if (name_end == std::string::npos || name_end + kToParent >= line.size()) return 0;
  pid_t parent = 0;
  std::from_chars(line.data() + name_end + kToParent, line.data() + line.size(), parent);
  return parent;
}

std::vector<pid_t> with_descendants(std::vector<pid_t> processes) {
  std::multimap<pid_t, pid_t> children;
  for (const pid_t process : numbers_in("/proc")) children.emplace(parent_of(process), process);
  for (std::size_t i = 0; i < processes.size(); ++i) {
    const auto [first, last] = children.equal_range(processes[i]);
    for (auto child = first; child != last; ++child) processes.push_back(child->second);
  }
  return processes;
}

}  // namespace

std::optional<Duration> ProcessorWaits::take(const std::vector<pid_t>& processes) {
  Duration longest = 0;
  decltype(by_thread_) now;
  for (const pid_t process : with_descendants(processes)) {
    Duration waited = 0;
    const std::string threads = fmt::format("/proc/{}/task", process);
    for (const pid_t thread : numbers_in(threads)) {
      Duration ran = 0;
      Duration total = 0;
      if (!(std::ifstream(fmt::format("{}/{}/schedstat", threads, thread)) >> ran >> total)) {
        continue;
      }
      const auto before = by_thread_.find(thread);
      waited += total - (before == by_thread_.end() ? 0 : std::min(before->second, total));
      now[thread] = total;
    }
    longest = std::max(longest, waited);
  }
  by_thread_ = std::move(now);
  return by_thread_.empty() ? std::nullopt : std::optional(longest);
}

}  // namespace faultline::local
