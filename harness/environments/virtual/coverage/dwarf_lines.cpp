// Reads the lines and functions of C, C++ and Rust from their DWARF, with libdw.
#include <dwarf.h>
#include <elfutils/libdw.h>

#include <algorithm>
#include <memory>

#include "harness/environments/virtual/code/function_names.hpp"
#include "harness/environments/virtual/coverage/line_readers.hpp"

namespace faultline::virtual_time {
namespace {

const char* text_of_attribute(Dwarf_Die& entry, unsigned name) {
  Dwarf_Attribute attribute;
  return dwarf_formstring(dwarf_attr_integrate(&entry, name, &attribute));
}

// Reads one unit of compilation.
class UnitLines {
 public:
  UnitLines(Dwarf_Die& unit, coverage::LineTableBuilder& lines) : unit_(unit), lines_(lines) {
    if (const char* const folder = text_of_attribute(unit, DW_AT_comp_dir)) folder_ = folder;
  }

  void read() {
    read_rows();
    if (rows_.empty()) return;
    // With -gsplit-dwarf, the functions are in another file. The unit still says where its code is.
    if (dwarf_hasattr(&unit_, DW_AT_dwo_name) != 0 ||
        dwarf_hasattr(&unit_, DW_AT_GNU_dwo_name) != 0)
      add_function(unit_);
    // A function comes before those that are inlined in it, so the innermost one keeps a row.
    for (std::vector<Dwarf_Die> scopes{unit_}; !scopes.empty();) {
      Dwarf_Die child = scopes.back();
      scopes.pop_back();
      for (int end = dwarf_child(&child, &child); end == 0; end = dwarf_siblingof(&child, &child)) {
        const int tag = dwarf_tag(&child);
        if (tag == DW_TAG_subprogram || tag == DW_TAG_inlined_subroutine) {
          // A class or a lambda that is local to a function without code may still have code.
          if (!add_function(child) && tag == DW_TAG_inlined_subroutine) continue;
        }
        if (dwarf_haschildren(&child) > 0) scopes.push_back(child);
      }
    }
    for (const Row& row : rows_) {
      if (row.is_in_function) lines_.table.probes.push_back(row.probe);
    }
  }

 private:
  struct Row {
    coverage::Probe probe;
    bool is_in_function = false;  // The others are rows of functions that the linker has dropped.
  };

  std::optional<std::uint32_t> file_of(const char* path) {
    if (path == nullptr) return std::nullopt;
    const auto [known, is_new] = files_.try_emplace(path);
    const bool is_whole =
        path[0] == '/' || folder_.empty() || std::string_view(path).starts_with(folder_ + "/");
    if (is_new) known->second = lines_.file(is_whole ? path : folder_ + "/" + path);
    return known->second;
  }

  // A compiler marks a row as a statement if a breakpoint there means that the line runs. Other
  // rows may have been moved before the test that decides that.
  void read_rows() {
    Dwarf_Lines* table = nullptr;
    std::size_t count = 0;
    if (dwarf_getsrclines(&unit_, &table, &count) != 0) return;
    for (std::size_t i = 0; i < count; ++i) {
      Dwarf_Line* const row = dwarf_onesrcline(table, i);
      Dwarf_Addr address = 0;
      int line = 0;
      bool is_statement = false;
      bool is_end = true;
      dwarf_lineaddr(row, &address);
      dwarf_lineno(row, &line);
      dwarf_linebeginstatement(row, &is_statement);
      dwarf_lineendsequence(row, &is_end);
      if (!is_statement || is_end || line <= 0) continue;
      if (const auto file = file_of(dwarf_linesrc(row, nullptr, nullptr)))
        rows_.push_back({{address, *file, static_cast<std::uint32_t>(line)}});
    }
    std::ranges::stable_sort(rows_, {}, address_of);
  }

  static std::uint64_t address_of(const Row& row) { return row.probe.at; }

