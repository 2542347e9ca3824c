// Calls that tell a program about the machine: its time, its processors, its files' times.
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/sysmacros.h>
#include <sys/time.h>
#include <sys/times.h>
#include <sys/timex.h>

#include <algorithm>
#include <cerrno>
#include <ctime>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/calls/changes.hpp"
#include "harness/environments/virtual/calls/times.hpp"
#include "harness/environments/virtual/disk/inodes.hpp"
#include "harness/environments/virtual/files/host_files.hpp"
#include "harness/environments/virtual/files/pipes.hpp"
#include "harness/environments/virtual/files/python_caches.hpp"

namespace faultline::virtual_time {
namespace {

Time read_clock(Supervisor& supervisor, const Thread& thread, Dial dial) {
  supervisor.world.advance(kReading);
  return thread.process->host->clock->shown(dial, supervisor.world.now());
}

Reply put(const Thread& thread, std::uint64_t at, const auto& value) {
  return at == 0 || thread.tracee.put(at, value) ? 0L : -EFAULT;
}

// Of the clock of a process or thread that has this number (clock_getcpuclockid(3)): how long it
// was on a processor; nothing: there is no such one.
std::optional<Duration> processor_time(const Supervisor& supervisor, const Thread& thread,
                                       int clock) {
  constexpr int kOfThread = 4;
  if (clock == CLOCK_PROCESS_CPUTIME_ID) return thread.process->worked;
  if (clock == CLOCK_THREAD_CPUTIME_ID) return thread.worked;
  const pid_t number = ~(clock >> 3);
  if ((clock & kOfThread) != 0) {
    const Thread* const found =
        number == 0 ? &thread : supervisor.find_thread(number, *thread.process);
    return found == nullptr ? std::nullopt : std::optional(found->worked);
  }
  const Process* const found =
      number == 0 ? thread.process : supervisor.find(number, *thread.process);
  return found == nullptr ? std::nullopt : std::optional(found->worked);
}

Reply clock_gettime(Supervisor& supervisor, Thread& thread) {
  const auto clock = static_cast<int>(thread.tracee.argument(0));
  if (clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID) {
    const auto worked = processor_time(supervisor, thread, clock);
    if (!worked) return -EINVAL;
    return put(thread, thread.tracee.argument(1), timespec_of(*worked));
  }
  const Time now = read_clock(supervisor, thread, dial_of(thread.tracee.argument(0)));
  return put(thread, thread.tracee.argument(1), timespec_of(now));
}

Reply gettimeofday(Supervisor& supervisor, Thread& thread) {
  const Time now = read_clock(supervisor, thread, Dial::time_of_day);
  return put(thread, thread.tracee.argument(0), timeval_of(now));
}

Reply time(Supervisor& supervisor, Thread& thread) {
  const Time now = read_clock(supervisor, thread, Dial::time_of_day) / kSecond;
  const Reply written = put(thread, thread.tracee.argument(0), now);
  return written.result() == 0 ? Reply(now) : written;
}

Reply times(Supervisor& supervisor, Thread& thread) {
  constexpr Duration kTick = 10 * kMillisecond;
  const Time ticks = read_clock(supervisor, thread, Dial::uptime) / kTick;
  const Process& process = *thread.process;
  const tms told{.tms_utime = process.worked / kTick,
                 .tms_stime = 0,
                 .tms_cutime = process.children_worked / kTick,
                 .tms_cstime = 0};
  const Reply written = put(thread, thread.tracee.argument(0), told);
  return written.result() == 0 ? Reply(ticks) : written;
}

// What belongs to the host.
Reply refuse_change(Supervisor& /*supervisor*/, Thread& /*thread*/) {
  return -EPERM;
}

// A program may only read. It finds a clock that is kept within a millisecond of the true time.
Reply adjust_clock(Supervisor& supervisor, Thread& thread) {
  const bool has_clock = thread.tracee.call() == SYS_clock_adjtime;
  if (has_clock && static_cast<int>(thread.tracee.argument(0)) != CLOCK_REALTIME) {
    return -EOPNOTSUPP;
  }
  const std::uint64_t at = thread.tracee.argument(has_clock ? 1 : 0);
  timex asked{};
  if (!thread.tracee.read(at, &asked, sizeof asked)) return -EFAULT;
  if (asked.modes != 0 && asked.modes != ADJ_OFFSET_SS_READ) return -EPERM;
  timex state{};
  state.modes = asked.modes;
  state.maxerror = state.esterror = 1000;
  state.constant = 2;
  state.precision = 1;
  state.tolerance = 500 << 16;
  state.tick = 10'000;
  state.time = timeval_of(read_clock(supervisor, thread, Dial::time_of_day));
  return put(thread, at, state);  // 0 is TIME_OK.
}

Reply getrandom(Supervisor& /*supervisor*/, Thread& thread) {
  constexpr unsigned kFlags = GRND_NONBLOCK | GRND_RANDOM | GRND_INSECURE;
  if ((static_cast<unsigned>(thread.tracee.argument(2)) & ~kFlags) != 0) return -EINVAL;
  std::string bytes;
  RandomNumbers(thread.process->chance()).read(bytes, thread.tracee.argument(1));
  if (!thread.tracee.write(thread.tracee.argument(0), bytes.data(), bytes.size())) return -EFAULT;
  return std::ssize(bytes);
}

Reply getrusage(Supervisor& /*supervisor*/, Thread& thread) {
  const auto whose = static_cast<int>(thread.tracee.argument(0));
  const Process& process = *thread.process;
  rusage usage{};
  usage.ru_utime = timeval_of(whose == RUSAGE_CHILDREN ? process.children_worked
                              : whose == RUSAGE_THREAD ? thread.worked
                                                       : process.worked);
  return put(thread, thread.tracee.argument(1), usage);
}

Reply sysinfo(Supervisor& supervisor, Thread& thread) {
  constexpr unsigned long kMemory = 4UL << 30;
  struct sysinfo about {};
  about.uptime = own_now(supervisor, thread) / kSecond;
  about.totalram = about.freeram = kMemory;
  about.mem_unit = 1;
  about.procs = 10;
  return put(thread, thread.tracee.argument(0), about);
}

Reply uname(Supervisor& /*supervisor*/, Thread& thread) {
  return put(thread, thread.tracee.argument(0), system_of(thread.process->host->name));
}

// A thread gets back what it has set. That changes nothing else, since one thread runs at a time.
Reply affinity(Supervisor& supervisor, Thread& thread) {
  const auto [number, size, at, unused, unused_too, unused_also] = thread.tracee.arguments();
  Thread* const meant = static_cast<pid_t>(number) == 0
                            ? &thread
                            : supervisor.find_thread(static_cast<pid_t>(number), *thread.process);
  if (meant == nullptr) return -ESRCH;
  const std::uint64_t all = (std::uint64_t{1} << supervisor.processes.processors) - 1;
  if (thread.tracee.call() == SYS_sched_getaffinity) {
    if (size < sizeof all) return -EINVAL;
    return thread.tracee.put(at, meant->affinity & all) ? static_cast<long>(sizeof all) : -EFAULT;
  }
  std::uint64_t mask = 0;
  if (!thread.tracee.read(at, &mask, std::min(size, sizeof mask))) return -EFAULT;
  if ((mask & all) == 0) return -EINVAL;
  meant->affinity = mask;
  return 0;
}

Reply time_slice(Supervisor& /*supervisor*/, Thread& thread) {
  const long result = thread.tracee.carry_out();
  return result != 0 ? result : put(thread, thread.tracee.argument(1), timespec_of(kMillisecond));
}

Reply getcpu(Supervisor& /*supervisor*/, Thread& thread) {
  put(thread, thread.tracee.argument(0), 0U);
  return put(thread, thread.tracee.argument(1), 0U);
}

// Returns what the thread is told of the file that it has named by a descriptor and a path.
Identity reported_identity(Supervisor& supervisor, const Thread& thread, Identity real,
                           int descriptor, const std::string& path) {
  Files& files = supervisor.files;
  const bool is_python = path.ends_with(".py");
  if (is_python) date_python_source(files, our_path(thread, descriptor, path, true));
  Identity told{files.numbers.device(real.device), real.number,
                timespec_of(files.times.changed(real.device, real.number)),
                timespec_of(files.times.accessed(real.device, real.number))};
  if ((path.empty() && thread.process->file(descriptor)) || path.starts_with("/proc/")) {
    told.number = files.numbers.stand_in(real.number);
    return told;
  }
  if (thread.process->root) {  // Its logs and devices are files of the machine.
    const bool is_ours = files.is_of_world(real.device);
    told.number = is_ours ? files.numbers.in_overlay(real.device, real.number) : 1;
  } else if (files.view.keeps_changes_on(real.device) && !thread.process->is_timeless) {
    told.number = files.numbers.in_overlay(real.device, real.number);
  }
  if (thread.process->is_told_usual_files()) {
    Shortcuts::ToldFile& file = supervisor.loading.pages.answers().shortcuts.slot_of(real.number);
    const bool was_dated =
        file.is_dated && file.device == real.device && file.number == real.number;
    file = {real.device, real.number, told, is_python || was_dated};
  }
  return told;
}

// The sizes that a program of an image sees must not depend on the machine's file system.
struct Sizes {
  static constexpr std::uint32_t kBlock = 4096;

