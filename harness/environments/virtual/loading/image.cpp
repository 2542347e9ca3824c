#include "harness/environments/virtual/loading/image.hpp"

#include <elf.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <functional>
#include <memory>
#include <stdexcept>

#include "harness/environments/virtual/code/function_names.hpp"
#include "harness/environments/virtual/code/program_file.hpp"
#include "harness/environments/virtual/loading/answer_code.hpp"
#include "harness/environments/virtual/loading/caller.hpp"
#include "harness/environments/virtual/loading/layout.hpp"

namespace faultline::virtual_time {
namespace {

constexpr std::uint16_t kNoInstruction = 0x0b0f;  // ud2: SIGILL

void map_clocks(Tracee& thread, const ClockPages& clocks, std::size_t host) {
  Caller caller(thread);
  const std::string& path = clocks.path();
  thread.write(caller.scratch(), path.c_str(), path.size() + 1);
  const std::uint64_t file = caller.call(SYS_open, {caller.scratch(), O_RDWR});
  caller.call(SYS_mmap, {kClockAddress, 2 * kPage, PROT_READ | PROT_WRITE | PROT_EXEC,
                         MAP_SHARED | MAP_FIXED, file, 0});
  caller.call(SYS_mmap, {kClockAddress + 2 * kPage, kPage, PROT_READ, MAP_SHARED | MAP_FIXED, file,
                         ClockPages::offset_of(host)});
  caller.call(SYS_mmap, {kKnownAddress, ClockPages::kAnswersSize + ClockPages::kCodeSize,
                         PROT_READ | PROT_WRITE | PROT_EXEC, MAP_SHARED | MAP_FIXED, file,
                         clocks.offset_of_answers()});
  caller.call(SYS_close, {file});
}

// From the beginning of the vDSO; ours is the same as anybody's.
std::uint64_t offset_in_vdso(std::string_view function) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): it is where the kernel says
  const auto* base = reinterpret_cast<const char*>(::getauxval(AT_SYSINFO_EHDR));
  if (base == nullptr) return 0;
  const auto* header = reinterpret_cast<const Elf64_Ehdr*>(base);
  const auto* segments = reinterpret_cast<const Elf64_Phdr*>(base + header->e_phoff);
  const Elf64_Sym* symbols = nullptr;
  const char* names = nullptr;
  for (int i = 0; i < header->e_phnum; ++i) {
    if (segments[i].p_type != PT_DYNAMIC) continue;
    const auto* entry = reinterpret_cast<const Elf64_Dyn*>(base + segments[i].p_offset);
    for (; entry->d_tag != DT_NULL; ++entry) {
      const char* const value = base + entry->d_un.d_ptr;
      if (entry->d_tag == DT_SYMTAB) symbols = reinterpret_cast<const Elf64_Sym*>(value);
      if (entry->d_tag == DT_STRTAB) names = value;
    }
  }
  // The names follow the symbols.
  for (; reinterpret_cast<const char*>(symbols + 1) <= names; ++symbols) {
    if (function == names + symbols->st_name) return symbols->st_value;
  }
  return 0;
}

void redirect_clocks(const Tracee& thread, std::uint64_t vdso) {
  for (const ClockFunction* function = clock_functions(); function->name != nullptr; ++function) {
    const std::uint64_t offset = offset_in_vdso(function->name);
    if (offset == 0) continue;
    std::array<std::uint8_t, 12> jump = {0x48, 0xb8, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xe0};
    std::memcpy(jump.data() + 2, &function->address, 8);  // movabs $address, %rax; jmp *%rax
    thread.patch(vdso + offset, jump.data(), jump.size());
  }
}

// A test may build one program after the other at the same path.
Mapping with_version(const Tracee& thread, Mapping mapping) {
  struct stat about {};
  ::stat(fmt::format("/proc/{}/root{}", thread.tid(), mapping.file).c_str(), &about);
  mapping.version = fmt::format("{} {} {}.{}", mapping.file, about.st_size, about.st_mtim.tv_sec,
                                about.st_mtim.tv_nsec);
  return mapping;
}

