#include "harness/environments/virtual/loading/go_functions.hpp"

#include "harness/environments/virtual/code/go_table.hpp"

namespace faultline::virtual_time {

GoFunction find_go_function(std::span<const char> program, std::string_view name) {
  const ProgramFile file(program);
  const GoTable table(file);
  for (std::uint64_t i = 0; i < table.size(); ++i) {
    if (table.name(i) == name) return {table.address(i), table.address(i + 1)};
  }
  return {};
}

std::vector<FileRange> find_data_sections(std::span<const char> program) {
  const ProgramFile file(program);
  std::vector<FileRange> found;
  for (const Elf64_Shdr& section : file.sections()) {
    const bool is_data = (section.sh_flags & (SHF_ALLOC | SHF_EXECINSTR)) == SHF_ALLOC &&
                         section.sh_type != SHT_NOBITS;
    const std::uint64_t end = section.sh_offset + section.sh_size;
    if (is_data && end > section.sh_offset) found.push_back({section.sh_offset, end});
  }
  return found;
}

}  // namespace faultline::virtual_time
