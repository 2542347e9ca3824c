#include "harness/environments/virtual/code/go_table.hpp"

#include <algorithm>

namespace faultline::virtual_time {
namespace {

// The words of the table's header.
enum GoWord : std::uint8_t {
  go_count,
  go_text = 2,
  go_names,
  go_units,
  go_files,
  go_values,
  go_index
};
// The offsets in the record of a function.
enum GoField : std::uint8_t {
  go_name = 4,
  go_frames = 16,
  go_file = 20,
  go_line = 24,
  go_tables = 28,
  go_unit = 32,
  go_start_line = 36
};
constexpr std::uint64_t kGoEntrySize = 8;
// The offsets of further tables follow the record of a function, and then those of its lists.
constexpr std::uint64_t kTableOfInlinedCalls = 2;
constexpr std::uint64_t kListOfInlinedCalls = 3;

// Returns the offset in the file of a linked address, or 0.
std::uint64_t offset_of_address(const ProgramFile& file, std::uint64_t address) {
  for (const Elf64_Shdr& one : file.sections()) {
    if (one.sh_type == SHT_PROGBITS && one.sh_addr != 0 && address - one.sh_addr < one.sh_size)
      return one.sh_offset + address - one.sh_addr;
  }
  return 0;
}

// The runtime's description of its module begins with the address of the table, and has that of
// the names next. Returns its words. If the program can be loaded anywhere, relocations have them.
std::vector<std::uint64_t> module_of(const ProgramFile& file, std::uint64_t table,
                                     std::uint64_t names) {
  constexpr std::ptrdiff_t kWords = 48;
  const std::vector<Elf64_Rela> moved = file.records<Elf64_Rela>(file.section(".rela.dyn"));
  for (const char* name : {".go.module", ".noptrdata", ".data"}) {
    const Elf64_Shdr section = file.section(name);
    std::vector<std::uint64_t> words = file.records<std::uint64_t>(section);
    for (const Elf64_Rela& one : moved) {
      const std::uint64_t at = (one.r_offset - section.sh_addr) / 8;
      if (at < words.size()) words[at] = static_cast<std::uint64_t>(one.r_addend);
    }
    for (auto at = words.begin(); words.end() - at >= kWords; ++at) {
      if (at[1] - at[0] == names && offset_of_address(file, at[0]) == table)
        return {at, at + kWords};
    }
  }
  return {};
}

}  // namespace

GoTable::GoTable(const ProgramFile& file)
    : file_(file), table_(file.section(".gopclntab").sh_offset) {
  constexpr std::uint32_t kOf118 = 0xfffffff0;
  constexpr std::uint32_t kOf120 = 0xfffffff1;
  if (table_ == 0) table_ = file.section(".data.rel.ro.gopclntab").sh_offset;
  const auto magic = file.value<std::uint32_t>(table_);
  if (table_ == 0 || (magic != kOf118 && magic != kOf120)) return;
  has_start_lines_ = magic == kOf120;
  size_ = std::min(word(go_count), file.size() / kGoEntrySize);
  text_ = word(go_text) != 0 ? word(go_text) : file.section(".text").sh_addr;
}

std::uint64_t GoTable::word(std::uint64_t index) const {
  return file_.value<std::uint64_t>(table_ + 8 + 8 * index);
}

std::uint32_t GoTable::field(std::uint64_t function, std::uint64_t at) const {
  const std::uint64_t index = table_ + word(go_index);
  const auto record = file_.value<std::uint32_t>(index + function * kGoEntrySize + 4);
  return file_.value<std::uint32_t>(index + record + at);
}

std::string_view GoTable::name(std::uint64_t function) const {
  return file_.text(table_ + word(go_names) + field(function, go_name));
}

std::uint64_t GoTable::address(std::uint64_t function) const {
  return text_ + file_.value<std::uint32_t>(table_ + word(go_index) + function * kGoEntrySize);
}

// Decodes pairs of a change of the value and a length, up to the stretch that has the offset. There
// is always at least one.
std::vector<GoTable::Stretch> GoTable::stretches(std::uint32_t start, std::uint64_t offset) const {
  std::uint64_t at = table_ + word(go_values) + start;
  const auto next_number = [&] {
    std::uint32_t number = 0;
    for (int shift = 0; shift < 32; shift += 7) {
      const auto byte = file_.value<std::uint8_t>(at++);
      number |= (byte & 0x7fU) << shift;
      if (byte < 0x80) break;
    }
    return number;
  };
  std::vector<Stretch> all;
  for (Stretch last{0, -1}; last.end <= offset; all.push_back(last)) {
    const std::int64_t change = next_number();
    if (change == 0 && !all.empty()) break;
    last.value += change % 2 == 0 ? change / 2 : -change / 2 - 1;
    last.end += next_number();
  }
  return all;
}

std::int64_t GoTable::frame_size(std::uint64_t function, std::uint64_t offset) const {
  return stretches(field(function, go_frames), offset).back().value;
}

GoTable::Line GoTable::line(std::uint64_t function, std::uint64_t offset) const {
  std::vector<Stretch> files = stretches(field(function, go_file), offset);
  while (files.back().value != files.front().value) files.pop_back();
  return {file_name(function, files.back().value),
          stretches(field(function, go_line), std::min(offset, files.back().end - 1)).back().value};
}

std::string_view GoTable::file_name(std::uint64_t function, std::int64_t file) const {
  const std::uint64_t number = field(function, go_unit) + static_cast<std::uint64_t>(file);
  const auto name = file_.value<std::uint32_t>(table_ + word(go_units) + 4 * number);
  return file_.text(table_ + word(go_files) + name);
}

std::uint64_t GoTable::size_of_record() const {
  return has_start_lines_ ? 44 : 40;
}

std::vector<GoTable::Row> GoTable::rows(std::uint64_t function) const {
  const std::uint64_t size = address(function + 1) - address(function);
  const std::uint32_t of_calls = field(function, go_tables) > kTableOfInlinedCalls
                                     ? field(function, size_of_record() + 4 * kTableOfInlinedCalls)
                                     : 0;
  if (field(function, go_file) == 0 || field(function, go_line) == 0) return {};
  const std::vector<Stretch> files = stretches(field(function, go_file), size);
  const std::vector<Stretch> lines = stretches(field(function, go_line), size);
  const std::vector<Stretch> calls =
      of_calls > 0 ? stretches(of_calls, size) : std::vector<Stretch>{{size, -1}};
  std::vector<Row> all;
  auto file = files.begin();
  auto line = lines.begin();
  auto call = calls.begin();
  std::string_view name = file_name(function, file->value);
  for (std::uint64_t at = 0; line != lines.end() && call != calls.end();) {
    all.push_back({at, {name, line->value}, call->value});
    at = std::min({file->end, line->end, call->end});
    line += line->end == at ? 1 : 0;
    call += call->end == at ? 1 : 0;
    if (file->end != at) continue;
    if (++file == files.end()) break;
    name = file_name(function, file->value);
  }
  return all;
}

GoTable::Declaration GoTable::declaration(std::uint64_t function) const {
  return {name(function), has_start_lines_ ? field(function, go_start_line) : 0};
}

GoTable::Declaration GoTable::inlined(std::uint64_t calls, std::uint64_t function,
                                      std::int64_t call) const {
  const std::uint64_t lists = size_of_record() + std::uint64_t{4} * field(function, go_tables);
  const std::uint64_t at = calls + field(function, lists + 4 * kListOfInlinedCalls) +
                           static_cast<std::uint64_t>(call) * (has_start_lines_ ? 16 : 20);
  const std::uint64_t name =
      table_ + word(go_names) + file_.value<std::uint32_t>(at + (has_start_lines_ ? 4 : 12));
  const bool is_name = name > table_ + word(go_names) && name < table_ + word(go_units) &&
                       file_.value<char>(name - 1) == '\0';
  if (!is_name) return {};
  return {file_.text(name), has_start_lines_ ? file_.value<std::uint32_t>(at + 12) : 0,
          file_.value<std::uint32_t>(at + (has_start_lines_ ? 8 : 16))};
}

// Each release of Go has that address in another word of its module. The right one is the one with
// which the first inlined calls of many functions all have names.
std::uint64_t GoTable::find_inlined_calls() const {
  constexpr std::size_t kSample = 50;
  std::vector<std::uint64_t> callers;
  for (std::uint64_t i = 0; i < size_ && callers.size() < kSample; ++i) {
    if (std::ranges::count(rows(i), 0, &Row::inlined) > 0) callers.push_back(i);
  }
  for (const std::uint64_t address : module_of(file_, table_, word(go_names))) {
    const std::uint64_t calls = offset_of_address(file_, address);
    const auto has_name = [&](std::uint64_t one) { return !inlined(calls, one, 0).name.empty(); };
    if (calls != 0 && !callers.empty() && std::ranges::all_of(callers, has_name)) return calls;
  }
  return 0;
}

}  // namespace faultline::virtual_time
