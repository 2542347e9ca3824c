#include "harness/environments/virtual/inspection/program_view.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/openat2.h>
#include <sys/syscall.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <string_view>

#include "harness/core/tools/base64.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/virtual/code/program_file.hpp"
#include "harness/environments/virtual/loading/answer_code.hpp"
#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {
namespace {

// The first thread may have ended, and its folder in /proc is empty then.
std::string in_proc_of(const Process& process, std::string_view entry) {
  return fmt::format("/proc/{}/{}", process.threads.front()->tracee.tid(), entry);
}

std::string_view name_of_file(const Mapping& mapping) {
  return std::string_view(mapping.file).substr(mapping.file.rfind('/') + 1);
}

std::uint64_t file_offset_of(const Mapping& mapping) {
  return std::stoull(mapping.offset, nullptr, 16);
}

const Mapping* code_mapping_at(const Process& process, std::uint64_t address) {
  const std::vector<Mapping>& code = process.image.code;
  const auto found = std::find_if(code.rbegin(), code.rend(), [address](const Mapping& one) {
    return one.begin <= address && address < one.end;
  });
  return found == code.rend() ? nullptr : &*found;
}

// Links in an image lead to the image's own files.
FileDescriptor open_as_process(const Process& process, const std::string& path) {
  const FileDescriptor root(::open(in_proc_of(process, "root").c_str(), O_PATH | O_CLOEXEC));
  const open_how how{
      .flags = O_RDONLY | O_CLOEXEC | O_NONBLOCK, .mode = 0, .resolve = RESOLVE_IN_ROOT};
  return FileDescriptor(
      static_cast<int>(::syscall(SYS_openat2, root.get(), path.c_str(), &how, sizeof how)));
}

// It may return fewer bytes, and returns none if the first cannot be read.
std::string bytes_in_memory(const Process& process, std::uint64_t address, std::size_t size) {
  const FileDescriptor memory(::open(in_proc_of(process, "mem").c_str(), O_RDONLY | O_CLOEXEC));
  std::string bytes(size, '\0');
  const ssize_t got = ::pread(memory.get(), bytes.data(), size, static_cast<off_t>(address));
  bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
  return bytes;
}

std::string unpatched_bytes(const Process& process, std::uint64_t address, std::size_t size) {
  std::string bytes = bytes_in_memory(process, address, size);
  for (const Mapping& mapping : process.image.code) {
    const std::uint64_t begin = std::max(address, mapping.begin);
    const std::uint64_t end = std::min(address + bytes.size(), mapping.end);
    if (begin >= end) continue;
    const auto offset = static_cast<off_t>(file_offset_of(mapping) + begin - mapping.begin);
    [[maybe_unused]] const ssize_t got = ::pread(open_as_process(process, mapping.file).get(),
                                                 &bytes[begin - address], end - begin, offset);
  }
  return bytes;
}

// A breakpoint there would break the jump that leads to a detour.
bool is_within_jump(const Process& process, std::uint64_t address) {
  constexpr std::size_t kRest = 5;  // of the moved instructions, after the first byte
  constexpr char kJump = '\xe9';
  const std::string has = bytes_in_memory(process, address - kRest, kRest);
  const std::string had = unpatched_bytes(process, address - kRest, kRest);
  for (std::size_t i = 0; i < has.size(); ++i) {
    const bool is_go_site = had[i] == '\x48';  // The others are one byte shorter.
    if (has[i] == kJump && had[i] != kJump && (i > 0 || is_go_site)) return true;
  }
  return false;
}

inspection::ShownProgram shown_program(const Process& process) {
  inspection::ShownProgram program{.path = process.image.code.front().file,
                                   .is_go = process.image.monitor.begin != 0,
                                   .has_image = process.root != nullptr};
  for (const Mapping& mapping : process.image.code) program.code.push_back(mapping.file);
  return program;
}

template <class T>
void append_bytes(std::string& to, const T& value, std::size_t size = sizeof(T)) {
  to.append(reinterpret_cast<const char*>(&value), size);
}

// The order is that of harness/debug/target_description.cpp.
std::string packed_registers(const user_regs_struct& regs, const user_fpregs_struct& floats) {
  constexpr std::size_t kExtended = 10;
  std::string bytes;
  for (const auto value :
       {regs.rax, regs.rbx, regs.rcx, regs.rdx, regs.rsi, regs.rdi, regs.rbp, regs.rsp, regs.r8,
        regs.r9, regs.r10, regs.r11, regs.r12, regs.r13, regs.r14, regs.r15, regs.rip}) {
    append_bytes(bytes, value);
  }
  for (const auto value : {regs.eflags, regs.cs, regs.ss, regs.ds, regs.es, regs.fs, regs.gs})
    append_bytes(bytes, value, 4);
  for (std::size_t i = 0; i < 8; ++i) append_bytes(bytes, floats.st_space[4 * i], kExtended);
  for (const int value : {+floats.cwd, +floats.swd, 0xffff, 0, 0, 0, 0, +floats.fop})
    append_bytes(bytes, value);
  append_bytes(bytes, floats.xmm_space);
  append_bytes(bytes, floats.mxcsr);
  for (const auto value : {regs.orig_rax, regs.fs_base, regs.gs_base}) append_bytes(bytes, value);
  return bytes;
}

}  // namespace

