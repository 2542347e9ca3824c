#include "harness/environments/virtual/loading/layout.hpp"

#include <elf.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <optional>
#include <sstream>
#include <stdexcept>

#include "harness/environments/virtual/loading/caller.hpp"
#include "harness/environments/virtual/loading/clock_pages.hpp"

namespace faultline::virtual_time {
namespace {

constexpr std::uint64_t kWord = sizeof(std::uint64_t);
constexpr std::uint64_t kAlignment = 16;  // of the stack
// Without randomness, the kernel has the stack and the other mappings below these.
constexpr std::uint64_t kStackTop = 0x7fff'ffff'f000;
constexpr std::uint64_t kMappingsTop = 0x7fff'f7ff'f000;
constexpr std::uint64_t kProgramBase = 0x5500'0000'0000;  // Random places are all above it.

// Returns the words from `at` on, before the first zero among those whose index is a multiple of
// `stride`. It reads a page at a time, since every program that starts pays for this.
std::vector<std::uint64_t> words_until_zero(const Tracee& thread, std::uint64_t at,
                                            std::size_t stride) {
  std::vector<std::uint64_t> words;
  for (std::size_t i = 0;; i += stride) {
    while (i >= words.size()) {
      const std::size_t known = words.size();
      const std::uint64_t next = at + known * kWord;
      // The words stay zero if the process has ended.
      words.resize(known + (kPage - next % kPage) / kWord);
      thread.read(next, &words[known], (words.size() - known) * kWord);
    }
    if (words[i] != 0) continue;
    words.resize(i);
    return words;
  }
}

// Returns the address of the auxiliary values, which follow the arguments and the environment.
std::uint64_t auxiliary_address(const Tracee& thread) {
  const std::uint64_t variables =
      thread.regs.rsp + kWord * (2 + thread.value<std::uint64_t>(thread.regs.rsp));
  return variables + kWord * (words_until_zero(thread, variables, 1).size() + 1);
}

// Returns an address below every random one from which the kernel may count mappings down. It is as
// high as possible, since sanitizers expect libraries near the top.
std::uint64_t below_random_mappings() {
  int bits = 0;
  if (!(std::ifstream("/proc/sys/vm/mmap_rnd_bits") >> bits)) bits = 32;  // Only root may read it.
  constexpr std::uint64_t kRoomForStack = std::uint64_t{64} << 30;
  return kStackTop + kPage - kRoomForStack - (kPage << bits);
}

// Says by how much each range of addresses has moved.
class Shifts {
 public:
  void add(std::uint64_t begin, std::uint64_t end, std::uint64_t to) {
    shifts_.push_back({begin, end, to - begin});
  }
  std::uint64_t moved(std::uint64_t address) const {
    const auto found = std::ranges::find_if(
        shifts_, [&](const Shift& one) { return one.begin <= address && address < one.end; });
    return found == shifts_.end() ? address : address + found->by;
  }

