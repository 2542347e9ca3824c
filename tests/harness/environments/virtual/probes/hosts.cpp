// The host as its programs see it: its files, its network, and the runtime of Go.
#include <cpuid.h>
#include <elf.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>

#include "tests/harness/environments/virtual/probes/controller.hpp"
#include "tests/harness/environments/virtual/probes/probe.hpp"
#include "tests/harness/environments/virtual/probes/socket_calls.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::virtual_time::probes {
namespace {

VIRTUAL_PROBE(FilesAboutTheMachineAreTheSameEverywhere) {
  READS(text_at("/proc/loadavg"), "0.00 0.00 0.00 1/10 10\n");
  READS(text_at("/proc/sys/kernel/osrelease"), "6.1.0\n");
  CONTAINS(text_at("/proc/sys/kernel/version"), "#1 SMP PREEMPT_DYNAMIC\n");
  READS(text_at("/proc/version"), "Linux version 6.1.0 #1 SMP PREEMPT_DYNAMIC\n");
  CONTAINS(text_at("/etc/resolv.conf"), "no name server");
  CONTAINS(text_at("/proc/net/fib_trie"), "127.0.0.1");
  CONTAINS(text_at("/proc/self/status"), "State:\tS (sleeping)\n");
  CONTAINS(text_at("/proc/self/status"), "TracerPid:\t0\n");
  CONTAINS(text_at("/proc/self/mounts"), "/dev/vda1");
  READS(text_at("/proc/999/stat"), "ENOENT");
  READS(text_at("/proc/sys/mounts"), "ENOENT");
  READS(text_at("/none/1/mounts"), "ENOENT");
}

VIRTUAL_PROBE(TheLimitsOfTheMachineAndItsContainerAreHidden) {
  for (const char* const folder : {"/sys/fs/cgroup", "/sys/devices/system/node"}) {
    HOLDS(!std::filesystem::exists(folder) || std::filesystem::is_empty(folder));
  }
  READS(text_at("/sys/devices/system/cpu/online"), "0-1\n");
  READS(text_at("/sys/devices/system/cpu/kernel_max"), "ENOENT");
  GIVES(std::ranges::count(text_at("/proc/cpuinfo"), '\n'), 18);
  READS(text_at("/sys/devices/system/cpu/cpu1/topology/core_id"), "1\n");
  CONTAINS(text_at("/proc/cpuinfo"), " sse2 ");
  GIVES(std::ranges::count(text_at("/proc/cgroups"), '\n'), 1);
  cpu_set_t allowed;
  ::sched_getaffinity(0, sizeof allowed, &allowed);
  GIVES(::chdir("/proc/self"), 0);
  const std::string task = "/proc/self/task/" + std::to_string(::gettid()) + "/";
  for (const char* const folder : {"/proc/self/", "/proc/thread-self/", task.c_str(), "", "./"}) {
    READS(text_at(std::string(folder) + "cgroup"), "0::/\n");
    CONTAINS(text_at(std::string(folder) + "mountinfo"), "/dev/vda1");
    CONTAINS(text_at(std::string(folder) + "status"),
             CPU_COUNT(&allowed) == 1 ? "Cpus_allowed_list:\t0\n" : "Cpus_allowed_list:\t0-1\n");
    READS(text_at(std::string(folder) + "stat"), text_at("/proc/self/stat"));
  }
}

// The real core may be the first one, too. In a virtual machine, the leaf of the hypervisor shows
// even then whether `cpuid` is ours.
VIRTUAL_PROBE(EveryThreadRunsOnTheFirstCore) {
  unsigned eax = 0;
  unsigned ebx = 0;
  unsigned ecx = 0;
  unsigned edx = 0;
  __cpuid_count(1, 0, eax, ebx, ecx, edx);
  GIVES(ebx >> 24, 0);
  HOLDS(edx & bit_SSE2);
  __cpuid_count(0xb, 0, eax, ebx, ecx, edx);
  GIVES(edx, 0);
  __cpuid_count(0x8000001e, 0, eax, ebx, ecx, edx);
  GIVES(eax | (ebx & 0xff), 0);
  __cpuid_count(0x40000000, 0, eax, ebx, ecx, edx);
  GIVES(ebx, 0);
  std::uint64_t core = 1;
  asm volatile("rdpid %0" : "+r"(core));  // NOLINT(hicpp-no-assembler)
  GIVES(core, 0);
  __builtin_ia32_rdtscp(&ecx);
  GIVES(ecx, 0);
  GIVES(::sched_getcpu(), 0);
}

PROGRAM(AcceptAndWait) {
  const int listener = ::socket(AF_INET, SOCK_STREAM, 0);
  bind_to(listener, Name::inet("0.0.0.0", 80));
  ::listen(listener, 1);
  ::accept(listener, nullptr, nullptr);
  ::pause();
}

VIRTUAL_PROBE(AKillEndsAConnectionButAPowerFailureLeavesItOpen) {
  const Controller controller;
  ProcessPower& nodes = *controller.powers.processes;
  for (const bool loses_power : {true, false}) {
    controller.start(0, "AcceptAndWait");
    const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
    GIVES(connect_to(socket, Name::inet("10.99.0.1", 80)), 0);
    sleep_ms(100);
    HOLDS(loses_power ? nodes.kill(0) : dynamic_cast<PointPower&>(nodes).kill_processes(0));
    sleep_ms(1000);
    char byte = 0;
    GIVES(::recv(socket, &byte, 1, MSG_DONTWAIT), loses_power ? -EAGAIN : 0);
  }
}

PROGRAM(Echo) {
  const int socket = ::socket(AF_INET, SOCK_DGRAM, 0);
  bind_to(socket, Name::inet("0.0.0.0", 7));
  for (Name from;;) {
    char byte = 0;
    ::recvfrom(socket, &byte, 1, 0, &from.as<sockaddr>(), &from.size);
    send_to(socket, {&byte, 1}, from);
  }
}

VIRTUAL_PROBE(AnImpairedLinkDelaysItsPackets) {
  const Controller controller;
  controller.start(0, "Echo");
  GIVES(std::ranges::count(text_at("/proc/net/udp"), '\n'), 1);  // that socket is another host's
  controller.powers.network->impair({{kClients, 0}}, {.delay = 3 * kSecond});
  const int socket = ::socket(AF_INET, SOCK_DGRAM, 0);
  const long begin = now_ms();
  send_to(socket, "x", Name::inet("10.99.0.1", 7));
  READS(take(socket), "x");
  GIVES((now_ms() - begin) / 1000, 3);
}

VIRTUAL_PROBE(AConnectEndsByASignalOrByItsLimit) {
  const Controller controller;
  controller.powers.network->cut({{kClients, 0}});
  const Name first = Name::inet("10.99.0.1", 80);
  catch_signal(SIGUSR1);
  GIVES_AFTER(interrupt(), connect_to(::socket(AF_INET, SOCK_STREAM, 0), first), -EINTR);
  const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
  const timeval limit{2, 0};
  ::setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
  const long begin = now_ms();
  GIVES(connect_to(socket, first), -EINPROGRESS);
  GIVES(now_ms() - begin, 2000);
  GIVES(connect_to(socket, first), -EALREADY);
  GIVES(::send(socket, "x", 1, MSG_DONTWAIT), -EAGAIN);
  CONTAINS(text_at("/proc/net/tcp"), "0100630A:0050 02 ");
}

VIRTUAL_PROBE(DataThatLooksLikeCodeIsLeftAlone) {
  static const std::string_view kData =
      "\x90\x90\x90\x90\x90\x90\x90\x90\x90\x90\x90\x90\x90\x90\x90\x90\x0f\x31";  // rdtsc
  const volatile char* const last = &kData.back();
  GIVES(*last, '1');
}

VIRTUAL_PROBE(ConstantsInTheSegmentOfTheCodeAreLeftAlone) {
  struct Library {
    Elf64_Ehdr header{};
    std::array<Elf64_Shdr, 2> sections{};
    std::array<char, 256> bytes{};  // half is code, half is data
  } library;
  library.header.e_shoff = offsetof(Library, sections);
  library.header.e_shnum = 2;
  library.bytes.fill('\x90');
  for (std::size_t i = 0; i < 2; ++i) {
    library.sections.at(i).sh_flags = SHF_ALLOC | (i == 0 ? SHF_EXECINSTR : 0);
    library.sections.at(i).sh_offset = offsetof(Library, bytes) + 128 * i;
    library.sections.at(i).sh_size = 128;
    std::memcpy(&library.bytes.at(128 * i + 100), "\x0f\x31", 2);  // rdtsc
  }
  const auto count_changes = [&](const char* path) {
    const int file = make_file(path, {reinterpret_cast<const char*>(&library), sizeof library});
    void* const memory =
        ::mmap(nullptr, sizeof library, PROT_READ | PROT_EXEC, MAP_PRIVATE, file, 0);
    return 2 - std::ranges::count(static_cast<const Library*>(memory)->bytes, '\x31');
  };
  GIVES(count_changes("no-elf"), 2);
  std::memcpy(library.header.e_ident, ELFMAG, SELFMAG);
  GIVES(count_changes("library"), 1);
}

VIRTUAL_PROBE(MemoryThatIsInTheWayOfDetoursIsLeftAlone) {
  constexpr std::size_t kFar = 1 << 30;
  auto* const memory =
      static_cast<char*>(::mmap(nullptr, kFar + 4096, PROT_READ | PROT_WRITE,
                                MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0));
  const int code = make_file("code", std::string("\xb8\1\0\0\0\x0f\x05", 7));  // a call of write()
  HOLDS(::mmap(memory + kFar, 4096, PROT_READ | PROT_EXEC, MAP_PRIVATE | MAP_FIXED, code, 0) !=
        MAP_FAILED);
  GIVES(memory[0], 0);
  HOLDS(memory[kFar] == '\xb8');
}

// Stand-ins for two functions of Go's runtime. The sweeper begins as Go's functions do; the monitor
// calls a function that sleeps.
asm(R"(
.pushsection .text
probe_sweep:
  push %r14
  lea -16(%rsp), %r14
  call probe_sweeper
  pop %r14
  ret
probe_sweeper:
  cmp 16(%r14), %rsp
  ret
probe_monitor:
  call probe_monitor_end
  ret
probe_monitor_end:
  xor %esi, %esi
  mov $35, %eax
  syscall
  ret
.popsection
)");
}  // namespace