bool is_own_code(const Process& process, std::uint64_t address) {
  constexpr std::uint64_t kMaxDetours = 64 << 10;  // bytes
  return !is_our_code(address) && std::ranges::none_of(process.image.code, [&](const auto& one) {
    return address - address_of_detours(one.begin) < kMaxDetours &&
           code_mapping_at(process, address) == nullptr;
  });
}

// Nodes may have copies of one program, and an upgrade may put another one at the same path.
std::uint64_t ProgramView::hash_of(const Process& process, const Mapping& mapping) {
  const auto [found, is_new] = hashes_.try_emplace({process.root.get(), mapping.version});
  if (is_new) {
    const MappedFile file(in_proc_of(process, "root") + mapping.file);
    found->second = std::hash<std::string_view>()({file.bytes().data(), file.bytes().size()});
  }
  return found->second;
}

std::uint64_t ProgramView::executable_of(const Process& process) {
  return hash_of(process, process.image.code.front());
}

bool ProgramView::fits(const Process& process, const inspection::Selection& selection) {
  const NodeId node = process.host->node;
  if (node == kClients || process.ended || process.threads.empty() || process.image.code.empty())
    return false;
  if (!selection.nodes.empty() && std::ranges::count(selection.nodes, node) == 0) return false;
  if (selection.executable != 0) return executable_of(process) == selection.executable;
  const std::string_view name = name_of_file(process.image.code.front());
  if (!selection.name.empty()) return name == selection.name;
  constexpr std::string_view kShells[] = {"sh", "dash", "bash", "busybox", "env"};
  return !process.program->is_command &&
         !(selection.passes_shells && std::ranges::count(kShells, name) > 0);
}

std::uint64_t ProgramView::address_of(const Process& process, const inspection::Site& site) {
  if (site.process != 0 && site.process != process.index) return 0;
  std::uint64_t address = 0;
  for (const Mapping& mapping : process.image.code) {
    const std::uint64_t distance = site.offset - file_offset_of(mapping);
    if (distance < mapping.end - mapping.begin && hash_of(process, mapping) == site.file)
      address = mapping.begin + distance;
  }
  return address;
}

nlohmann::json ProgramView::site_at(const Process& process, std::uint64_t address) {
  const Mapping* const mapping = code_mapping_at(process, address);
  if (mapping == nullptr) return {{"error", "that code is not from a file"}};
  if (is_within_jump(process, address)) return {{"error", "that is part of a system call"}};
  const bool is_loader = name_of_file(*mapping).starts_with("ld-");
  return {{"site", inspection::Site{hash_of(process, *mapping),
                                    file_offset_of(*mapping) + address - mapping->begin,
                                    is_loader ? process.index : 0}}};
}

std::string ProgramView::registers_of(const Thread& thread, bool is_running) const {
  constexpr std::uint64_t kSyscall = 2;  // its length
  const Tracee plain(thread.tracee.tid());
  user_regs_struct regs = thread.tracee.regs;  // PTRACE_GETREGS fails during vfork().
  user_fpregs_struct floats{};
  ::ptrace(PTRACE_GETREGS, plain.tid(), 0, &regs);
  ::ptrace(PTRACE_GETFPREGS, plain.tid(), 0, &floats);
  const AnswerCode code = answer_code();
  const std::uint64_t in_answer = regs.rip - ClockPages::kCodeAddress;
  if (in_answer >= code.bytes.size()) {
    // The functions that read the clock have no frames.
    for (; regs.rip - kClockAddress < 2 * kPage; regs.rsp += sizeof regs.rip)
      regs.rip = plain.value<std::uint64_t>(regs.rsp);
  } else if (in_answer == code.entry) {
    regs.rip = regs.rcx - kSyscall;
  } else if (!is_running) {
    regs.rip = thread.tracee.regs.rip;
    regs.rax = thread.tracee.regs.rax;
  } else if (in_answer >= code.asked && in_answer < code.given) {
    regs.rip = answers_.answer.back;
  } else {
    answers_.registers.copy_to(regs);
  }
  return packed_registers(regs, floats);
}

nlohmann::json ProgramView::answer(const nlohmann::json& question, const Process& process,
                                   const Thread* running, FileDescriptor& file) {
  const std::string what = question.at("do");
  if (what == "site") return site_at(process, question.at("address"));
  if (what == "program") return {{"program", shown_program(process)}};
  if (what == "memory") {
    return {{"bytes",
             base64_encode(unpatched_bytes(process, question.at("address"), question.at("size")))}};
  }
  if (what == "auxv") {
    std::ifstream values(in_proc_of(process, "auxv"), std::ios::binary);
    return {{"bytes", base64_encode(std::string(std::istreambuf_iterator<char>(values), {}))}};
  }
  if (what == "open") {
    file = open_as_process(process, question.at("path"));
    return nlohmann::json::object();
  }
  nlohmann::json threads = nlohmann::json::array();
  for (const Thread* const thread : process.threads) {
    if (what == "threads") threads.push_back(thread->tracee.tid());
    if (what == "threads" || question.at("thread") != thread->tracee.tid()) continue;
    if (what == "name") return {{"name", printable(Supervisor::program_of(*thread))}};
    return {{"bytes", base64_encode(registers_of(*thread, thread == running))}};
  }
  if (what == "threads") return {{"threads", threads}};
  return {{"error", "the thread has ended"}};
}

}  // namespace faultline::virtual_time
