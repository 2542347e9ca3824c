#include "harness/environments/virtual/coverage/line_readers.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <boost/crc.hpp>
#include <tuple>
#include <utility>

#include "harness/environments/virtual/loading/instructions.hpp"

namespace faultline::virtual_time {
namespace {

using coverage::Obstacle;
using coverage::Probe;

// An interpreter is known by the symbols that it exports, or with which its launcher calls it. So
// are its native modules. A program that only embeds one has none of these.
Obstacle interpreter_in(const ProgramFile& file) {
  constexpr std::array<std::pair<std::string_view, Obstacle>, 11> kSymbols{{
      {"Py_BytesMain", Obstacle::python},
      {"Py_Main", Obstacle::python},
      {"PyInit_", Obstacle::python},
      {"pypy_main_startup", Obstacle::python},
      {"JLI_Launch", Obstacle::jvm},
      {"node_module_register", Obstacle::interpreter},
      {"ruby_run_node", Obstacle::interpreter},
      {"perl_run", Obstacle::interpreter},
      {"php_cli_get_shell_callbacks", Obstacle::interpreter},
      {"enif_make_atom", Obstacle::interpreter},
      {"DotNetRuntimeInfo", Obstacle::interpreter},
  }};
  const Elf64_Shdr symbols = file.section(".dynsym");
  const std::uint64_t names = file.section(symbols.sh_link).sh_offset;
  for (const Elf64_Sym& symbol : file.records<Elf64_Sym>(symbols)) {
    const std::string_view name = file.text(names + symbol.st_name);
    for (const auto& [known, obstacle] : kSymbols) {
      if (known.ends_with('_') ? name.starts_with(known) : name == known) return obstacle;
    }
  }
  return Obstacle::none;
}

std::vector<std::uint8_t> build_id_of(const ProgramFile& file) {
  constexpr std::size_t kHeader = 16;
  std::vector<std::uint8_t> note = file.records<std::uint8_t>(file.section(".note.gnu.build-id"));
  if (note.size() <= kHeader) return {};
  return {note.begin() + kHeader, note.end()};
}

// Without a build id, the link has a checksum of the debug file after its name.
bool is_debug_file_of(const ProgramFile& file, std::span<const char> debug) {
  const std::vector<std::uint8_t> id = build_id_of(file);
  if (!id.empty()) return build_id_of(ProgramFile(debug)) == id;
  const Elf64_Shdr link = file.section(".gnu_debuglink");
  boost::crc_32_type sum;
  sum.process_bytes(debug.data(), debug.size());
  return sum.checksum() == file.value<std::uint32_t>(link.sh_offset + link.sh_size - 4);
}

// These are the places in which gdb looks, too.
bool read_separate_lines(const std::string& root, const std::string& path, const ProgramFile& file,
                         coverage::LineTableBuilder& lines) {
  std::vector<std::string> places;
  if (const std::vector<std::uint8_t> id = build_id_of(file); !id.empty()) {
    places.push_back(fmt::format("/usr/lib/debug/.build-id/{:02x}/{:02x}.debug", id.front(),
                                 fmt::join(id.begin() + 1, id.end(), "")));
  }
  if (const Elf64_Shdr link = file.section(".gnu_debuglink"); link.sh_size > 0) {
    const std::string own = path.substr(0, path.rfind('/') + 1);
    for (const std::string& folder : {own, own + ".debug/", "/usr/lib/debug" + own})
      places.push_back(fmt::format("{}{}", folder, file.text(link.sh_offset)));
  }
  return std::ranges::any_of(places, [&](const std::string& place) {
    const MappedFile debug(root + place);
    return is_debug_file_of(file, debug.bytes()) && read_dwarf_lines(debug.bytes(), lines);
  });
}

// Returns the addresses of the function's instructions that can take a breakpoint. It has none if
// data stand among them. Single steps look for `int3`, `pushf` and `syscall`, so those must stay.
std::vector<std::uint64_t> breakable_in(const ProgramFile& file, const Function& function) {
  const Code code = file.code(function.begin, function.end);
  std::vector<std::uint64_t> addresses;
  for (std::size_t at = 0; at < code.size();) {
    const Instruction decoded = decode_instruction(code.subspan(at));
    if (decoded.length == 0) return {};
    if (decoded.opcode != 0xcc && decoded.opcode != 0x9c && decoded.opcode != 0x105)
      addresses.push_back(function.begin + at);
    at += decoded.length;
  }
  return addresses;
}

// A linker leaves the lines of the functions that it has dropped in the table, with addresses that
// may lie in the middle of any instruction. A breakpoint there would change the program.
std::vector<Probe> placed_probes(const ProgramFile& file, const std::vector<Function>& functions,
                                 std::vector<Probe> probes, const char* bytes) {
  const auto key = [](const Probe& one) {
    return std::tie(one.at, one.file, one.line, one.function);
  };
  std::ranges::sort(probes, {}, key);
  const auto is_same = [&key](const Probe& a, const Probe& b) { return key(a) == key(b); };
  probes.erase(std::unique(probes.begin(), probes.end(), is_same), probes.end());
  std::vector<Probe> placed;
  const Function* decoded = nullptr;
  std::vector<std::uint64_t> breakable;
  for (Probe probe : probes) {
    const Function* const function = function_at(functions, probe.at);
    if (function == nullptr) continue;
    if (std::exchange(decoded, function) != function) breakable = breakable_in(file, *function);
    if (!std::ranges::binary_search(breakable, probe.at)) continue;
    const std::uint8_t* const instruction = file.code(probe.at, probe.at + 1).data();
    probe.first_byte = *instruction;
    probe.at = static_cast<std::uint64_t>(reinterpret_cast<const char*>(instruction) - bytes);
    placed.push_back(probe);
  }
  std::ranges::stable_sort(placed, {}, &Probe::at);
  return placed;
}

}  // namespace

coverage::LineTable read_line_table(const std::string& root, const std::string& path,
                                    const coverage::PathFilter& filter) {
  const MappedFile mapped(root + path);
  const ProgramFile file(mapped.bytes());
  if (const Obstacle obstacle = interpreter_in(file); obstacle != Obstacle::none)
    return {.obstacle = obstacle};
  const std::vector<Function> functions = find_functions(file);
  if (functions.empty() && file.section(".gopclntab").sh_size > 0)
    return {.obstacle = Obstacle::old_go};
  coverage::LineTableBuilder lines(filter);
  const bool is_go = std::ranges::any_of(
      functions, [](const Function& one) { return one.in_go_table.has_value(); });
  if (is_go) read_go_lines(file, functions, lines);
  const bool has_dwarf =
      read_dwarf_lines(mapped.bytes(), lines) || read_separate_lines(root, path, file, lines);
  coverage::LineTable table = std::move(lines.table);
  table.probes = placed_probes(file, functions, std::move(table.probes), mapped.bytes().data());
  // A release build of Rust has the lines of the standard library, and no others.
  if (!is_go && table.probes.empty() && (!has_dwarf || filter.parts.empty()))
    table.obstacle = Obstacle::no_line_table;
  return table;
}

}  // namespace faultline::virtual_time