extern "C" {
void probe_sweep();
void probe_sweeper();
void probe_monitor(const timespec* patience);
void probe_monitor_end();
extern const char __executable_start[];
}

namespace {

// Copies this program, and gives the copy the table by which Go names its functions.
void write_go_program(const char* path, std::uintptr_t sweeper) {
  const auto offset = [](std::uintptr_t code) {
    return static_cast<std::uint32_t>(code - reinterpret_cast<std::uintptr_t>(__executable_start) -
                                      1);
  };
  struct Appendix {
    std::uint64_t magic = 0xfffffff1;
    std::array<std::uint64_t, 8> words{2, 0, 1, offsetof(Appendix, names),
                                       0, 0, 0, offsetof(Appendix, functions)};
    std::array<std::uint32_t, 10> functions{};  // five for the entries, then where their names are
    std::array<std::array<char, 32>, 3> names{
        {{"runtime.freeSomeWbufs"}, {"runtime.sysmon"}, {".gopclntab"}}};
    std::array<Elf64_Shdr, 2> sections{};
  } appendix;
  appendix.functions = {offset(sweeper),
                        24,
                        offset(reinterpret_cast<std::uintptr_t>(&probe_monitor)),
                        28,
                        offset(reinterpret_cast<std::uintptr_t>(&probe_monitor_end)),
                        0,
                        0,
                        0,
                        32};
  std::string program = slurp("/proc/self/exe");
  appendix.sections[0].sh_offset = program.size() + offsetof(Appendix, names);
  appendix.sections[1].sh_name = 64;
  appendix.sections[1].sh_offset = program.size();
  auto& header = *reinterpret_cast<Elf64_Ehdr*>(program.data());
  header.e_shoff = program.size() + offsetof(Appendix, sections);
  header.e_shnum = 2;
  header.e_shstrndx = 0;
  spill(path, program.append(reinterpret_cast<const char*>(&appendix), sizeof appendix));
  ::chmod(path, 0700);
}

long sleep_as_monitor() {
  const timespec moment{0, 20'000};
  const long begin = now_ms();
  probe_monitor(&moment);
  return now_ms() - begin;
}

PROGRAM(BeLikeGo) {
  GIVES(sleep_as_monitor() / 10, 10);
  std::atomic<bool> is_swept = false;
  const auto sweep = [&] {
    while (!is_swept) probe_sweep();
  };
  GIVES_AFTER(is_swept = true, (sweep(), 0), 0);
  const Ends pipe = make_pipe();
  const auto wait_in_kernel = [&] {
    const timespec longer{0, 10'000'000};
    const timespec moment{0, 100'000};
    ::syscall(SYS_nanosleep, &longer, nullptr);
    ::ppoll(nullptr, 0, &moment, nullptr);  // too short to need the monitor
    ::syscall(SYS_nanosleep, &longer, nullptr);
    take(pipe.in);
  };
  const Later reader(wait_in_kernel);
  ::poll(nullptr, 0, 6);  // until the reader sleeps as Go does
  const long slept = sleep_as_monitor();
  HOLDS(slept > 15 && slept < 50);
  HOLDS(sleep_as_monitor() < 5);
  put(pipe.out, "x");
  ::_exit(0);
}

PROGRAM(BeLikeAnotherVersionOfGo) {
  GIVES(sleep_as_monitor() / 10, 10);
  ::_exit(0);
}

VIRTUAL_PROBE(GosSweeperYieldsAndItsMonitorSleepsUntilItIsNeeded) {
  HOLDS(sleep_as_monitor() < 5);
  write_go_program("go", reinterpret_cast<std::uintptr_t>(&probe_sweeper));
  GIVES(end_of(child([] { ::execl("go", "go", "inside", "BeLikeGo", nullptr); })), 0);
  HOLDS(slurp("/proc/1/maps").find("/dev/shm/go") == std::string::npos);  // the supervisor's
  for (const auto& open : std::filesystem::directory_iterator("/proc/1/fd")) {
    HOLDS(std::filesystem::read_symlink(open) != "/dev/shm/go");
  }
  write_go_program("other", reinterpret_cast<std::uintptr_t>(&probe_monitor));
  GIVES(
      end_of(child([] { ::execl("other", "go", "inside", "BeLikeAnotherVersionOfGo", nullptr); })),
      0);
}

}  // namespace
}  // namespace faultline::virtual_time::probes
