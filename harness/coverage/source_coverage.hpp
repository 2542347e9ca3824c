// SourceCoverage: says which lines and functions of some programs have run, and in which run first.
// A plain value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/core/result.hpp"

namespace faultline::coverage {

// This is the id of the first trial that reached something, plus one. It is 0 if none did.
using FirstRun = std::uint64_t;

struct FunctionCoverage {
  std::uint32_t lines = 0;  // So many of its own lines have code.
  FirstRun run = 0;
  friend bool operator==(const FunctionCoverage&, const FunctionCoverage&) = default;
};

struct Part {
  std::size_t reached = 0;
  std::size_t all = 0;

  void add(Part more) { *this = {reached + more.reached, all + more.all}; }
  std::size_t missed() const { return all - reached; }
  // It is rounded down, so 100 means that nothing was missed.
  std::size_t percent() const { return all == 0 ? 0 : 100 * reached / all; }
};

struct FileCoverage {
  std::map<std::uint32_t, FirstRun> lines;  // It has only those with code.
  std::map<std::pair<std::uint32_t, std::string>, FunctionCoverage> functions;  // by line and name

  Part part_of_lines() const;
  Part part_of_functions() const;
  friend bool operator==(const FileCoverage&, const FileCoverage&) = default;
};

struct UnreachedFunction {
  std::string name;
  std::string file;
  std::uint32_t line = 0;
  std::uint32_t lines = 0;
};

struct SourceCoverage {
  std::map<std::string, FileCoverage> files;  // by the path that the program has for it
  std::set<std::string> unmeasured;           // Each is a sentence about a program without probes.

  bool empty() const { return files.empty() && unmeasured.empty(); }
  // A line or function that was already reached keeps the run that reached it first.
  void add(const SourceCoverage& more);
  Part part_of_lines() const;
  Part part_of_functions() const;
  std::vector<UnreachedFunction> largest_unreached(std::size_t max_count) const;
  friend bool operator==(const SourceCoverage&, const SourceCoverage&) = default;
};

// A campaign keeps its coverage in this file of its directory.
inline constexpr const char* kCoverageFile = "coverage.json";

Result<void> write_coverage(const SourceCoverage& coverage, const std::filesystem::path& directory);
// Returns an empty value if there is no such file, and an error if it is damaged.
Result<SourceCoverage> read_coverage(const std::filesystem::path& directory);

}  // namespace faultline::coverage
