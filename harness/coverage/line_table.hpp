// LineTable: says which instructions of a program or library belong to which lines and functions of
// its source. Plain values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace faultline::coverage {

// A Probe is an instruction that shows that a line has run. One instruction may have several.
struct Probe {
  static constexpr std::uint32_t kNoFunction = UINT32_MAX;

  std::uint64_t at = 0;  // Readers set its address, which then becomes its offset in the file.
  std::uint32_t file = 0;
  std::uint32_t line = 0;  // It is 0 if the probe only shows that its function has run.
  std::uint32_t function = kNoFunction;
  std::uint8_t first_byte = 0;  // of the instruction
};

struct SourceFunction {
  std::string name;
  std::uint32_t file = 0;
  std::uint32_t line = 0;  // It begins there.
};

// Says why a file of code has no probes.
enum class Obstacle : std::uint8_t { none, no_line_table, old_go, python, jvm, interpreter };

struct LineTable {
  std::vector<std::string> files;
  std::vector<SourceFunction> functions;
  std::vector<Probe> probes;
  Obstacle obstacle = Obstacle::none;
};

// Chooses source files by parts of their paths, in which `*` stands for any text. A part that
// begins with "!" leaves files out. If there are no others, all remaining files are chosen.
struct PathFilter {
  std::vector<std::string> parts;

  bool allows(const std::string& path) const;
};

// Gives each file and each function one number.
class LineTableBuilder {
 public:
  explicit LineTableBuilder(PathFilter filter) : filter_(std::move(filter)) {}

  // Returns nullopt if the file is not wanted, or belongs to the system or a language's library.
  std::optional<std::uint32_t> file(std::string_view path);
  std::uint32_t function(const SourceFunction& function);

  LineTable table;

 private:
  const PathFilter filter_;
  std::map<std::string, std::optional<std::uint32_t>, std::less<>> files_;
  std::map<std::tuple<std::uint32_t, std::uint32_t, std::string>, std::uint32_t> functions_;
};

}  // namespace faultline::coverage
