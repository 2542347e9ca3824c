#include "harness/environments/virtual/code/functions.hpp"

#include <algorithm>
#include <array>

#include "harness/environments/virtual/code/function_names.hpp"
#include "harness/environments/virtual/code/go_table.hpp"

namespace faultline::virtual_time {
namespace {

// With cgo, some C code may come first, which the table does not count. Go pads its functions with
// int3, so the right shift is the one that has this byte before most of them. The sample is the end
// of the table, since with -race it begins with the detector's functions, which are C++.
std::optional<std::uint64_t> shift_of_go_code(const ProgramFile& file, const GoTable& table) {
  constexpr std::uint64_t kSample = 200;
  constexpr std::uint64_t kMaxShift = 1 << 20;
  for (std::uint64_t shift = 0; shift < kMaxShift && table.size() > kSample; shift += 16) {
    std::uint64_t misses = 0;
    for (std::uint64_t i = 1; i <= kSample && misses < kSample / 5; ++i) {
      const std::uint64_t begin = table.address(table.size() - i) + shift;
      const auto around = file.code(begin - 1, begin + 1);
      if (around.empty() || around[0] != 0xcc || around[1] == 0xcc) ++misses;
    }
    if (misses < kSample / 5) return shift;
  }
  return std::nullopt;
}

void add_go_functions(const ProgramFile& file, std::vector<Function>& all) {
  const GoTable table(file);
  const std::optional<std::uint64_t> shift = shift_of_go_code(file, table);
  for (std::uint64_t i = 0; shift && i < table.size(); ++i) {
    all.push_back({table.address(i) + *shift, table.address(i + 1) + *shift, table.name(i), i});
  }
}

void add_symbols(const ProgramFile& file, std::vector<Function>& all) {
  for (const char* name : {".symtab", ".dynsym"}) {
    const Elf64_Shdr table = file.section(name);
    const std::uint64_t names = file.section(table.sh_link).sh_offset;
    for (const Elf64_Sym& symbol : file.records<Elf64_Sym>(table)) {
      if (ELF64_ST_TYPE(symbol.st_info) != STT_FUNC) continue;
      all.push_back(
          {symbol.st_value, symbol.st_value + symbol.st_size, file.text(names + symbol.st_name)});
    }
  }
}

// Reads the encoding that all linkers use: offsets of 32 bits, from the index or from themselves.
void add_unwind_entries(const ProgramFile& file, std::vector<Function>& all) {
  constexpr std::int32_t kUsualEncoding = 0x3b031b01;
  const Elf64_Shdr index = file.section(".eh_frame_hdr");
  const Elf64_Shdr frames = file.section(".eh_frame");
  const std::vector<std::int32_t> words = file.records<std::int32_t>(index);
  const auto wide = [](std::int32_t offset) { return static_cast<std::uint64_t>(offset); };
  for (std::size_t i = 3; i + 1 < words.size() && words[0] == kUsualEncoding; i += 2) {
    const std::uint64_t begin = index.sh_addr + wide(words[i]);
    const std::uint64_t range = index.sh_addr + wide(words[i + 1]) + 8;
    const auto [start, length] =
        file.value<std::array<std::int32_t, 2>>(frames.sh_offset + range - frames.sh_addr);
    if (range + wide(start) == begin) all.push_back({begin, begin + wide(length), ""});
  }
}

}  // namespace

std::string Function::name() const {
  return in_go_table ? plain_go_name(symbol) : plain_name(symbol);
}

bool Function::is_of_library() const {
  return in_go_table ? is_go_library_function(symbol) : is_library_function(name());
}

std::vector<Function> find_functions(const ProgramFile& file) {
  std::vector<Function> all;
  add_go_functions(file, all);
  // The symbols of an older Go program would pass for C, with all of its runtime.
  if (all.empty() && file.section(".gopclntab").sh_size > 0) return all;
  add_symbols(file, all);
  add_unwind_entries(file, all);
  for (const char* name :
       {".plt", ".plt.sec", ".plt.got"}) {  // These have only the linker's stubs.
    const Elf64_Shdr stubs = file.section(name);
    std::erase_if(all,
                  [&](const Function& one) { return one.begin - stubs.sh_addr < stubs.sh_size; });
  }
  std::ranges::stable_sort(all, {}, &Function::begin);
  std::vector<Function> kept;
  for (const Function& function : all) {
    const bool overlaps = !kept.empty() && function.begin < kept.back().end;
    if (!overlaps && !file.code(function.begin, function.end).empty()) kept.push_back(function);
  }
  return kept;
}

const Function* function_at(const std::vector<Function>& functions, std::uint64_t address) {
  const auto found = std::ranges::upper_bound(functions, address, {}, &Function::end);
  return found != functions.end() && found->begin <= address ? &*found : nullptr;
}

std::map<std::uint64_t, LinkedSlot> find_linked_slots(const ProgramFile& file) {
  std::map<std::uint64_t, LinkedSlot> slots;
  const Elf64_Shdr offsets = file.section(".got");
  const Elf64_Shdr symbols = file.section(".dynsym");
  const std::uint64_t names = file.section(symbols.sh_link).sh_offset;
  for (const char* name : {".rela.dyn", ".rela.plt"}) {
    for (const Elf64_Rela& entry : file.records<Elf64_Rela>(file.section(name))) {
      const auto type = ELF64_R_TYPE(entry.r_info);
      if (type == R_X86_64_JUMP_SLOT || type == R_X86_64_GLOB_DAT) {
        const auto symbol = file.value<Elf64_Sym>(symbols.sh_offset +
                                                  ELF64_R_SYM(entry.r_info) * sizeof(Elf64_Sym));
        slots[entry.r_offset] = {file.text(names + symbol.st_name),
                                 symbol.st_shndx == SHN_UNDEF ? 0 : symbol.st_value};
      } else if (type == R_X86_64_RELATIVE && entry.r_offset - offsets.sh_addr < offsets.sh_size) {
        slots[entry.r_offset].address = static_cast<std::uint64_t>(entry.r_addend);
      }
    }
  }
  return slots;
}

}  // namespace faultline::virtual_time
