#include "harness/environments/virtual/checkpoints/process_numbers.hpp"

#include <dirent.h>
#include <fcntl.h>

#include <algorithm>
#include <cctype>
#include <ctime>
#include <fstream>
#include <memory>
#include <stdexcept>
#include <string>

#include "harness/environments/virtual/checkpoints/must.hpp"

namespace faultline::virtual_time {
namespace {

constexpr const char* kLastNumberFile = "/proc/sys/kernel/ns_last_pid";

pid_t number_in_file(const char* path) {
  pid_t number = -1;
  std::ifstream(path) >> number;
  return must(number, path);
}

}  // namespace

pid_t first_hidden_number() {
  constexpr pid_t kMaxHidden = 16'384;
  static const pid_t kEnd = number_in_file("/proc/sys/kernel/pid_max");
  return kEnd - std::min(kEnd / 4, kMaxHidden);
}

pid_t last_given_number() {
  return number_in_file(kLastNumberFile);
}

void give_next(pid_t number) {
  const FileDescriptor file =
      must_open(::open(kLastNumberFile, O_WRONLY | O_CLOEXEC), kLastNumberFile);
  must(-file.write(std::to_string(number - 1)), kLastNumberFile);
}

std::vector<int> numbers_in(const char* folder) {
  const std::unique_ptr<DIR, int (*)(DIR*)> names(::opendir(folder), ::closedir);
  must(names ? 0 : -1, folder);
  std::vector<int> numbers;
  while (const dirent* const entry = ::readdir(names.get())) {
    if (std::isdigit(static_cast<unsigned char>(entry->d_name[0])) == 0) continue;
    numbers.push_back(std::stoi(entry->d_name));
  }
  std::ranges::sort(numbers);
  return numbers;
}

void await_free_numbers() {
  constexpr int kMaxLooks = 10'000;
  constexpr timespec kInterval{0, 1'000'000};
  const auto is_of_program = [](int number) {
    return number > 1 && number < first_hidden_number();
  };
  for (int looks = 0; looks < kMaxLooks; ++looks) {
    if (std::ranges::none_of(numbers_in("/proc"), is_of_program)) return;
    ::nanosleep(&kInterval, nullptr);
  }
  throw std::runtime_error("a program of the previous run does not end");
}

}  // namespace faultline::virtual_time
