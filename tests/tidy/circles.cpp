// Finds folders that include each other.
#include <fmt/format.h>

#include <filesystem>
#include <map>
#include <set>

#include "tests/tidy/rules.hpp"

namespace faultline::tidy {
namespace {

using FolderGraph = std::map<std::string, std::set<std::string>>;

std::string folder_of(std::string_view path) {
  return std::filesystem::path(path).parent_path().string();
}

void add_reached(FolderGraph& graph, const std::string& from, std::set<std::string>& reached) {
  for (const std::string& next : graph[from]) {
    if (reached.insert(next).second) add_reached(graph, next, reached);
  }
}

}  // namespace

Findings check_circles(const Tree& tree, std::string_view root) {
  constexpr std::string_view kInclude = "#include \"";
  FolderGraph graph;
  for (const SourceFile& file : tree) {
    if (!file.is_code() || !lies_in(file.path, root)) continue;
    for (const std::string& line : file.lines) {
      if (line.starts_with(kInclude))
        graph[folder_of(file.path)].insert(folder_of(line.substr(kInclude.size())));
    }
    graph[folder_of(file.path)].erase(folder_of(file.path));
  }
  Findings findings;
  for (const auto& [folder, included] : FolderGraph(graph)) {
    for (const std::string& other : included) {
      std::set<std::string> reached;
      add_reached(graph, other, reached);
      if (reached.contains(folder))
        findings.push_back(fmt::format("{} includes {}, which depends on it", folder, other));
    }
  }
  return findings;
}

}  // namespace faultline::tidy