std::string place_of(const Mapping& mapping) {
  return fmt::format("{} {} {}", mapping.version, mapping.offset, mapping.end - mapping.begin);
}

// Some linkers put constants into the segment of the code, and a table may contain any bytes. Fills
// the sections that are not code with zeros in this copy, so that nothing is found in them.
void blank_data(const Tracee& thread, const Mapping& mapping, std::span<std::uint8_t> copy) {
  const MappedFile file(fmt::format("/proc/{}/root{}", thread.tid(), mapping.file));
  const std::uint64_t begin = std::stoull(mapping.offset, nullptr, 16);
  const auto within = [&](std::uint64_t offset) {
    return copy.begin() +
           static_cast<std::ptrdiff_t>(std::clamp(offset, begin, begin + copy.size()) - begin);
  };
  for (const FileRange& data : find_data_sections(file.bytes())) {
    std::fill(within(data.begin), within(data.end), 0);
  }
}

std::span<const Unrepeatable> search_code(const Tracee& thread, const Mapping& mapping,
                                          KnownCode& known) {
  const std::string place = place_of(mapping);
  const std::size_t size = known.has(place) ? 0 : mapping.end - mapping.begin;
  const auto code = std::make_unique_for_overwrite<std::uint8_t[]>(size);
  if (!thread.read(mapping.begin, code.get(), size)) return {};
  if (size > 0) blank_data(thread, mapping, {code.get(), size});
  return known.find(place, {code.get(), size});
}

KnownCode& code_ahead() {
  static KnownCode known;
  return known;
}

void trap(const Tracee& thread, const Mapping& mapping, Image& image, KnownCode& known) {
  for (const Unrepeatable& found : search_code(thread, mapping, known)) {
    thread.patch(mapping.begin + found.at, &kNoInstruction, sizeof kNoInstruction);
    image.trapped[mapping.begin + found.at] = found;
  }
}

// Leads the system calls at known places of the mapping through KnownAnswers.
void redirect_calls(Tracee& thread, const Mapping& mapping, KnownCode& known) {
  std::vector<CallSite> sites = known.call_sites[place_of(mapping)];
  if (!known.has_shortcuts) std::erase_if(sites, std::mem_fn(&CallSite::is_for_shortcut));
  if (sites.empty() || !known.redirects_calls) return;
  const std::uint64_t memory = address_of_detours(mapping.begin);
  const std::size_t size = (sites.size() * Detour::kRoom + kPage - 1) / kPage * kPage;
  const long mapped = Caller(thread).attempt(
      SYS_mmap, {memory, size, PROT_READ | PROT_WRITE | PROT_EXEC,
                 MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, ~0ULL, 0});
  if (mapped != static_cast<long>(memory)) return;
  const std::uint64_t answer = ClockPages::kCodeAddress + answer_code().entry;
  std::vector<std::uint8_t> moved;
  for (const CallSite& site : sites) {
    const std::uint64_t address = mapping.begin + site.at;
    const Detour detour = make_detour(site.instructions, address, memory + moved.size(), answer);
    thread.patch(address, detour.jump.data(), detour.jump.size());
    moved.insert(moved.end(), detour.moved.begin(), detour.moved.end());
    moved.resize((moved.size() + Detour::kRoom - 1) / Detour::kRoom * Detour::kRoom);
  }
  thread.write(memory, moved.data(), moved.size());
}

void prepare_code(Tracee& thread, const Mapping& mapping, Image& image, KnownCode& known) {
  const Mapping& code = image.code.emplace_back(with_version(thread, mapping));
  trap(thread, code, image, known);
  redirect_calls(thread, code, known);
}

