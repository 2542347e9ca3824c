// The memory and the core file of a program that is stopped.
#include <elf.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <string>
#include <thread>
#include <tuple>
#include <vector>

#include "harness/environments/virtual/debugging/core_file.hpp"
#include "harness/environments/virtual/processes/scheduler.hpp"
#include "tests/harness/environments/virtual/failing_call.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::virtual_time {
namespace {

class TraceeTest : public ::testing::Test {
 protected:
  // The program stops before its first instruction.
  static pid_t start() {
    const pid_t pid = ::fork();
    if (pid != 0) return pid;
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::ptrace(PTRACE_TRACEME, 0, 0, 0) == 0)
      ::execl("/bin/true", "a name", "an argument", nullptr);
    ::_exit(1);
  }
  void SetUp() override {
    ASSERT_GT(tracee.tid(), 0);
    if (!WIFSTOPPED(tracee.wait())) GTEST_SKIP() << "ptrace is not allowed here";
    process.number = tracee.tid();
    process.threads = {&thread};
    tracee.load();
  }
  void TearDown() override {
    if (process.number == 0) return;
    ::kill(process.number, SIGKILL);
    (void)tracee.wait();
  }
  // Returns the kinds of the notes in a core file, in their order.
  static std::vector<std::uint32_t> notes_in(const std::string& core) {
    const auto& notes = *reinterpret_cast<const Elf64_Phdr*>(&core.at(sizeof(Elf64_Ehdr)));
    std::vector<std::uint32_t> kinds;
    for (std::size_t at = notes.p_offset; at < notes.p_offset + notes.p_filesz;) {
      const auto& note = *reinterpret_cast<const Elf64_Nhdr*>(&core.at(at));
      kinds.push_back(note.n_type);
      at += sizeof note + 8 + (note.n_descsz + 3UL) / 4 * 4;
    }
    return kinds;
  }

  WorldClock clock{};
  World world{clock, Rng(1)};
  Alarms alarms{world};
  Scheduler scheduler{world, alarms};
  Process process;
  Thread thread{scheduler, process, start()};
  Tracee& tracee = thread.tracee;
  const ScratchDirectory folder;
};

TEST_F(TraceeTest, ATextEndsAtItsNulOrWhereMemoryEnds) {
  EXPECT_EQ(tracee.text(tracee.value<std::uint64_t>(tracee.regs.rsp + 8)), "a name");
  EXPECT_EQ(tracee.text(8), "");
}

TEST_F(TraceeTest, AValueThatIsThereInPartIsZero) {
  std::uint64_t end = tracee.regs.rsp / kPage * kPage;
  for (char byte = 0; tracee.read(end, &byte, 1);) end += kPage;
  ASSERT_TRUE(tracee.put(end - 4, ~0U));
  EXPECT_EQ(tracee.value<std::uint64_t>(end - 4), 0U);
}

TEST_F(TraceeTest, AThreadThatIsGoneCountsAsKilled) {
  EXPECT_EQ(Tracee(::getpid()).wait(), SIGKILL);
}

TEST_F(TraceeTest, ACoreFileHasTheMemoryAndTheThreadsThatAreStopped) {
  Thread running{scheduler, process, ::getpid()};
  process.threads.push_back(&running);
  ASSERT_TRUE(write_core(folder / "core", process));
  const std::string core = slurp(folder / "core");
  EXPECT_EQ(notes_in(core),
            (std::vector<std::uint32_t>{NT_PRSTATUS, NT_PRFPREG, NT_PRPSINFO, NT_AUXV}));
  EXPECT_NE(core.find(std::string("a name\0an argument", 18)), std::string::npos);
  const auto& header = *reinterpret_cast<const Elf64_Ehdr*>(core.data());
  const auto* const parts = reinterpret_cast<const Elf64_Phdr*>(&core.at(header.e_phoff));
  const std::string maps = slurp("/proc/" + std::to_string(process.number) + "/maps");
  const std::uint64_t kernels =
      std::stoull(maps.substr(maps.rfind('\n', maps.find("[vvar]")) + 1), nullptr, 16);
  for (int i = 1; i < header.e_phnum; ++i) EXPECT_NE(parts[i].p_vaddr, kernels);
}

TEST_F(TraceeTest, ACoreFileHasASmallStackBehindItsGuard) {
  constexpr std::uint64_t kInstallGuard = 102;  // MADV_GUARD_INSTALL
  const std::uint64_t start = tracee.regs.rip;
  tracee.patch(start, "\x0f\x05", 2);  // syscall
  const auto call = [&](std::uint64_t number, const Tracee::Arguments& arguments) {
    user_regs_struct& regs = tracee.regs;
    std::tie(regs.rdi, regs.rsi, regs.rdx, regs.r10, regs.r8, regs.r9) = std::tuple_cat(arguments);
    regs.rip = start;
    regs.rax = number;
    ::ptrace(PTRACE_SETREGS, tracee.tid(), 0, &regs);
    ::ptrace(PTRACE_SINGLESTEP, tracee.tid(), 0, 0);
    (void)tracee.wait();
    ::ptrace(PTRACE_GETREGS, tracee.tid(), 0, &regs);
    return regs.rax;
  };
  const std::uint64_t stack =
      call(SYS_mmap, {0, 8 * kPage, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, ~0ULL, 0});
  if (call(SYS_madvise, {stack, 2 * kPage, kInstallGuard}) != 0) {
    GTEST_SKIP() << "guard pages within a mapping need Linux 6.13";
  }
  ASSERT_TRUE(tracee.write(stack + 2 * kPage, "a deep frame", 12));
  ASSERT_TRUE(write_core(folder / "core", process));
  EXPECT_NE(slurp(folder / "core").find("a deep frame"), std::string::npos);
}

TEST_F(TraceeTest, ACoreFileThatDoesNotFitIsAnError) {
  EXPECT_FALSE(write_core(folder / "none/core", process));
  for (const std::uint32_t call : {SYS_write, SYS_pwrite64}) {
    bool is_written = true;
    std::thread([&] {
      let_fail({call});
      is_written = write_core(folder / "core", process).has_value();
    }).join();
    EXPECT_FALSE(is_written) << call;
  }
  EXPECT_FALSE(write_core("/dev/null", process)) << "it cannot be given its length";
}

TEST_F(TraceeTest, CredentialsAreTheEffectiveOnes) {
  const bool was_root = ::geteuid() == 0 && ::setegid(4321) == 0 && ::seteuid(1234) == 0;
  const ucred found = credentials_of(Thread{scheduler, process, ::getpid()});
  EXPECT_EQ(found.uid, ::geteuid());
  EXPECT_EQ(found.gid, ::getegid());
  if (!was_root) GTEST_SKIP() << "only root can make them differ from the real ones";
  EXPECT_TRUE(::seteuid(0) == 0 && ::setegid(0) == 0);
}

}  // namespace
}  // namespace faultline::virtual_time
