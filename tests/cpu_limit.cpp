// Ends a test program that has used the CPU seconds in FAULTLINE_TEST_CPU_SECONDS. Unlike a limit
// on elapsed time, this one does not depend on what else the machine runs.
#include <sys/resource.h>

#include <algorithm>
#include <cstdlib>

namespace faultline {
namespace {

[[gnu::constructor]] void limit_cpu_time() {
  const char* const seconds = std::getenv("FAULTLINE_TEST_CPU_SECONDS");
  rlimit limit{};
  if (seconds == nullptr || ::getrlimit(RLIMIT_CPU, &limit) != 0) return;
  limit.rlim_cur = std::min<rlim_t>(std::strtoull(seconds, nullptr, 10), limit.rlim_max);
  ::setrlimit(RLIMIT_CPU, &limit);
}

}  // namespace
}  // namespace faultline