 private:
  struct Shift {
    std::uint64_t begin;
    std::uint64_t end;
    std::uint64_t by;
  };
  std::vector<Shift> shifts_;
};

struct LoadedParts {
  std::vector<Mapping> program;
  std::vector<Mapping> loader;
  std::vector<Mapping> vdso;
  Mapping stack;
};

// A mapping without a name is the zeroed data of the file before it.
LoadedParts parts_of(const Tracee& thread, std::uint64_t loader) {
  LoadedParts parts;
  std::vector<Mapping>* part = &parts.program;
  for (const Mapping& mapping : mappings_of(thread)) {
    const bool is_ours = mapping.begin >> 32 == kClockAddress >> 32;
    if (is_ours || mapping.begin > kStackTop) continue;
    if (mapping.file == "[stack]") {
      parts.stack = mapping;
    } else if (mapping.file.starts_with("[v")) {
      parts.vdso.push_back(mapping);
    } else {
      if (mapping.begin == loader) part = &parts.loader;
      part->push_back(mapping);
    }
  }
  if (parts.program.empty()) throw std::runtime_error("the loader lies below the program");
  return parts;
}

std::uint64_t size_of(const std::vector<Mapping>& part) {
  return part.empty() ? 0 : part.back().end - part.front().begin;
}

void move_part(Caller& caller, const std::vector<Mapping>& part, std::uint64_t to, Shifts& shifts) {
  if (part.empty() || part.front().begin < kProgramBase) return;  // It is linked for that address.
  shifts.add(part.front().begin, part.back().end + 1, to);
  for (const Mapping& mapping : part) {
    const std::uint64_t size = mapping.end - mapping.begin;
    caller.call(SYS_mremap, {mapping.begin, size, size, MREMAP_MAYMOVE | MREMAP_FIXED,
                             to + (mapping.begin - part.front().begin)});
  }
}

// Returns what the kernel has noted of the program's memory, from /proc/PID/stat.
prctl_mm_map noted_memory(const Tracee& thread) {
  std::string line;
  std::getline(std::ifstream(fmt::format("/proc/{}/stat", thread.tid())), line);
  std::istringstream words(line.substr(line.rfind(')') + 1));
  std::vector<std::string> fields(3);  // proc(5) counts them from 1.
  for (std::string word; words >> word;) fields.push_back(word);
  prctl_mm_map map{};
  const std::pair<__u64*, std::size_t> wanted[] = {
      {&map.start_code, 26}, {&map.end_code, 27}, {&map.start_data, 45}, {&map.end_data, 46},
      {&map.arg_start, 48},  {&map.arg_end, 49},  {&map.env_start, 50},  {&map.env_end, 51}};
  for (const auto& [value, number] : wanted) *value = std::stoull(fields.at(number));
  return map;
}

// The stack has pointers and auxiliary values, then a gap of random length, and then the texts.
struct FirstStack {
  std::vector<std::uint64_t> words;
  std::size_t first_auxiliary = 0;  // of the words
  std::string texts;

