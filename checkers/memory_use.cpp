#include "checkers/memory_use.hpp"

#include <malloc.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>

namespace faultline {

std::size_t resident_bytes() {
  std::size_t pages = 0;
  std::size_t resident = 0;
  std::FILE* file = std::fopen("/proc/self/statm", "re");
  if (file == nullptr) return 0;
  const bool read = std::fscanf(file, "%zu %zu", &pages, &resident) == 2;
  std::fclose(file);
  return read ? resident * static_cast<std::size_t>(::sysconf(_SC_PAGESIZE)) : 0;
}

std::size_t memory_left(std::size_t limit) {
  constexpr std::size_t kSmall = std::size_t{32} << 20;
  if (resident_bytes() < kSmall) return limit;
#ifdef __GLIBC__
  ::malloc_trim(0);  // the memory of an earlier check must not count
#endif
  return std::max(limit - std::min(limit, resident_bytes()), limit / 16);
}

}  // namespace faultline
