// Reads the lines of a Go program from the table for its stack traces, which `strip` leaves in it.
#include <algorithm>
#include <array>
#include <map>

#include "harness/environments/virtual/code/function_names.hpp"
#include "harness/environments/virtual/code/go_table.hpp"
#include "harness/environments/virtual/coverage/line_readers.hpp"

namespace faultline::virtual_time {
namespace {

// The compiler writes these functions, for example to pass the arguments of a deferred call.
bool is_go_wrapper(std::string_view name) {
  constexpr std::array kParts{".gowrap", ".deferwrap", "dwrap\u00b7"};
  return name.ends_with("-fm") || std::ranges::any_of(kParts, [name](const char* one) {
           return name.find(one) != std::string_view::npos;
         });
}

// The body of a loop over a function is compiled as a function, but is none to its author.
bool is_loop_body(std::string_view name) {
  return name.find("-range") != std::string_view::npos && name.back() >= '0' &&
         name.back() <= '9' && name.rfind("-range") > name.rfind('.');
}

class GoLines {
 public:
  GoLines(const ProgramFile& file, const std::vector<Function>& functions,
          coverage::LineTableBuilder& lines)
      : table_(file), lines_(lines), calls_(table_.find_inlined_calls()) {
    const auto main = std::ranges::find(functions, "runtime.main", &Function::symbol);
    if (main == functions.end() || !main->in_go_table) return;
    const std::string_view path = table_.line(*main->in_go_table, 0).file;
    library_ = path.substr(0, path.rfind("runtime/"));
  }

  void add(const Function& function, std::uint64_t index) {
    const bool is_wrapper = is_go_wrapper(function.symbol);
    for (const GoTable::Row& row : table_.rows(index)) {
      const std::optional<std::uint32_t> file = file_of(row.line.file);
      // A wrapper may have the function that it calls inlined.
      if (!file || row.line.number <= 0 || (is_wrapper && row.inlined < 0)) continue;
      coverage::Probe probe{function.begin + row.offset, *file,
                            static_cast<std::uint32_t>(row.line.number)};
      if (row.inlined < 0) {
        probe.function = function_of(table_.declaration(index), probe);
      } else if (calls_ != 0) {
        probe.function = function_of(table_.inlined(calls_, index, row.inlined), probe);
      }
      lines_.table.probes.push_back(probe);
    }
  }

 private:
  // With -trimpath, the files of the standard library have the paths of their packages.
  bool is_left_out(std::string_view path) const {
    if (!path.ends_with(".go") || path.ends_with("_test.go") || path.ends_with("_testmain.go") ||
        path.ends_with("_cgo_gotypes.go"))
      return true;
    if (!library_.empty()) return path.starts_with(library_);
    const std::string_view first = path.substr(0, path.find('/'));
    return first == "cmd" || first == "go" || first == "index" || first == "plugin" ||
           (!first.empty() && first.find('.') == std::string_view::npos &&
            is_go_library_function(std::string(first) + "."));
  }

  std::optional<std::uint32_t> file_of(std::string_view path) {
    const auto [known, is_new] = files_.try_emplace(path.data());
    if (is_new && !is_left_out(path)) known->second = lines_.file(path);
    return known->second;
  }

  // A closure gets a longer name in each function into which it is inlined, so it is known by its
  // line. Where the table lacks that, a function begins with the first line that has code.
  std::uint32_t function_of(const GoTable::Declaration& declared, const coverage::Probe& probe) {
    if (declared.name.empty() || is_loop_body(declared.name)) return coverage::Probe::kNoFunction;
    std::vector<coverage::SourceFunction>& all = lines_.table.functions;
    const auto [seen, is_unseen] = by_symbol_.try_emplace({probe.file, declared.name.data()});
    if (is_unseen) {
      std::string name = plain_go_name(declared.name);
      const auto [known, is_new] = by_place_.try_emplace(
          {probe.file, declared.line > 0 ? std::to_string(declared.line) : name}, all.size());
      const auto line = declared.line > 0 ? static_cast<std::uint32_t>(declared.line) : probe.line;
      if (is_new) all.push_back({name, probe.file, line});
      if (name.size() < all[known->second].name.size()) all[known->second].name = std::move(name);
      seen->second = known->second;
    }
    if (declared.line == 0) all[seen->second].line = std::min(all[seen->second].line, probe.line);
    return seen->second;
  }

  const GoTable table_;
  coverage::LineTableBuilder& lines_;
  const std::uint64_t calls_;
  std::string_view library_;  // This is the folder of the standard library.
  // The table has each text once, so its address stands for it.
  std::map<const char*, std::optional<std::uint32_t>> files_;
  std::map<std::pair<std::uint32_t, const char*>, std::uint32_t> by_symbol_;
  std::map<std::pair<std::uint32_t, std::string>, std::uint32_t> by_place_;
};

}  // namespace

void read_go_lines(const ProgramFile& file, const std::vector<Function>& functions,
                   coverage::LineTableBuilder& lines) {
  GoLines reader(file, functions, lines);
  for (const Function& function : functions) {
    if (function.in_go_table) reader.add(function, *function.in_go_table);
  }
}

}  // namespace faultline::virtual_time
