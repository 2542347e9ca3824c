#include "harness/environments/virtual/debugging/core_file.hpp"

#include <elf.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/procfs.h>
#include <sys/ptrace.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <fstream>
#include <iterator>
#include <sstream>
#include <string_view>
#include <vector>

#include "harness/environments/linux/file_descriptor.hpp"
#include "harness/environments/linux/system_failure.hpp"

namespace faultline::virtual_time {
namespace {

constexpr std::size_t kPageSize = 4096;

template <class T>
std::string_view raw_bytes(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

std::string note(std::uint32_t kind, std::string_view content) {
  constexpr std::string_view kName("CORE\0\0\0\0", 8);  // padded
  constexpr std::uint32_t kNameLength = 5;
  const Elf64_Nhdr header{kNameLength, static_cast<std::uint32_t>(content.size()), kind};
  std::string text(raw_bytes(header));
  text.append(kName).append(content);
  text.resize((text.size() + 3) / 4 * 4);
  return text;
}

// Nothing of a thread that is in the kernel, as one that waits for vfork() is.
std::string notes_of(const Thread& thread) {
  user_regs_struct registers{};
  user_fpregs_struct floats{};
  const pid_t tid = thread.tracee.tid();
  if (::ptrace(PTRACE_GETREGS, tid, 0, &registers) != 0) return {};
  elf_prstatus status{};
  status.pr_pid = thread.name.number;
  static_assert(sizeof status.pr_reg == sizeof registers);
  std::memcpy(&status.pr_reg, &registers, sizeof registers);
  std::string notes = note(NT_PRSTATUS, raw_bytes(status));
  if (::ptrace(PTRACE_GETFPREGS, tid, 0, &floats) == 0) {
    notes += note(NT_PRFPREG, raw_bytes(floats));
  }
  return notes;
}

std::string notes_of(const Process& process) {
  elf_prpsinfo about{};
  about.pr_pid = process.name.number;
  std::ifstream(fmt::format("/proc/{}/comm", process.number)).getline(about.pr_fname, 16);
  std::memcpy(about.pr_psargs, about.pr_fname, sizeof about.pr_fname);
  std::string notes;
  for (const Thread* thread : process.threads) {
    notes += notes_of(*thread);
    if (thread == process.threads.front()) notes += note(NT_PRPSINFO, raw_bytes(about));
  }
  std::ifstream file(fmt::format("/proc/{}/auxv", process.number), std::ios::binary);
  const std::string vector{std::istreambuf_iterator<char>(file), {}};
  return notes + note(NT_AUXV, vector);
}

struct MemoryPart {
  Elf64_Phdr header;
  bool is_of_file;
};

// The parts of its memory that can be read.
std::vector<MemoryPart> parts_of(const Process& process) {
  std::vector<MemoryPart> parts;
  std::ifstream maps(fmt::format("/proc/{}/maps", process.number));
  for (std::string line; std::getline(maps, line);) {
    std::istringstream words(line);
    Elf64_Phdr part{};
    std::uint64_t end = 0;
    char dash = 0;
    std::string rights;
    words >> std::hex >> part.p_vaddr >> dash >> end >> rights;
    const bool is_kernels =
        line.ends_with("[vvar]") || line.ends_with("[vvar_vclock]") || line.ends_with("[vsyscall]");
    if (rights.empty() || rights[0] != 'r' || is_kernels) continue;
    part.p_type = PT_LOAD;
    part.p_flags = PF_R | (rights[1] == 'w' ? PF_W : 0U) | (rights[2] == 'x' ? PF_X : 0U);
    part.p_filesz = part.p_memsz = end - part.p_vaddr;
    part.p_align = kPageSize;
    parts.push_back({part, line.find('/') != std::string::npos});
  }
  return parts;
}

// Zeros and pages that cannot be read stay holes in the file. Since glibc 2.42 the mapping of a
// thread's stack begins with such a page, its guard. In the mapping of a file they lie behind the
// end of the file, where gigabytes of them may follow.
bool copy_memory(const local::FileDescriptor& memory, const MemoryPart& part,
                 const local::FileDescriptor& to) {
  const Elf64_Phdr& header = part.header;
  std::string bytes(kPageSize * 64, '\0');
  for (std::uint64_t done = 0; done < header.p_filesz;) {
    const std::size_t size = std::min<std::uint64_t>(bytes.size(), header.p_filesz - done);
    const ssize_t read =
        ::pread(memory.get(), bytes.data(), size, static_cast<off_t>(header.p_vaddr + done));
    const std::string_view got(bytes.data(), static_cast<std::size_t>(std::max<ssize_t>(read, 0)));
    if (got.find_first_not_of('\0') != std::string_view::npos &&
        ::pwrite(to.get(), got.data(), got.size(), static_cast<off_t>(header.p_offset + done)) !=
            std::ssize(got)) {
      return false;
    }
    done += !got.empty() ? got.size() : part.is_of_file ? size : kPageSize;
  }
  return true;
}

}  // namespace

Result<void> write_core(const std::string& path, const Process& process) {
  const std::string notes = notes_of(process);
  std::vector<MemoryPart> parts = parts_of(process);
  Elf64_Ehdr header{};
  std::memcpy(header.e_ident, ELFMAG, SELFMAG);
  header.e_ident[EI_CLASS] = ELFCLASS64;
  header.e_ident[EI_DATA] = ELFDATA2LSB;
  header.e_ident[EI_VERSION] = EV_CURRENT;
  header.e_type = ET_CORE;
  header.e_machine = EM_X86_64;
  header.e_version = EV_CURRENT;
  header.e_phoff = header.e_ehsize = sizeof header;
  header.e_phentsize = sizeof(Elf64_Phdr);
  header.e_phnum = static_cast<std::uint16_t>(parts.size() + 1);
  Elf64_Phdr about_notes{};
  about_notes.p_type = PT_NOTE;
  about_notes.p_offset = sizeof header + header.e_phnum * sizeof(Elf64_Phdr);
  about_notes.p_filesz = notes.size();
  std::uint64_t next = about_notes.p_offset + notes.size();
  std::string beginning(raw_bytes(header));
  beginning += raw_bytes(about_notes);
  for (auto& [part, is_of_file] : parts) {
    part.p_offset = next = (next + kPageSize - 1) / kPageSize * kPageSize;
    next += part.p_filesz;
    beginning += raw_bytes(part);
  }
  const local::FileDescriptor file(
      ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  const local::FileDescriptor memory(
      ::open(fmt::format("/proc/{}/mem", process.number).c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.is_open() || file.write(beginning + notes) != 0) return local::system_failure(path);
  for (const MemoryPart& part : parts) {
    if (!copy_memory(memory, part, file)) return local::system_failure(path);
  }
  if (::ftruncate(file.get(), static_cast<off_t>(next)) != 0) return local::system_failure(path);
  return {};
}

}  // namespace faultline::virtual_time