  Sizes(unsigned mode, std::uint64_t length, std::uint64_t names)
      : bytes(S_ISDIR(mode) ? kBlock : length),
        sectors((bytes + kBlock - 1) / kBlock * (kBlock / kSector)),
        links(S_ISDIR(mode) ? 1 : static_cast<std::uint32_t>(names)) {}

  std::uint64_t bytes;
  std::uint64_t sectors;
  std::uint32_t links;
};

Reply stat(Supervisor& supervisor, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const bool has_both = tracee.call() == SYS_newfstatat;
  const std::uint64_t to = tracee.argument(has_both ? 2 : 1);
  const long result = thread.tracee.carry_out();
  if (result != 0) return result;
  auto found = tracee.value<struct stat>(to);
  const bool is_by_name = tracee.call() != SYS_fstat;
  const int descriptor = is_by_name && !has_both ? AT_FDCWD : static_cast<int>(tracee.argument(0));
  const std::string path = is_by_name ? tracee.text(tracee.argument(has_both ? 1 : 0)) : "";
  if (const auto file = thread.process->file(descriptor); file && path.empty()) {
    found.st_mode = file->mode();
  }
  const Identity told =
      reported_identity(supervisor, thread, {found.st_dev, found.st_ino}, descriptor, path);
  found.st_dev = told.device;
  found.st_ino = told.number;
  if (thread.process->root) {
    const Sizes sizes(found.st_mode, static_cast<std::uint64_t>(found.st_size), found.st_nlink);
    found.st_size = static_cast<off_t>(sizes.bytes);
    found.st_blocks = static_cast<blkcnt_t>(sizes.sectors);
    found.st_nlink = sizes.links;
    found.st_blksize = Sizes::kBlock;
    found.st_uid = thread.process->user.user.effective;
    found.st_gid = thread.process->user.group.effective;
  }
  found.st_mtim = found.st_ctim = told.changed;
  found.st_atim = told.accessed;
  return put(thread, to, found);
}

Reply statx(Supervisor& supervisor, Thread& thread) {
  const Tracee& tracee = thread.tracee;
  const std::uint64_t to = tracee.argument(4);
  const long result = thread.tracee.carry_out();
  if (result != 0) return result;
  auto found = tracee.value<struct statx>(to);
  const auto descriptor = static_cast<int>(tracee.argument(0));
  const std::string path = tracee.text(tracee.argument(1));
  if (const auto file = thread.process->file(descriptor); file && path.empty()) {
    found.stx_mode = static_cast<std::uint16_t>(file->mode());
  }
  const Identity real{::makedev(found.stx_dev_major, found.stx_dev_minor), found.stx_ino};
  const Identity told = reported_identity(supervisor, thread, real, descriptor, path);
  found.stx_dev_major = 0;
  found.stx_dev_minor = static_cast<std::uint32_t>(told.device);
  found.stx_mnt_id = told.device;
  found.stx_ino = told.number;
  if (thread.process->root) {
    const Sizes sizes(found.stx_mode, found.stx_size, found.stx_nlink);
    found.stx_size = sizes.bytes;
    found.stx_blocks = sizes.sectors;
    found.stx_nlink = sizes.links;
    found.stx_blksize = Sizes::kBlock;
    found.stx_uid = thread.process->user.user.effective;
    found.stx_gid = thread.process->user.group.effective;
    found.stx_mask = STATX_BASIC_STATS;
    found.stx_attributes = found.stx_attributes_mask = 0;
  }
  found.stx_atime = {told.accessed.tv_sec, static_cast<std::uint32_t>(told.accessed.tv_nsec), {}};
  found.stx_btime = found.stx_ctime =
      found.stx_mtime = {told.changed.tv_sec, static_cast<std::uint32_t>(told.changed.tv_nsec), {}};
  return put(thread, to, found);
}

// Files in memory have had O_DIRECT only since Linux 6.6. Programs do without it if they find
// themselves on such a file system, but not on ext4.
bool has_direct_files() {
  static const bool kHasThem = [] {
    const FileDescriptor file(::memfd_create("probe", MFD_CLOEXEC));
    return FileDescriptor(::open(path_through(file).c_str(), O_RDWR | O_DIRECT)).is_open();
  }();
  return kHasThem;
}

Reply statfs(Supervisor& supervisor, Thread& thread) {
  constexpr std::uint64_t kBlocks = 1 << 22;
  const long result = thread.tracee.carry_out();
  if (result != 0) return result;
  const std::uint64_t to = thread.tracee.argument(1);
  auto found = thread.tracee.value<struct statfs>(to);
  found.f_blocks = found.f_files = kBlocks;
  found.f_bfree = found.f_bavail = found.f_ffree = kBlocks / 2;
  found.f_fsid = {};
  const std::string path =
      thread.tracee.call() == SYS_fstatfs
          ? our_descriptor(thread, descriptor_of(thread))
          : our_path(thread, AT_FDCWD, thread.tracee.text(thread.tracee.argument(0)), true);
  if (struct stat about{}; ::stat(path.c_str(), &about) == 0 &&
                           about.st_dev == supervisor.files.disk.device() && has_direct_files()) {
    found.f_type = EXT4_SUPER_MAGIC;
  }
  return put(thread, to, found);
}

}  // namespace

std::span<const Call> machine_calls() {
  static constexpr Call kCalls[] = {
      {SYS_clock_gettime, clock_gettime},
      {SYS_gettimeofday, gettimeofday},
      {SYS_time, time},
      {SYS_times, times},
      {SYS_clock_settime, refuse_change},
      {SYS_settimeofday, refuse_change},
      {SYS_sethostname, refuse_change},
      {SYS_adjtimex, adjust_clock},
      {SYS_clock_adjtime, adjust_clock},
      {SYS_getrandom, getrandom},
      {SYS_getrusage, getrusage},
      {SYS_sysinfo, sysinfo},
      {SYS_uname, uname},
      {SYS_sched_getaffinity, affinity},
      {SYS_sched_setaffinity, affinity},
      {SYS_sched_rr_get_interval, time_slice},
      {SYS_getcpu, getcpu},
      {SYS_stat, stat},
      {SYS_lstat, stat},
      {SYS_fstat, stat},
      {SYS_newfstatat, stat},
      {SYS_statx, statx},
      {SYS_statfs, statfs},
      {SYS_fstatfs, statfs},
  };
  return kCalls;
}

}  // namespace faultline::virtual_time
