// Reads the lines of a Go program from the table for its stack traces, which `strip` leaves in it.
#include <algorithm>
#include <array>
#include <boost/unordered/unordered_flat_map.hpp>
#include <map>
#include <set>

#include "harness/environments/virtual/code/function_names.hpp"
#include "harness/environments/virtual/code/go_table.hpp"
#include "harness/environments/virtual/coverage/go_stretches.hpp"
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

// Returns "example.com/kv/" for the module of the program itself, or an empty text.
std::string main_module_of(const ProgramFile& file) {
  const std::vector<char> bytes = file.records<char>(file.section(".go.buildinfo"));
  constexpr std::string_view kKey = "\nmod\t";
  const std::string_view info(bytes.data(), bytes.size());
  if (info.find(kKey) == std::string_view::npos) return "";
  const std::string_view rest = info.substr(info.find(kKey) + kKey.size());
  return std::string(rest.substr(0, rest.find('\t'))) + "/";
}

class GoLines {
 public:
  GoLines(const ProgramFile& file, const std::vector<Function>& functions,
          coverage::LineTableBuilder& lines)
      : file_(file),
        table_(file),
        lines_(lines),
        calls_(table_.find_inlined_calls()),
        module_(main_module_of(file)) {
    const auto main = std::ranges::find(functions, "runtime.main", &Function::symbol);
    if (main == functions.end() || !main->in_go_table) return;
    const std::string_view path = table_.line(*main->in_go_table, 0).file;
    library_ = path.substr(0, path.rfind("runtime/"));
  }

  void add(const Function& function, std::uint64_t index) {
    const std::vector<GoTable::Row> rows = table_.rows(index);
    if (std::ranges::none_of(rows,
                             [this](auto& row) { return file_of(row.line.file).has_value(); }))
      return;
    const std::vector<GoStretch> stretches =
        stretches_of(file_.code(function.begin, function.end), rows);
    const bool is_wrapper = is_go_wrapper(function.symbol);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      const GoStretch& stretch = stretches[i];
      const bool has_work = (stretch.contents & (GoStretch::work | GoStretch::branch)) != 0;
      const std::vector<Frame> frames = frames_of(index, rows, rows[i]);
      const bool runs_in_any_case =
          stretch.condition && follows(frames, frames_of(index, rows, rows[*stretch.condition]));
      for (const auto& [row, declared] : frames) {
        const std::optional<std::uint32_t> file = file_of(row->line.file);
        // A wrapper may have the function that it calls inlined.
        if (!file || row->line.number <= 0 || (is_wrapper && row->inlined < 0)) continue;
        coverage::Probe probe{0, *file, static_cast<std::uint32_t>(row->line.number)};
        probe.function = function_of(declared, probe);
        Line& line = known_[{probe.file, probe.line}];
        line.contents |= stretch.contents;
        if (has_work) working_.insert(probe.function);
        line.is_unknowable |= runs_in_any_case && has_work && row == frames.front().row;
        if (row->inlined >= 0) inlined_.insert(probe.function);
        if (row != frames.front().row && runs_in_any_case) continue;
        for (const std::uint64_t offset : stretch.entries) {
          probe.at = function.begin + offset;
          lines_.table.probes.push_back(probe);
        }
      }
    }
  }

  // Where a function is inlined, its returns have no instructions, and one without work has none. A
  // branch without a comparison is left out on the paths on which its outcome is known.
  void leave_out_unknowable_lines() {
    std::erase_if(lines_.table.probes,
                  [this](auto& one) { return !working_.contains(one.function); });
    for (coverage::Probe& probe : lines_.table.probes) {
      const Line& line = known_.at({probe.file, probe.line});
      const bool shows = line.has(GoStretch::work) ||
                         (line.has(GoStretch::comparison) && line.has(GoStretch::branch)) ||
                         (line.has(GoStretch::exit) && !inlined_.contains(probe.function));
      if (line.is_unknowable || !shows)
        probe.line = 0;  // It still shows that its function has run.
    }
  }

 private:
  struct Line {
    unsigned contents = 0;
    bool is_unknowable = false;

    bool has(GoStretch::Content content) const { return (contents & content) != 0; }
  };
  struct Frame {
    const GoTable::Row* row;
    GoTable::Declaration declared;
  };

  // Returns the row, and those of the calls by which it was inlined, from the innermost on.
  std::vector<Frame> frames_of(std::uint64_t index, const std::vector<GoTable::Row>& rows,
                               const GoTable::Row& own) const {
    std::vector<Frame> frames{{&own, {}}};
    while (frames.back().row->inlined >= 0) {
      const std::int64_t call = frames.back().row->inlined;
      if (calls_ == 0) return frames;
      const GoTable::Declaration declared = frames.back().declared =
          table_.inlined(calls_, index, call);
      const auto after =
          std::ranges::upper_bound(rows, declared.called_at, {}, &GoTable::Row::offset);
      if (declared.name.empty() || after[-1].inlined >= call) return frames;
      frames.push_back({&after[-1], {}});
    }
    frames.back().declared = table_.declaration(index);
    return frames;
  }

  // Returns whether the one code comes after the other in the source of a function that has both.
  static bool follows(const std::vector<Frame>& one, const std::vector<Frame>& other) {
    for (const Frame& frame : one) {
      const auto same = std::ranges::find(other, frame.row->inlined,
                                          [](const Frame& its) { return its.row->inlined; });
      if (same != other.end()) return frame.row->line.number > same->row->line.number;
    }
    return false;
  }

  // With -trimpath, the files of the standard library have the paths of their packages.
  bool is_left_out(std::string_view path) const {
    if (!path.ends_with(".go") || path.ends_with("_test.go") || path.ends_with("_testmain.go") ||
        path.ends_with("_cgo_gotypes.go"))
      return true;
    if (!library_.empty()) return path.starts_with(library_);
    if (!module_.empty() && path.starts_with(module_)) return false;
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

  const ProgramFile& file_;
  const GoTable table_;
  coverage::LineTableBuilder& lines_;
  const std::uint64_t calls_;
  const std::string module_;
  boost::unordered_flat_map<std::pair<std::uint32_t, std::uint32_t>, Line>
      known_;                        // by file and number
  std::set<std::uint32_t> inlined_;  // These functions are inlined somewhere.
  std::set<std::uint32_t> working_;  // These have an instruction that does work.
  std::string_view library_;         // This is the folder of the standard library.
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
  reader.leave_out_unknowable_lines();
}

}  // namespace faultline::virtual_time
