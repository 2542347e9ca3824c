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
  go_unit = 32
};
constexpr std::uint64_t kGoEntrySize = 8;

}  // namespace

GoTable::GoTable(const ProgramFile& file)
    : file_(file), table_(file.section(".gopclntab").sh_offset) {
  constexpr std::uint32_t kOf118 = 0xfffffff0;
  constexpr std::uint32_t kOf120 = 0xfffffff1;
  if (table_ == 0) table_ = file.section(".data.rel.ro.gopclntab").sh_offset;
  const auto magic = file.value<std::uint32_t>(table_);
  if (table_ == 0 || (magic != kOf118 && magic != kOf120)) return;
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
  const std::uint64_t number =
      field(function, go_unit) + static_cast<std::uint64_t>(files.back().value);
  const auto name = file_.value<std::uint32_t>(table_ + word(go_units) + 4 * number);
  return {file_.text(table_ + word(go_files) + name),
          stretches(field(function, go_line), std::min(offset, files.back().end - 1)).back().value};
}

}  // namespace faultline::virtual_time