void find_go_runtime(const Tracee& thread, const Mapping& program, Image& image, KnownCode& known) {
  constexpr std::uint32_t kFirstInstruction = 0x10663b49;  // cmp 16(%r14), %rsp
  const auto [found, is_new] = known.runtimes.try_emplace(with_version(thread, program).version);
  KnownCode::GoRuntime& runtime = found->second;
  if (is_new) {
    const MappedFile file(fmt::format("/proc/{}/exe", thread.tid()));
    runtime = {find_go_function(file.bytes(), "runtime.freeSomeWbufs").begin,
               find_go_function(file.bytes(), "runtime.sysmon")};
  }
  if (runtime.sweeper == 0) return;
  // A program that can be anywhere was linked for 0.
  const std::uint64_t moved = runtime.sweeper < program.begin ? program.begin : 0;
  image.monitor = {runtime.monitor.begin + moved, runtime.monitor.end + moved};
  const std::uint64_t sweeper = runtime.sweeper + moved;
  if (thread.value<std::uint32_t>(sweeper) != kFirstInstruction) return;
  thread.patch(sweeper, &kNoInstruction, sizeof kNoInstruction);
  image.sweeper = sweeper;
}

}  // namespace

const std::vector<Unrepeatable>& KnownCode::find(const std::string& place, Code code) {
  const auto [found, is_new] = found_.try_emplace(place);
  if (!is_new) return found->second;
  found->second = find_unrepeatable(code);
  call_sites[place] = find_call_sites(code);
  // Go's threads say `pause` in a loop that ends soon: pause; sub $1, %eax; jne. Let them.
  constexpr std::uint8_t kShortWait[] = {0xf3, 0x90, 0x83, 0xe8, 0x01, 0x75, 0xf9};
  std::erase_if(found->second, [&](const Unrepeatable& one) {
    return std::ranges::equal(
        code.subspan(one.at).first(std::min(sizeof kShortWait, code.size() - one.at)), kShortWait);
  });
  return found->second;
}

const KnownCode& code_known_ahead() {
  return code_ahead();
}

void search_code_ahead() {
  const Tracee self(::getpid());
  for (const Mapping& mapping : mappings_of(self)) {
    if (mapping.is_code() && is_system_library(mapping.file))
      search_code(self, with_version(self, mapping), code_ahead());
  }
}

Image prepare_image(Tracee& thread, const ClockPages& clocks, std::size_t host, Rng& chance,
                    KnownCode& known) {
  constexpr std::uint64_t kSegmentOf64Bits = 0x33;
  if (thread.regs.cs != kSegmentOf64Bits) throw std::runtime_error("it is a 32-bit program");
  map_clocks(thread, clocks, host);
  fix_layout(thread);
  auto values = auxiliary_values(thread);
  if (const auto random = values.find(AT_RANDOM); random != values.end()) {
    const std::array<std::uint64_t, 2> ours = {chance.next(), chance.next()};
    thread.patch(random->second, ours.data(), sizeof ours);
  }
  if (const auto vdso = values.find(AT_SYSINFO_EHDR); vdso != values.end()) {
    redirect_clocks(thread, vdso->second);
  }
  Image image;
  if (known.is_left_alone) return image;
  const std::vector<Mapping> mappings = mappings_of(thread);
  for (const Mapping& mapping : mappings) {
    if (!mapping.is_code()) continue;
    prepare_code(thread, mapping, image, known);
  }
  // The program's headers are in its first mapping, which may lie above or below our clocks.
  const std::uint64_t headers = values[AT_PHDR];
  const auto program = std::ranges::find_if(mappings, [headers](const Mapping& one) {
    return one.begin <= headers && headers < one.end;
  });
  if (program != mappings.end()) find_go_runtime(thread, *program, image, known);
  return image;
}

void trap_mapped(Tracee& thread, std::uint64_t begin, Image& image, KnownCode& known) {
  if (known.is_left_alone) return;
  for (const Mapping& mapping : mappings_of(thread)) {
    if (!mapping.is_code() || mapping.begin != begin) continue;
    prepare_code(thread, mapping, image, known);
  }
}

}  // namespace faultline::virtual_time
