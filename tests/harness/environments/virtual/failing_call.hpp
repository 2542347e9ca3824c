// Lets one kind of system call fail with ENOMEM, by a seccomp filter that cannot be removed.
#pragma once

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>

#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdint>

namespace faultline::virtual_time {

struct FailingCall {
  std::uint32_t call = 0;
  // It fails if these bits of the argument have this value: by default always.
  int argument = 0;
  std::uint32_t mask = 0;
  std::uint32_t value = 0;
};

// Makes the call fail from now on, in this thread and its descendants.
inline void let_fail(const FailingCall& failure) {
  const auto argument =
      static_cast<std::uint32_t>(offsetof(seccomp_data, args) + 8UL * failure.argument);
  std::array<sock_filter, 7> filter{{{BPF_LD | BPF_W | BPF_ABS, 0, 0, offsetof(seccomp_data, nr)},
                                     {BPF_JMP | BPF_JEQ | BPF_K, 0, 4, failure.call},
                                     {BPF_LD | BPF_W | BPF_ABS, 0, 0, argument},
                                     {BPF_ALU | BPF_AND | BPF_K, 0, 0, failure.mask},
                                     {BPF_JMP | BPF_JEQ | BPF_K, 0, 1, failure.value},
                                     {BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ERRNO | ENOMEM},
                                     {BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ALLOW}}};
  const sock_fprog program{filter.size(), filter.data()};
  ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program);
}

}  // namespace faultline::virtual_time