  void move_pointers(const Shifts& shifts) {
    constexpr std::uint64_t kAddresses[] = {AT_PHDR,   AT_BASE,   AT_ENTRY,       AT_PLATFORM,
                                            AT_RANDOM, AT_EXECFN, AT_SYSINFO_EHDR};
    for (std::size_t i = 1; i < first_auxiliary; ++i) words[i] = shifts.moved(words[i]);
    for (std::size_t i = first_auxiliary; words.at(i) != AT_NULL; i += 2) {
      if (std::ranges::count(kAddresses, words[i]) > 0) words[i + 1] = shifts.moved(words[i + 1]);
    }
  }
};

// Later mappings lie below `top`.
void move_to_fixed_places(Tracee& thread, std::uint64_t top) {
  constexpr std::uint64_t kFirstStackRoom = 128 << 10;
  auto values = auxiliary_values(thread);
  const LoadedParts parts = parts_of(thread, values[AT_BASE]);
  prctl_mm_map map = noted_memory(thread);
  user_regs_struct regs = thread.regs;
  const std::uint64_t gap = (values[AT_PLATFORM] + kAlignment) / kAlignment * kAlignment;
  FirstStack stack{std::vector<std::uint64_t>((gap - regs.rsp) / kWord),
                   (auxiliary_address(thread) - regs.rsp) / kWord,
                   std::string(parts.stack.end - map.arg_start, '\0')};
  thread.read(regs.rsp, stack.words.data(), gap - regs.rsp);
  thread.read(map.arg_start, stack.texts.data(), stack.texts.size());

  Shifts shifts;
  const std::uint64_t texts = kStackTop - stack.texts.size();
  shifts.add(map.arg_start, parts.stack.end, texts);
  shifts.add(regs.rsp, gap, texts / kAlignment * kAlignment - (gap - regs.rsp));
  regs.rsp = shifts.moved(regs.rsp);
  thread.regs.rip = kErrandAddress;  // It does not move.
  std::optional<Caller> caller(std::in_place, thread);
  move_part(*caller, parts.program, kProgramBase, shifts);
  move_part(*caller, parts.loader, top - (16 << 20), shifts);
  move_part(*caller, parts.vdso, top - (1 << 20) - size_of(parts.vdso), shifts);
  caller->call(SYS_munmap, {parts.stack.begin, parts.stack.end - parts.stack.begin});
  // The kernel takes the highest free place below its random top, which is now always the same.
  constexpr std::uint64_t kNew = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE;
  caller->call(SYS_mmap, {top, kMappingsTop - top, PROT_NONE, kNew | MAP_NORESERVE, ~0ULL, 0});
  const std::uint64_t bottom = regs.rsp / kPage * kPage - kFirstStackRoom;
  const std::uint64_t rights =
      PROT_READ | PROT_WRITE | (parts.stack.rights.at(2) == 'x' ? PROT_EXEC : 0);
  caller->call(SYS_mmap, {bottom, kStackTop - bottom, rights, kNew | MAP_GROWSDOWN, ~0ULL, 0});
  stack.move_pointers(shifts);
  thread.write(regs.rsp, stack.words.data(), stack.words.size() * kWord);
  thread.write(texts, stack.texts.data(), stack.texts.size());

  for (__u64* const address : {&map.start_code, &map.end_code, &map.start_data, &map.end_data,
                               &map.arg_start, &map.arg_end, &map.env_start, &map.env_end}) {
    *address = shifts.moved(*address);
  }
  map.start_brk = map.brk = shifts.moved(parts.program.back().end);
  map.start_stack = regs.rsp;
  // NOLINTNEXTLINE(performance-no-int-to-ptr): it is an address in the program
  map.auxv = reinterpret_cast<__u64*>(regs.rsp + stack.first_auxiliary * kWord);
  map.auxv_size = static_cast<__u32>((values.size() + 1) * 2 * kWord);
  map.exe_fd = ~0U;
  thread.put(bottom, map);
  caller->call(SYS_prctl, {PR_SET_MM, PR_SET_MM_MAP, bottom, sizeof map});
  caller.reset();
  regs.rip = shifts.moved(regs.rip);
  thread.regs = regs;
  thread.store();
}

bool has_random_layout(const Tracee& thread) {
  unsigned flags = 0;
  std::ifstream file(fmt::format("/proc/{}/personality", thread.tid()));
  return file >> std::hex >> flags && (flags & ADDR_NO_RANDOMIZE) == 0;
}

// A static PIE lies among the mappings, and kernels disagree on its alignment and on its heap.
bool is_static_pie(const Tracee& thread) {
  auto values = auxiliary_values(thread);
  return values[AT_BASE] == 0 && values[AT_PHDR] > kProgramBase;
}

bool can_move_programs() {
  unsigned size = 0;
  return ::prctl(PR_SET_MM, PR_SET_MM_MAP_SIZE, &size, 0, 0) == 0;
}

// The vDSO and its data take 6 pages in Linux 6.1, and 8 in later ones. Libraries lie below them.
void pad_vdso(Tracee& thread) {
  constexpr std::uint64_t kRoom = 16 * kPage;
  std::vector<Mapping> vdso = mappings_of(thread);
  std::erase_if(vdso, [](const Mapping& one) {
    return !one.file.starts_with("[v") || one.begin > kStackTop;
  });
  if (vdso.empty() || size_of(vdso) >= kRoom) return;
  Caller(thread).attempt(SYS_mmap, {vdso.back().end - kRoom, kRoom - size_of(vdso), PROT_NONE,
                                    MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, ~0ULL, 0});
}

// Each newer auxiliary value moves the stack, and some decide how much memory a thread gets. So a
// program sees only those of Linux 5.10, and a size for signal frames that fits every processor.
void even_auxiliary_values(Tracee& thread) {
  constexpr std::uint64_t kSignalFrame = 4096;
  auto values = auxiliary_values(thread);
  std::erase_if(values, [](const auto& one) {
    return one.first > AT_HWCAP2 && one.first != AT_EXECFN && one.first != AT_SYSINFO_EHDR;
  });
  values[AT_MINSIGSTKSZ] = kSignalFrame;
  std::vector<std::uint64_t> words((auxiliary_address(thread) - thread.regs.rsp) / kWord);
  thread.read(thread.regs.rsp, words.data(), words.size() * kWord);
  for (const auto& [type, value] : values) words.insert(words.end(), {type, value});
  words.insert(words.end(), {AT_NULL, 0});
  // The random bytes are the next thing above these words.
  thread.regs.rsp = (values.at(AT_RANDOM) - words.size() * kWord) / kAlignment * kAlignment;
  thread.write(thread.regs.rsp, words.data(), words.size() * kWord);
  thread.store();
}

}  // namespace

std::vector<Mapping> mappings_of(const Tracee& thread) {
  std::vector<Mapping> all;
  std::ifstream file(fmt::format("/proc/{}/maps", thread.tid()));
  for (std::string line; std::getline(file, line);) {
    std::istringstream words(line);
    Mapping& one = all.emplace_back();
    char dash = 0;
    std::string ignored;
    words >> std::hex >> one.begin >> dash >> one.end >> one.rights >> one.offset >> ignored >>
        ignored >> one.file;
  }
  return all;
}

std::map<std::uint64_t, std::uint64_t> auxiliary_values(const Tracee& thread) {
  std::map<std::uint64_t, std::uint64_t> values;
  const std::vector<std::uint64_t> words = words_until_zero(thread, auxiliary_address(thread), 2);
  for (std::size_t i = 0; i < words.size(); i += 2) values[words[i]] = words[i + 1];
  return values;
}

void fix_layout(Tracee& thread) {
  constexpr std::uint64_t kRoomForProgram = std::uint64_t{16} << 30;
  if (has_random_layout(thread)) {
    try {
      move_to_fixed_places(thread, below_random_mappings());
    } catch (const std::exception& e) {
      throw std::runtime_error(
          fmt::format("a seed would not repeat here, since programs get random addresses and "
                      "cannot be moved ({}); allow personality(ADDR_NO_RANDOMIZE): docker run "
                      "--security-opt seccomp=unconfined",
                      e.what()));
    }
  } else if (is_static_pie(thread) && can_move_programs()) {
    move_to_fixed_places(thread, kMappingsTop - kRoomForProgram);
  }
  pad_vdso(thread);
  even_auxiliary_values(thread);
}

// No kernel aligns shared anonymous memory unless it is told to, so such a mapping finds the place.
long carry_out_mapping(Tracee& thread) {
  constexpr std::uint64_t kOwnPlace = MAP_FIXED | MAP_FIXED_NOREPLACE | MAP_32BIT | MAP_HUGETLB;
  constexpr std::uint64_t kReservation = MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE;
  const long call = thread.call();
  const bool is_new = call == SYS_mmap;
  Tracee::Arguments asked = thread.arguments();
  const std::uint64_t size = asked[is_new ? 1 : 2];
  if (size < kLargeMapping || (is_new ? (asked[3] & kOwnPlace) != 0 : asked[3] != MREMAP_MAYMOVE))
    return thread.carry_out();
  if (!is_new) {
    const long in_place = thread.carry_out(call, {asked[0], asked[1], size, 0});
    if (in_place != -ENOMEM) return in_place;
  }
  const long found =
      thread.carry_out(SYS_mmap, {is_new ? asked[0] : 0, size, PROT_NONE, kReservation, ~0ULL, 0});
  if (found < 0) return thread.carry_out(call, asked);
  const auto place = static_cast<std::uint64_t>(found);
  asked[is_new ? 0 : 4] = place;
  asked[3] |= is_new ? MAP_FIXED : MREMAP_FIXED;
  const long result = thread.carry_out(call, asked);
  if (result < 0) thread.carry_out(SYS_munmap, {place, size});
  return result;
}

}  // namespace faultline::virtual_time
