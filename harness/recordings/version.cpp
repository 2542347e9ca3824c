#include "harness/recordings/version.hpp"

#include <fmt/format.h>
#include <link.h>

#include <cstring>
#include <functional>
#include <span>
#include <string_view>

#include "harness/store/source.hpp"

namespace faultline {
namespace {

// Sets the string_view `found` to the hash that the linker has put among the notes, if it has.
int find_build_id(dl_phdr_info* program, std::size_t /*size*/, void* found) {
  for (const ElfW(Phdr) & segment : std::span(program->dlpi_phdr, program->dlpi_phnum)) {
    if (segment.p_type != PT_NOTE || segment.p_align != 4) continue;
    const auto padded = [](std::size_t size) { return (size + 3) / 4 * 4; };
    // NOLINTNEXTLINE(performance-no-int-to-ptr): the loader gives the address as a number
    const auto* const notes = reinterpret_cast<const char*>(program->dlpi_addr + segment.p_vaddr);
    for (std::size_t at = 0; at < segment.p_memsz;) {
      ElfW(Nhdr) note;
      std::memcpy(&note, notes + at, sizeof note);
      at += sizeof note + padded(note.n_namesz);
      if (note.n_type == NT_GNU_BUILD_ID) {
        *static_cast<std::string_view*>(found) = {notes + at, note.n_descsz};
      }
      at += padded(note.n_descsz);
    }
  }
  return 1;  // The program comes first, and its libraries do not count.
}

}  // namespace

const std::string& build_of_program() {
  static const std::string build = [] {
    const std::hash<std::string_view> hash;
    std::string_view id;
    ::dl_iterate_phdr(find_build_id, &id);
    if (!id.empty()) return fmt::format("{:016x}", hash(id));
    const Result<Source> program = Source::open("/proc/self/exe");
    return program ? fmt::format("{:016x}", hash(program->text())) : "unknown";
  }();
  return build;
}

}  // namespace faultline
