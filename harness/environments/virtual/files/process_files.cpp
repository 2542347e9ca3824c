#include "harness/environments/virtual/files/process_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <fstream>
#include <sstream>
#include <string_view>
#include <utility>

namespace faultline::virtual_time {
namespace {

constexpr std::string_view kAnyNumber = "1000";

std::string with_any_numbers(std::string_view line) {
  std::string text;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (std::isdigit(static_cast<unsigned char>(line[i])) == 0) {
      text += line[i];
    } else if (i == 0 || std::isdigit(static_cast<unsigned char>(line[i - 1])) == 0) {
      text += kAnyNumber;
    }
  }
  return text;
}

// Returns a line of /proc/PID/stat with the process's true family, and with 0 in the fields that
// differ between runs. proc(5) numbers them: flags, page faults, times, memory and the processor.
std::string without_times(const std::string& line, pid_t process, const Kinship& kinship) {
  constexpr std::array kVary = {9, 10, 11, 12, 13, 14, 15, 16, 17, 22, 24, 29, 30, 39, 42, 43, 44};
  const std::size_t end = std::min(line.size(), line.rfind(')') + 1);
  std::istringstream words(line.substr(end));
  std::string text = line.substr(0, end);
  int number = 3;
  for (std::string word; words >> word; ++number) {
    if (number == 3 && word == "t") word = "S";  // we hold it
    if (number == 4) word = std::to_string(kinship.reported_parent(process, std::stoi(word)));
    if (number == 5) word = std::to_string(kinship.reported_group(std::stoi(word)));
    if (number == 6) word = std::to_string(kinship.reported_session(std::stoi(word)));
    text += std::ranges::find(kVary, number) == kVary.end() ? " " + word : " 0";
  }
  return text;
}

bool varies(std::string_view file, std::string_view line) {
  constexpr std::array<std::string_view, 6> kVary = {"FDSize",    "Vm",           "Rss",
                                                     "voluntary", "nonvoluntary", "SigQ"};
  return file != "status" ||
         std::ranges::any_of(kVary, [&](std::string_view name) { return line.starts_with(name); });
}

// The pages that a process shares with others depend on checkpoints. Redis reads them after a fork.
std::string without_page_counts(const std::string& line) {
  if (!line.ends_with(" kB") || line.find("Size:") != std::string::npos) return line;
  return fmt::format("{:<16}{:>8} kB", line.substr(0, line.find(':') + 1), 0);
}

// Corrects a line of `status` that names a relative of the process.
std::string with_true_family(const std::string& line, pid_t process, const Kinship& kinship) {
  const std::size_t tab = line.find('\t');
  const std::string name = line.substr(0, tab);
  if (name != "PPid:" && name != "NSpgid:" && name != "NSsid:") return line;
  const pid_t real = std::stoi(line.substr(tab));
  const pid_t told = name == "PPid:"    ? kinship.reported_parent(process, real)
                     : name == "NSsid:" ? kinship.reported_session(real)
                                        : kinship.reported_group(real);
  return told == real ? line : fmt::format("{}\t{}", name, told);
}

// Corrects a line of `status` that names the user of a program of an image.
std::string with_own_user(const std::string& line, const User& user) {
  if (!line.starts_with("Uid:") && !line.starts_with("Gid:")) {
    return line.starts_with("Groups:") ? fmt::format("Groups:\t{}", fmt::join(user.groups, " "))
                                       : line;
  }
  const Ids& ids = line.starts_with("Uid:") ? user.user : user.group;
  return fmt::format("{0:.4}\t{1}\t{2}\t{3}\t{2}", line, ids.real, ids.effective, ids.saved);
}

// Corrects a line of `status` that names the cores or the memory nodes on which a thread may run.
std::string with_own_processors(const std::string& line, int processors) {
  const std::string name = line.substr(0, line.find('\t') + 1);
  const bool has_two = name.starts_with("Cpus_") && processors > 1;
  if (name.ends_with("s_allowed:\t")) return name + (has_two ? "3" : "1");
  if (name.ends_with("s_allowed_list:\t")) return name + (has_two ? "0-1" : "0");
  return line;
}

// These files would show the run's folder, the machine's mounts, and the container in which the run
// is. Instead they describe a host with one disk and without limits.
std::optional<std::string> constant_text(std::string_view file) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 6> kTexts{{
      {"mounts", "/dev/vda1 / ext4 rw,relatime 0 0\nproc /proc proc rw,relatime 0 0\n"},
      {"mountinfo",
       "21 1 254:1 / / rw,relatime - ext4 /dev/vda1 rw\n"
       "22 21 0:20 / /proc rw,relatime - proc proc rw\n"},
      {"cgroup", "0::/\n"},
      {"cpuset", "/\n"},
      {"oom_score", "0\n"},
      {"oom_score_adj", "0\n"},
  }};
  const auto* const found =
      std::ranges::find(kTexts, file, [](const auto& text) { return text.first; });
  if (found == kTexts.end()) return {};
  return std::string(found->second);
}

// Returns the folder in /proc that a path such as "self" or "17/task/18" means, with numbers only.
// Returns an empty text if it is not that of a process or a thread.
std::string numbered_folder(std::string folder, const Thread& asking) {
  constexpr std::string_view kSelf = "self";
  constexpr std::string_view kTask = "/task/";
  if (folder == "thread-self") folder = fmt::format("self/task/{}", asking.tracee.tid());
  if (folder == kSelf || folder.starts_with("self/")) {
    folder.replace(0, kSelf.size(), std::to_string(asking.process->number));
  }
  const auto is_number = [](const std::string& text) {
    return !text.empty() && text.find_first_not_of("0123456789") == std::string::npos;
  };
  const std::size_t task = folder.find(kTask);
  const bool is_numbered =
      is_number(folder.substr(0, task)) &&
      (task == std::string::npos || is_number(folder.substr(task + kTask.size())));
  return is_numbered ? folder : "";
}

}  // namespace

std::optional<std::string> told_of_process(const std::string& path, const Thread& asking,
                                           const Kinship& kinship, int processors) {
  constexpr std::string_view kBegin = "/proc/";
  if (path == "/proc/mounts" || path == "/etc/mtab") return constant_text("mounts");
  constexpr std::array<std::string_view, 7> kFiles = {"smaps",  "smaps_rollup", "stat",     "statm",
                                                      "status", "io",           "schedstat"};
  const std::size_t slash = path.rfind('/');
  if (!path.starts_with(kBegin) || slash <= kBegin.size()) return {};
  const std::string file = path.substr(slash + 1);
  const std::string folder =
      numbered_folder(path.substr(kBegin.size(), slash - kBegin.size()), asking);
  if (folder.empty()) return {};
  if (std::ranges::find(kFiles, file) == kFiles.end()) return constant_text(file);
  std::ifstream real(fmt::format("/proc/{}/{}", folder, file));
  if (!real) return {};
  const pid_t process = std::stoi(folder);
  std::string text;
  for (std::string line; std::getline(real, line);) {
    if (file.starts_with("smaps")) {
      text += without_page_counts(line) + '\n';
      continue;
    }
    if (line.starts_with("State:\tt")) line = "State:\tS (sleeping)";
    if (line.starts_with("TracerPid:")) line = "TracerPid:\t0";
    if (file == "status") {
      line = with_own_processors(with_true_family(line, process, kinship), processors);
    }
    if (asking.process->root) line = with_own_user(line, asking.process->user);
    text += file == "stat"       ? without_times(line, process, kinship)
            : varies(file, line) ? with_any_numbers(line)
                                 : line;
    text += '\n';
  }
  return text;
}

}  // namespace faultline::virtual_time
