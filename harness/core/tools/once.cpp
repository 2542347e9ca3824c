#include "harness/core/tools/once.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdint>
#include <span>
#include <unordered_map>

#include "harness/core/tools/stable_hash.hpp"

namespace faultline {
namespace {

// No entry crosses the end of a page, so even a process that is killed appends all of it or none.
struct Remembered {
  std::uint64_t key = 0;
  std::uint8_t size = 0;
  std::array<char, 119> text{};
};
static_assert(sizeof(Remembered) == 128);

int memory() {
  static const int kFile = [] {
    const int file = ::memfd_create("remembered", MFD_CLOEXEC);
    ::fcntl(file, F_SETFL, O_APPEND);
    return file;
  }();
  return kFile;
}

std::optional<std::string> recall(std::uint64_t key) {
  static std::unordered_map<std::uint64_t, std::string> known;
  static off_t offset = 0;
  while (!known.contains(key)) {
    std::array<Remembered, 64> entries;
    const ssize_t size = ::pread(memory(), entries.data(), sizeof entries, offset);
    if (size <= 0) return std::nullopt;
    offset += size;
    for (const Remembered& entry :
         std::span(entries).first(static_cast<std::size_t>(size) / sizeof(Remembered))) {
      known.try_emplace(entry.key, entry.text.data(), entry.size);
    }
  }
  return known.at(key);
}

class KeyLock {
 public:
  explicit KeyLock(std::uint64_t key) : byte_(static_cast<off_t>(key >> 2)) { set(F_WRLCK); }
  ~KeyLock() { set(F_UNLCK); }
  KeyLock(const KeyLock&) = delete;
  KeyLock& operator=(const KeyLock&) = delete;

 private:
  void set(short type) const {
    struct flock lock {};
    lock.l_type = type;
    lock.l_start = byte_;
    lock.l_len = 1;
    while (::fcntl(memory(), F_SETLKW, &lock) != 0 && errno == EINTR) continue;
  }

  const off_t byte_;
};

}  // namespace

void share_once_with_forks() {
  memory();
}

std::optional<std::string> once(std::string_view key,
                                const std::function<std::optional<std::string>()>& make) {
  Remembered entry{stable_hash(key)};
  if (std::optional<std::string> known = recall(entry.key)) return known;
  const KeyLock lock(entry.key);
  if (std::optional<std::string> known = recall(entry.key)) return known;
  std::optional<std::string> made = make();
  if (!made || made->size() > entry.text.size()) return made;
  entry.size = static_cast<std::uint8_t>(made->copy(entry.text.data(), entry.text.size()));
  [[maybe_unused]] const ssize_t written = ::write(memory(), &entry, sizeof entry);
  return made;
}

}  // namespace faultline