  std::optional<coverage::SourceFunction> declaration_of(Dwarf_Die& entry) {
    const char* name = text_of_attribute(entry, DW_AT_linkage_name);
    if (name == nullptr) name = text_of_attribute(entry, DW_AT_name);
    const std::optional<std::uint32_t> file = file_of(dwarf_decl_file(&entry));
    int line = 0;
    if (name == nullptr || !file || dwarf_decl_line(&entry, &line) != 0 || line <= 0)
      return std::nullopt;
    return coverage::SourceFunction{plain_name(name), *file, static_cast<std::uint32_t>(line)};
  }

  // GCC does not say where a lambda is declared, so its first row stands for that.
  std::optional<coverage::SourceFunction> lambda_at(Dwarf_Die& entry, Dwarf_Addr address) const {
    const char* const name = text_of_attribute(entry, DW_AT_name);
    const auto row = std::ranges::lower_bound(rows_, address, {}, address_of);
    if (name == nullptr || std::string_view(name) != "operator()" || row == rows_.end() ||
        row->probe.at != address)
      return std::nullopt;
    const coverage::Probe& first = row->probe;
    return coverage::SourceFunction{"lambda@" + std::to_string(first.line), first.file, first.line};
  }

  // Returns whether the function has code. The linker gives dropped code an address near 0.
  bool add_function(Dwarf_Die& entry) {
    constexpr Dwarf_Addr kMinAddress = 0x100;
    std::vector<std::pair<Dwarf_Addr, Dwarf_Addr>> ranges;
    Dwarf_Addr base = 0;
    Dwarf_Addr begin = 0;
    Dwarf_Addr end = 0;
    for (std::ptrdiff_t at = 0; (at = dwarf_ranges(&entry, at, &base, &begin, &end)) > 0;) {
      if (begin >= kMinAddress && begin < end) ranges.emplace_back(begin, end);
    }
    if (ranges.empty()) return false;
    const bool is_whole = dwarf_tag(&entry) != DW_TAG_inlined_subroutine;
    std::optional<coverage::SourceFunction> declared = declaration_of(entry);
    if (!declared && is_whole) declared = lambda_at(entry, ranges[0].first);
    const std::uint32_t function =
        declared ? lines_.function(*declared) : coverage::Probe::kNoFunction;
    for (const auto& [from, until] : ranges) {
      auto row = std::ranges::lower_bound(rows_, from, {}, address_of);
      for (; row != rows_.end() && row->probe.at < until; ++row) {
        row->is_in_function |= is_whole;
        if (declared && (is_whole || row->probe.line >= declared->line))
          row->probe.function = function;
      }
    }
    if (declared && is_whole)
      lines_.table.probes.push_back({ranges[0].first, declared->file, 0, function});
    return true;
  }

  Dwarf_Die& unit_;
  coverage::LineTableBuilder& lines_;
  std::string folder_;
  std::map<const char*, std::optional<std::uint32_t>> files_;  // Libdw keeps each path once.
  std::vector<Row> rows_;
};

}  // namespace

bool read_dwarf_lines(std::span<char> file, coverage::LineTableBuilder& lines) {
  elf_version(EV_CURRENT);
  const std::unique_ptr<Elf, int (*)(Elf*)> elf(
      file.empty() ? nullptr : elf_memory(file.data(), file.size()), elf_end);
  const std::unique_ptr<Dwarf, int (*)(Dwarf*)> dwarf(
      elf ? dwarf_begin_elf(elf.get(), DWARF_C_READ, nullptr) : nullptr, dwarf_end);
  bool has_units = false;
  Dwarf_Die unit;
  for (Dwarf_CU* next = nullptr;
       dwarf && dwarf_get_units(dwarf.get(), next, &next, nullptr, nullptr, &unit, nullptr) == 0;) {
    has_units = true;
    const int language = dwarf_srclang(&unit);
    const char* const folder = text_of_attribute(unit, DW_AT_comp_dir);
    // The units of Rust's own library are huge, and have none of the user's code.
    const int tag = dwarf_tag(&unit);
    if ((tag == DW_TAG_compile_unit || tag == DW_TAG_skeleton_unit) && language != DW_LANG_Go &&
        (folder == nullptr || !std::string_view(folder).starts_with("/rustc/")))
      UnitLines(unit, lines).read();
  }
  return has_units;
}

}  // namespace faultline::virtual_time
