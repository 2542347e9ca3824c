// The entry point of the program in the archive, which brings its own C library and loader.
//
// The kernel finds a loader only by an absolute path, and the archive may be anywhere. A script
// could start the loader, but then /proc/self/exe would be the loader and not the program. So this
// program names no loader, and does the kernel's job itself: it maps ../lib/faultline/ld-linux-*,
// describes the program in the auxiliary vector, and jumps there. The loader goes on as usual.
//
// This code runs before any relocation and without a C library. It must not call a function of a
// library, or use a constant that contains an address. It is for x86-64 only.
#include <elf.h>
#include <fcntl.h>
#include <linux/limits.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <array>
#include <cstdint>
#include <span>
#include <string_view>

// The kernel starts a program with rdx = 0. Otherwise a loader has run already, as on the machines
// of --env ssh.
asm(R"(
  .pushsection .text
  .globl faultline_entry
faultline_entry:
  test %rdx, %rdx
  jnz _start
  mov %rsp, %rdi
  lea __ehdr_start(%rip), %rsi
  lea _start(%rip), %rdx
  call faultline_map_loader
  jmp *%rax
  .popsection
)");

namespace {

using Word = std::uint64_t;

constexpr Word kPage = 4096;
constexpr std::size_t kMaxSegments = 32;

// The loader keeps pointers to both.
std::array<char, PATH_MAX> loader_path;
std::array<Elf64_Phdr, kMaxSegments> own_segments;

template <typename T>
Word address_of(const T* pointer) {
  return reinterpret_cast<Word>(pointer);
}

// Returns the result of a system call, or the negated error number.
std::int64_t call(Word number, Word a, Word b = 0, Word c = 0, Word d = 0, Word e = 0, Word f = 0) {
  std::int64_t result = 0;
  asm volatile("mov %5, %%r10; mov %6, %%r8; mov %7, %%r9; syscall"
               : "=a"(result)
               : "a"(number), "D"(a), "S"(b), "d"(c), "r"(d), "r"(e), "r"(f)
               : "rcx", "r8", "r9", "r10", "r11", "memory");
  return result;
}

// Returns the result of a call that succeeded. Otherwise the program ends with the message.
Word must(std::int64_t result, std::string_view message) {
  if (result >= 0) return static_cast<Word>(result);
  call(SYS_write, 2, address_of(message.data()), message.size());
  call(SYS_exit_group, 255);
  __builtin_unreachable();
}

// Sets `loader_path`, and returns its length.
Word find_loader() {
  using namespace std::string_view_literals;
  const auto name = "/lib/faultline/ld-linux-x86-64.so.2\0"sv;
  Word length = must(call(SYS_readlink, address_of("/proc/self/exe"),
                          address_of(loader_path.data()), loader_path.size() - name.size()),
                     "faultline: cannot read /proc/self/exe; mount /proc\n"sv);
  for (int slashes = 0; length > 0 && slashes < 2;) {  // Cut off "/bin/faultline".
    if (loader_path[--length] == '/') ++slashes;
  }
  for (const char letter : name) loader_path[length++] = letter;
  return length;
}

// Maps the loader, and returns its ELF header.
const Elf64_Ehdr& map_loader() {
  using namespace std::string_view_literals;
  const auto missing =
      "faultline: cannot load ../lib/faultline/ld-linux-x86-64.so.2; keep the folders of the "
      "archive together, and link to the program instead of copying it\n"sv;
  const Word file =
      must(call(SYS_open, address_of(loader_path.data()), O_RDONLY | O_CLOEXEC), missing);
  const auto read = [&](auto& into, Word offset) {
    const auto size = static_cast<std::int64_t>(sizeof into);
    must(call(SYS_pread64, file, address_of(&into), sizeof into, offset) - size, missing);
  };
  Elf64_Ehdr header{};
  read(header, 0);
  const auto for_each_load = [&](auto action) {
    for (Word i = 0; i < header.e_phnum; ++i) {
      Elf64_Phdr segment{};
      read(segment, header.e_phoff + i * sizeof segment);
      if (segment.p_type == PT_LOAD) action(segment);
    }
  };
  Word size = 0;
  for_each_load([&](const Elf64_Phdr& segment) { size = segment.p_vaddr + segment.p_memsz; });
  // The pages that no part of the file replaces are the loader's zeroed variables.
  const Word base = must(
      call(SYS_mmap, 0, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, ~Word{0}, 0),
      missing);
  for_each_load([&](const Elf64_Phdr& segment) {
    const Word rights = PROT_READ | ((segment.p_flags & PF_W) != 0 ? PROT_WRITE : 0) |
                        ((segment.p_flags & PF_X) != 0 ? PROT_EXEC : 0);
    const Word slack = segment.p_vaddr % kPage;
    const Word begin = base + segment.p_vaddr;
    must(call(SYS_mmap, begin - slack, segment.p_filesz + slack, rights, MAP_PRIVATE | MAP_FIXED,
              file, segment.p_offset - slack),
         missing);
    if (segment.p_memsz == segment.p_filesz) return;
    for (Word at = begin + segment.p_filesz; at % kPage != 0; ++at) {
      *reinterpret_cast<char*>(at) = 0;  // NOLINT(performance-no-int-to-ptr)
    }
  });
  call(SYS_close, file);
  return *reinterpret_cast<const Elf64_Ehdr*>(base);  // NOLINT(performance-no-int-to-ptr)
}

// Fills `own_segments` with those of the program, and with the two that a program with a loader
// has besides. Returns their number.
Word describe_program(const Elf64_Ehdr& program, Word path_length) {
  const Word base = address_of(&program);
  Word count = 0;
  const auto add = [&](Elf64_Word type, Word address, Word size) {
    own_segments[count++] = {
        .p_type = type, .p_flags = PF_R, .p_vaddr = address - base, .p_memsz = size};
  };
  add(PT_PHDR, address_of(own_segments.data()), sizeof own_segments);
  add(PT_INTERP, address_of(loader_path.data()), path_length);
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  const auto* first = reinterpret_cast<const Elf64_Phdr*>(base + program.e_phoff);
  for (const Elf64_Phdr& segment : std::span(first, program.e_phnum)) {
    if (segment.p_type != PT_PHDR) own_segments[count++] = segment;
  }
  return count;
}

}  // namespace

// `stack` has the number of arguments, the arguments, the environment and the auxiliary vector;
// each list ends with 0. Returns the entry point of the loader, which later jumps to `start`.
extern "C" Word faultline_map_loader(Word* stack, const Elf64_Ehdr* program, Word start) {
  const Word segments = describe_program(*program, find_loader());
  const Elf64_Ehdr& loader = map_loader();
  Word* entry = stack + stack[0] + 2;
  while (*entry != 0) ++entry;
  for (++entry; entry[0] != AT_NULL; entry += 2) {
    if (entry[0] == AT_PHDR) entry[1] = address_of(own_segments.data());
    if (entry[0] == AT_PHNUM) entry[1] = segments;
    if (entry[0] == AT_BASE) entry[1] = address_of(&loader);
    if (entry[0] == AT_ENTRY) entry[1] = start;
  }
  return address_of(&loader) + loader.e_entry;
}
