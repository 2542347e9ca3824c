#include "harness/environments/virtual/calls/calls.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <filesystem>
#include <iterator>
#include <set>
#include <unordered_map>

#include "harness/environments/images/rooted_path.hpp"
#include "harness/environments/virtual/loading/answer_code.hpp"
#include "harness/environments/virtual/loading/layout.hpp"

namespace faultline::virtual_time {
namespace {

// Their effect depends on nothing but the program and its files: they never stop.
constexpr int kFree[] = {SYS_munmap,
                         SYS_mprotect,
                         SYS_madvise,
                         SYS_brk,
                         SYS_mincore,
                         SYS_mlock,
                         SYS_mlock2,
                         SYS_munlock,
                         SYS_mlockall,
                         SYS_munlockall,
                         SYS_memfd_create,
                         SYS_mbind,
                         SYS_get_mempolicy,
                         SYS_set_mempolicy,
                         SYS_membarrier,
                         SYS_pkey_alloc,
                         SYS_pkey_free,
                         SYS_pkey_mprotect,
                         SYS_shmat,
                         SYS_shmdt,
                         SYS_shmctl,
                         SYS_rt_sigprocmask,
                         SYS_rt_sigreturn,
                         SYS_rt_sigpending,
                         SYS_sigaltstack,
                         SYS_lseek,
                         SYS_getdents64,
                         SYS_getdents,
                         SYS_readahead,
                         SYS_fadvise64,
                         SYS_access,
                         SYS_faccessat,
                         SYS_faccessat2,
                         SYS_getcwd,
                         SYS_chdir,
                         SYS_fchdir,
                         SYS_umask,
                         SYS_getxattr,
                         SYS_lgetxattr,
                         SYS_fgetxattr,
                         SYS_listxattr,
                         SYS_llistxattr,
                         SYS_flistxattr,
                         SYS_inotify_rm_watch,
                         SYS_getpid,
                         SYS_gettid,
                         SYS_getuid,
                         SYS_geteuid,
                         SYS_getgid,
                         SYS_getegid,
                         SYS_getresuid,
                         SYS_getresgid,
                         SYS_getgroups,
                         SYS_setuid,
                         SYS_setgid,
                         SYS_setreuid,
                         SYS_setregid,
                         SYS_setresuid,
                         SYS_setresgid,
                         SYS_setgroups,
                         SYS_setsid,
                         SYS_getpriority,
                         SYS_setpriority,
                         SYS_getrlimit,
                         SYS_setrlimit,
                         SYS_prlimit64,
                         SYS_capget,
                         SYS_capset,
                         SYS_arch_prctl,
                         SYS_set_robust_list,
                         SYS_get_robust_list,
                         SYS_sched_getparam,
                         SYS_sched_setparam,
                         SYS_sched_getscheduler,
                         SYS_sched_setscheduler,
                         SYS_sched_get_priority_max,
                         SYS_sched_get_priority_min,
                         SYS_sched_getattr,
                         SYS_sched_setattr,
                         SYS_ioprio_get,
                         SYS_ioprio_set,
                         SYS_clock_getres,
                         SYS_personality,
                         SYS_unshare,
                         SYS_setns};

// So are these, unless disks may fail.
constexpr int kReads[] = {SYS_pread64, SYS_preadv};

// Programs do without them if they have to, and the kernel's own would bring in what does not
// repeat.
const std::unordered_map<long, const char*>& known_gaps() {
  static const std::unordered_map<long, const char*> kGaps{
      {SYS_io_uring_setup, "io_uring"},  {SYS_rseq, ""},
      {SYS_perf_event_open, ""},         {SYS_fanotify_init, "fanotify"},
      {SYS_mq_open, "a message queue"},  {SYS_semget, "System V semaphores"},
      {SYS_msgget, "System V messages"}, {SYS_bpf, "BPF"},
      {SYS_userfaultfd, "userfaultfd"}};
  return kGaps;
}

// The filter marks the SIGSYS of a 32-bit call with this number.
constexpr int kForeignCall = 0x386;

using Answers = std::unordered_map<long, Reply (*)(Supervisor&, Thread&)>;

const Answers& answers() {
  static const Answers kAnswers = [] {
    Answers all;
    for (const auto& family :
         {file_calls(), storage_calls(), control_calls(), name_calls(), copy_calls(),
          opening_calls(), socket_calls(), message_calls(), waiting_calls(), timer_calls(),
          asynchronous_calls(), process_calls(), machine_calls(), user_calls(), listing_calls(),
          tracing_calls()}) {
      for (const Call& call : family) all.emplace(call.number, call.answer);
    }
    return all;
  }();
  return kAnswers;
}

Reply serve(Supervisor& supervisor, Thread& thread) {
  constexpr std::uint64_t kLongest = 1 << 20;
  const Tracee& tracee = thread.tracee;
  if (!supervisor.service) return -ENOSYS;
  std::string request(std::min(tracee.argument(1), kLongest), '\0');
  tracee.read(tracee.argument(0), request.data(), request.size());
  const std::string answer = supervisor.service(request);
  if (answer.size() > tracee.argument(3)) return -EMSGSIZE;
  tracee.write(tracee.argument(2), answer.data(), answer.size());
  return std::ssize(answer);
}

}  // namespace

Reply answer(Supervisor& supervisor, Thread& thread) {
  const long call = thread.tracee.call();
  if (call == kServiceCall) return serve(supervisor, thread);
  const auto known = answers().find(call);
  if (known != answers().end()) return known->second(supervisor, thread);
  const auto gap = known_gaps().find(call);
  if (gap == known_gaps().end()) {
    supervisor.refuse(thread, fmt::format("system call {}", call));
  } else if (*gap->second != '\0') {
    supervisor.refuse(thread, gap->second);
  }
  return -ENOSYS;
}

bool refuse_foreign_call(Supervisor& supervisor, Thread& thread) {
  Tracee& tracee = thread.tracee;
  siginfo_t signal{};
  ::ptrace(PTRACE_GETSIGINFO, tracee.tid(), 0, &signal);
  if (signal.si_code <= 0 || signal.si_errno != kForeignCall) return false;
  supervisor.refuse(thread, "a 32-bit system call");
  tracee.load();
  tracee.regs.rax = static_cast<std::uint64_t>(-ENOSYS);
  tracee.store();
  return true;
}

namespace {
namespace seccomp_rules {

using Filter = std::vector<sock_filter>;

constexpr sock_filter load(std::size_t offset) {
  return {BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<std::uint32_t>(offset)};
}
constexpr sock_filter load_argument(std::size_t index, bool upper_half = false) {
  return load(offsetof(seccomp_data, args) + 8 * index + (upper_half ? 4 : 0));
}
// These two skip `yes` or `no` instructions.
constexpr sock_filter if_equal(int value, std::uint8_t yes, std::uint8_t no) {
  return {BPF_JMP | BPF_JEQ | BPF_K, yes, no, static_cast<std::uint32_t>(value)};
}
constexpr sock_filter if_any_of(std::uint32_t bits, std::uint8_t yes, std::uint8_t no) {
  return {BPF_JMP | BPF_JSET | BPF_K, yes, no, bits};
}
constexpr sock_filter verdict(std::uint32_t what) {
  return {BPF_RET | BPF_K, 0, 0, what};
}
constexpr sock_filter kStop = verdict(SECCOMP_RET_TRACE);
constexpr sock_filter kPass = verdict(SECCOMP_RET_ALLOW);

// Adds the rules for one call, which must end with a verdict.
void add_call(int call, const Filter& rules, Filter& filter) {
  filter.push_back(if_equal(call, 0, static_cast<std::uint8_t>(rules.size())));
  filter.insert(filter.end(), rules.begin(), rules.end());
}

// The call stops if this argument is the size of a large mapping; see carry_out_mapping().
Filter then_by_size(std::size_t argument, Filter rules) {
  rules.insert(rules.end(),
               {load_argument(argument, true), if_equal(0, 0, 2), load_argument(argument),
                if_any_of(~(kLargeMapping - 1), 0, 1), kStop, kPass});
  return rules;
}

// Adds the calls that stop only with certain arguments.
void add_calls_by_arguments(Filter& filter) {
  // What maps code stops: there may be instructions in it that do not repeat.
  // A shared mapping that can be written stops, too, since the disk must watch its file.
  add_call(
      SYS_mmap,
      then_by_size(1, {load_argument(2), if_any_of(PROT_EXEC, 3, 0), if_any_of(PROT_WRITE, 0, 3),
                       load_argument(3), if_any_of(MAP_SHARED, 0, 1), kStop, load_argument(3),
                       if_any_of(MAP_FIXED, 0, 1), kPass}),
      filter);
  add_call(SYS_mremap, then_by_size(2, {load_argument(3), if_equal(MREMAP_MAYMOVE, 1, 0), kPass}),
           filter);
  // Also trap a prctl that installs another seccomp filter, or is about the timer slack.
  add_call(SYS_prctl,
           {load_argument(0), if_equal(PR_SET_TIMERSLACK, 2, 0), if_equal(PR_GET_TIMERSLACK, 1, 0),
            if_equal(PR_SET_SECCOMP, 0, 1), kStop, kPass},
           filter);
}

}  // namespace seccomp_rules
}  // namespace

bool install_filter(bool reads_stop, bool is_in_image, bool listings_stop) {
  using namespace seccomp_rules;
  // The calls of `int $0x80` have other numbers. Those of x32 are above all that we know.
  Filter filter{load(offsetof(seccomp_data, arch)),
                if_equal(static_cast<int>(AUDIT_ARCH_X86_64), 1, 0),
                verdict(SECCOMP_RET_TRAP | kForeignCall), load(offsetof(seccomp_data, nr))};
  add_call(kAskCall, {kStop}, filter);
  add_calls_by_arguments(filter);
  std::set<int> free(std::begin(kFree), std::end(kFree));
  if (listings_stop) free.erase(SYS_getdents64);
  if (is_in_image) std::erase_if(free, [](int call) { return answers().contains(call); });
  if (!reads_stop) free.insert(std::begin(kReads), std::end(kReads));
  // Installing a filter costs the kernel time for each instruction, so these share one verdict.
  auto left = static_cast<std::uint8_t>(free.size());
  for (const int call : free) {
    --left;
    filter.push_back(if_equal(call, left, left == 0 ? 1 : 0));
  }
  filter.push_back(verdict(SECCOMP_RET_ALLOW));
  // Errands and shortcuts are our own calls.
  constexpr std::uint64_t kBehindErrand = kErrandAddress + 2;
  const std::uint64_t behind_shortcut = ClockPages::kCodeAddress + answer_code().passed;
  static_assert(ClockPages::kCodeAddress >> 32 == kBehindErrand >> 32);
  filter.insert(filter.end(), {load(offsetof(seccomp_data, instruction_pointer)),
                               if_equal(static_cast<int>(behind_shortcut & UINT32_MAX), 1, 0),
                               if_equal(kBehindErrand & UINT32_MAX, 0, 3),
                               load(offsetof(seccomp_data, instruction_pointer) + 4),
                               if_equal(kBehindErrand >> 32, 0, 1), verdict(SECCOMP_RET_ALLOW),
                               verdict(SECCOMP_RET_TRACE)});
  const sock_fprog program{static_cast<unsigned short>(filter.size()), filter.data()};
  return ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
         ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
}

Reply leave_to_kernel(Supervisor& /*supervisor*/, Thread& /*thread*/) {
  return Reply::kernel();
}

Reply interrupted(const Thread& thread) {
  return thread.goes_on ? Reply::again() : Reply(-EINTR);
}

std::uint64_t mask_of_call(const Thread& thread) {
  const Tracee& tracee = thread.tracee;
  switch (tracee.call()) {
    case SYS_rt_sigsuspend: return tracee.argument(0);
    case SYS_ppoll: return tracee.argument(3);
    case SYS_epoll_pwait:
    case SYS_epoll_pwait2: return tracee.argument(4);
    case SYS_pselect6: {
      const std::uint64_t at = tracee.argument(5);  // of the address and the length
      return at == 0 ? 0 : tracee.value<std::uint64_t>(at);
    }
    default: return 0;
  }
}

bool is_signalled(const Thread& thread) {
  const std::uint64_t mask = mask_of_call(thread);
  if (mask == 0) return false;
  const std::uint64_t pending = signals_of(thread, "SigPnd:") | signals_of(thread, "ShdPnd:");
  return (pending & ~thread.tracee.value<std::uint64_t>(mask)) != 0;
}

// The kernel has the signal handled under that mask, by the one call that does nothing else.
Reply interrupted_with_mask(Thread& thread) {
  if (!is_signalled(thread)) return -EINTR;
  return thread.tracee.carry_out(SYS_rt_sigsuspend, {mask_of_call(thread), sizeof(std::uint64_t)});
}

Time own_now(const Supervisor& supervisor, const Thread& thread) {
  return thread.process->host->clock->own(supervisor.world.now());
}

std::string path_in_image(const Thread& thread, int folder, const std::string& path, bool follows) {
  const std::string process = fmt::format("/proc/{}/", thread.tracee.tid());
  std::string base;
  if (!path.starts_with('/')) {
    std::error_code ignored;
    base = std::filesystem::read_symlink(
        process + (folder == AT_FDCWD ? "cwd" : fmt::format("fd/{}", folder)), ignored);
  }
  return images::resolve_in(process + "root", base + "/" + path,
                            follows ? images::LastLink::followed : images::LastLink::kept);
}

// For us, an absolute link in an image would lead to the machine's files.
std::string our_path(const Thread& thread, int folder, const std::string& path, bool follows) {
  const std::string process = fmt::format("/proc/{}/", thread.tracee.tid());
  if (thread.process->root) return process + "root" + path_in_image(thread, folder, path, follows);
  if (path.starts_with('/')) return process + "root" + path;
  return process + (folder == AT_FDCWD ? "cwd" : fmt::format("fd/{}", folder)) + "/" + path;
}

std::shared_ptr<Socket> socket_of(const Thread& thread) {
  return std::dynamic_pointer_cast<Socket>(thread.process->file(descriptor_of(thread)));
}

}  // namespace faultline::virtual_time
