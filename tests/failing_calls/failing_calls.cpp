// A library for LD_PRELOAD that notes every place from which `faultline` calls the system, and lets
// the call fail once at one of them. A place is a function of the C library together with its
// nearest callers. All processes of a run share the file that FAILING_CALLS names; places.py has
// the other side. Nodes and other programs are left alone, because they are the system under test.
#include <dlfcn.h>
#include <execinfo.h>
#include <fcntl.h>
#include <link.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <new>
#include <string_view>

namespace {

struct Place {
  std::array<char, 16> call;
  std::array<std::uint32_t, 6> callers;  // offsets in the program, the nearest first
  friend bool operator==(const Place&, const Place&) = default;
};

struct Shared {
  Place failing;
  std::atomic<std::uint32_t> has_failed;
  std::atomic<std::uint32_t> count;
  std::array<Place, 4096> seen;
};

Shared* shared = nullptr;
const void* program_base = nullptr;

const void* base_of(const void* address) {
  dl_find_object found{};
  return ::_dl_find_object(const_cast<void*>(address), &found) == 0 ? found.dlfo_map_start
                                                                    : nullptr;
}

[[gnu::constructor]] void begin(int argc, char** argv) {
  const char* const path = std::getenv("FAILING_CALLS");
  if (path == nullptr || argc < 2 || std::string_view(argv[1]) == "node") return;
  const std::string_view name = argv[0];
  if (!name.ends_with("/faultline") && name != "/proc/self/exe") return;
  const int file = ::open(path, O_RDWR | O_CLOEXEC);
  void* const memory = ::mmap(nullptr, sizeof(Shared), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  ::close(file);
  if (memory == MAP_FAILED) return;
  void* frame = nullptr;
  ::backtrace(&frame, 1);  // the first call loads a library
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  program_base = base_of(reinterpret_cast<const void*>(::getauxval(AT_ENTRY)));
  shared = static_cast<Shared*>(memory);
}

// Notes the place of this call, and returns whether the call is to fail.
bool fails(std::string_view call) {
  if (shared == nullptr || shared->has_failed != 0) return false;
  Place place{};
  std::ranges::copy(call, place.call.begin());
  std::array<void*, 16> frames{};
  const int depth = ::backtrace(frames.data(), frames.size());
  std::size_t callers = 0;
  for (int i = 0; i < depth && callers < place.callers.size(); ++i) {
    if (base_of(frames[i]) != program_base) continue;
    place.callers[callers++] = static_cast<std::uint32_t>(static_cast<const char*>(frames[i]) -
                                                          static_cast<const char*>(program_base));
  }
  if (place == shared->failing) return shared->has_failed.exchange(1) == 0;
  auto* const end =
      shared->seen.begin() + std::min<std::size_t>(shared->count, shared->seen.size());
  if (std::find(shared->seen.begin(), end, place) == end) {
    const std::uint32_t index = shared->count++;
    if (index < shared->seen.size()) shared->seen[index] = place;
  }
  return false;
}

// Reads and writes of pipes and event counters do not fail in a program that is right.
bool is_file(long descriptor) {
  struct stat about {};
  return shared != nullptr && ::fstat(static_cast<int>(descriptor), &about) == 0 &&
         S_ISREG(about.st_mode);
}

using Function = long (*)(long, long, long, long, long, long);

Function original(const char* name) {
  return reinterpret_cast<Function>(::dlsym(RTLD_NEXT, name));
}

long fail_with(int error, long result = -1) {
  errno = error;
  return result;
}

}  // namespace

// Defines the function `name` of the C library anew. All of them take at most six integers or
// pointers, which are passed in registers, so one signature serves them all.
#define INTERCEPT(name, may_fail, failure)                                                     \
  extern "C" long intercept_##name(long a, long b, long c, long d, long e, long f) asm(#name); \
  long intercept_##name(long a, long b, long c, long d, long e, long f) {                      \
    static const Function call = original(#name);                                              \
    return (may_fail) && fails(#name) ? (failure) : call(a, b, c, d, e, f);                    \
  }

INTERCEPT(open, true, fail_with(ENFILE))
INTERCEPT(openat, true, fail_with(ENFILE))
INTERCEPT(fopen, true, fail_with(ENFILE, 0))
INTERCEPT(fopen64, true, fail_with(ENFILE, 0))
INTERCEPT(tmpfile, true, fail_with(ENFILE, 0))
INTERCEPT(flock, true, fail_with(ENOLCK))
INTERCEPT(read, is_file(a), fail_with(EIO))
INTERCEPT(pread, is_file(a), fail_with(EIO))
INTERCEPT(pwrite, is_file(a), fail_with(ENOSPC))
INTERCEPT(writev, is_file(a), fail_with(ENOSPC))
INTERCEPT(ftruncate, true, fail_with(EIO))
INTERCEPT(fsync, true, fail_with(EIO))
INTERCEPT(fdatasync, true, fail_with(EIO))
INTERCEPT(close, is_file(a), (call(a, b, c, d, e, f), fail_with(EIO)))
INTERCEPT(rename, true, fail_with(ENOSPC))
INTERCEPT(renameat2, true, fail_with(ENOSPC))
INTERCEPT(mkdir, true, fail_with(ENOSPC))
INTERCEPT(mkdtemp, true, fail_with(ENOSPC, 0))
INTERCEPT(symlink, true, fail_with(ENOSPC))
INTERCEPT(mount, true, fail_with(ENOMEM))
INTERCEPT(unshare, true, fail_with(ENOMEM))
INTERCEPT(setns, true, fail_with(ENOMEM))
INTERCEPT(mmap, true, fail_with(ENOMEM))
INTERCEPT(fork, true, fail_with(EAGAIN))
INTERCEPT(posix_spawn, true, EAGAIN)
INTERCEPT(pthread_create, true, EAGAIN)
INTERCEPT(pipe, true, fail_with(ENFILE))
INTERCEPT(pipe2, true, fail_with(ENFILE))
INTERCEPT(memfd_create, true, fail_with(ENFILE))
INTERCEPT(eventfd, true, fail_with(ENFILE))
INTERCEPT(signalfd, true, fail_with(ENFILE))
INTERCEPT(timerfd_create, true, fail_with(ENFILE))
INTERCEPT(epoll_create1, true, fail_with(ENFILE))
INTERCEPT(socket, true, fail_with(ENFILE))
INTERCEPT(socketpair, true, fail_with(ENFILE))
INTERCEPT(bind, true, fail_with(ENOMEM))
INTERCEPT(listen, true, fail_with(EADDRINUSE))
INTERCEPT(accept4, true, fail_with(ENFILE))
INTERCEPT(connect, true, fail_with(ENETUNREACH))
INTERCEPT(send, true, fail_with(ECONNRESET))
INTERCEPT(sendto, true, fail_with(ENOBUFS))
INTERCEPT(sendmsg, true, fail_with(ENOBUFS))
INTERCEPT(recv, true, fail_with(ECONNRESET))
INTERCEPT(recvmsg, true, fail_with(ENOMEM))

// A write may also take only a part of its bytes, which is no error.
extern "C" long intercept_write(long file, long bytes, long size) asm("write");
long intercept_write(long file, long bytes, long size) {
  static const Function call = original("write");
  if (is_file(file)) {
    if (fails("write")) return fail_with(ENOSPC);
    if (size > 1 && fails("short write")) size /= 2;
  }
  return call(file, bytes, size, 0, 0, 0);
}

// Only large allocations fail: small ones are made in too many places to try them all.
extern "C" long intercept_new(long size) asm("_Znwm");
long intercept_new(long size) {
  constexpr long kLarge = 16384;
  static const Function call = original("_Znwm");
  if (size >= kLarge && fails("new")) throw std::bad_alloc();
  return call(size, 0, 0, 0, 0, 0);
}
