// Asks for huge pages for all anonymous memory that the compiler maps. See huge_pages.cmake.
#include <sys/mman.h>

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): libc's names are reserved
extern "C" void* mmap(void* at, size_t size, int protection, int flags, int file, off_t offset) {
  void* const memory = mmap64(at, size, protection, flags, file, offset);
  if (memory != MAP_FAILED && (flags & MAP_ANONYMOUS) != 0) madvise(memory, size, MADV_HUGEPAGE);
  return memory;
}
