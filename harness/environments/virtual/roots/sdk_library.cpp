// This becomes /usr/lib/libvoidstar.so in the images that have one. The SDKs of Antithesis prefer
// that library to their file, and its usual stub drops all that they report. Ours appends it to the
// file. It is linked against nothing, so it fits glibc and musl, whichever the program has loaded.
#include <fcntl.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>

extern "C" {

void fuzz_json_data(const char* text, std::size_t size) {
  const char* const path = std::getenv("ANTITHESIS_SDK_LOCAL_OUTPUT");
  if (path == nullptr) return;
  const long file =
      ::syscall(SYS_openat, AT_FDCWD, path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0666);
  if (file < 0) return;
  char end = '\n';
  const std::array<iovec, 2> line{{{const_cast<char*>(text), size}, {&end, 1}}};
  ::syscall(SYS_writev, file, line.data(), line.size());
  ::syscall(SYS_close, file);
}

std::size_t fuzz_getblob(void* bytes, std::size_t size) {
  const long got = ::syscall(SYS_getrandom, bytes, size, 0);
  return got < 0 ? 0 : static_cast<std::size_t>(got);
}

std::uint64_t fuzz_get_random() {
  std::uint64_t bits = 0;
  fuzz_getblob(&bits, sizeof bits);
  return bits;
}

int fuzz_getchar() {
  return static_cast<std::uint8_t>(fuzz_get_random());
}

bool fuzz_coin_flip() {
  return fuzz_get_random() % 2 == 0;
}

void fuzz_exit(int status) {
  ::syscall(SYS_exit_group, status);
}

// Programs are also linked against these. The result 0 of notify_coverage ends the calls for an
// edge.
std::size_t faultline_ignore_call() {
  return 0;
}
#define FAULTLINE_IGNORED(name) \
  __asm__(".globl " #name "\n.type " #name ", @function\n.set " #name ", faultline_ignore_call")
FAULTLINE_IGNORED(fuzz_flush);
FAULTLINE_IGNORED(fuzz_set_source_name);
FAULTLINE_IGNORED(fuzz_info_message);
FAULTLINE_IGNORED(fuzz_info_data);
FAULTLINE_IGNORED(fuzz_error_message);
FAULTLINE_IGNORED(fuzz_error_data);
FAULTLINE_IGNORED(fuzz_png);
FAULTLINE_IGNORED(fuzz_bytes);
FAULTLINE_IGNORED(fuzz_kv32_pairs);
FAULTLINE_IGNORED(init_coverage_module);
FAULTLINE_IGNORED(notify_coverage);
FAULTLINE_IGNORED(__sanitizer_cov_trace_pc_guard_init);
FAULTLINE_IGNORED(__sanitizer_cov_trace_pc_guard);
}
