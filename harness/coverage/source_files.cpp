#include "harness/coverage/source_files.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <fstream>
#include <iomanip>
#include <iterator>
#include <sstream>
#include <vector>

namespace faultline::coverage {
namespace {

namespace fs = std::filesystem;

bool is_file(const fs::path& path) {
  std::error_code ignored;
  return fs::is_regular_file(path, ignored);
}

// Go writes "!a" for each "A" in the folders of its modules.
fs::path in_module_cache(const std::string& path) {
  const auto variable = [](const char* name, const std::string& otherwise) {
    const char* const value = std::getenv(name);
    return value != nullptr && *value != '\0' ? value : otherwise;
  };
  const std::size_t version = path.find('@');
  std::string escaped;
  for (const char c : path.substr(0, version)) {
    const auto lower = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    escaped += lower == c ? std::string{c} : std::string{'!', lower};
  }
  const std::string go_path = variable("GOPATH", variable("HOME", "") + "/go");
  return fs::path(variable("GOMODCACHE", go_path.substr(0, go_path.find(':')) + "/pkg/mod")) /
         (escaped + path.substr(std::min(version, path.size())));
}

// The major version of a Go module, as in "etcd/server/v3/lease", is no folder of its checkout.
std::vector<std::string> endings_of(const std::string& ending) {
  std::vector all{ending};
  for (std::size_t at = ending.find("/v"); at != std::string::npos;
       at = ending.find("/v", at + 1)) {
    const std::size_t end = ending.find_first_not_of("0123456789", at + 2);
    if (end != std::string::npos && end > at + 2 && ending[end] == '/')
      all.push_back(ending.substr(0, at) + ending.substr(end));
  }
  return all;
}

// Finds the beginning of the paths that stands for the checkout. A library may have a `util.go`,
// too, so most files with that beginning must be there. Returns those files.
SourceFiles moved_into(const fs::path& checkout, const SourceCoverage& coverage) {
  std::map<std::string, SourceFiles> found;
  std::map<std::string, std::size_t> named;
  for (const auto& [path, file] : coverage.files) {
    for (std::size_t at = 0; at < path.size(); at = std::min(path.find('/', at), path.size()) + 1) {
      if (path[at] == '/') continue;
      ++named[path.substr(0, at)];
      for (const std::string& ending : endings_of(path.substr(at))) {
        if (read_source(checkout / ending, file))
          found[path.substr(0, at)].emplace(path, checkout / ending);
      }
    }
  }
  SourceFiles best;
  for (auto& [beginning, files] : found) {
    if (2 * files.size() >= named[beginning] && files.size() > best.size()) best = std::move(files);
  }
  return best;
}

// Returns the folders of the Go modules near the top of the checkout, by the modules' names.
std::map<std::string, fs::path> go_modules_in(const fs::path& checkout) {
  constexpr int kMaxDepth = 4;
  constexpr int kMaxEntries = 100'000;
  std::map<std::string, fs::path> modules;
  std::error_code error;
  fs::recursive_directory_iterator entry(checkout, fs::directory_options::skip_permission_denied,
                                         error);
  for (int seen = 0; !error && entry != end(entry) && seen < kMaxEntries;
       entry.increment(error), ++seen) {
    const std::string name = entry->path().filename();
    if (entry.depth() == kMaxDepth || name.starts_with('.') || name == "node_modules")
      entry.disable_recursion_pending();
    if (name != "go.mod" || !is_file(entry->path())) continue;
    std::ifstream file(entry->path());
    std::string word;
    for (std::string line; std::getline(file, line);) {
      std::istringstream words(line);
      if (words >> word && word == "module" && words >> std::quoted(word))
        modules.emplace(word, entry->path().parent_path());
    }
  }
  return modules;
}

// With -trimpath, a path begins with the name of its module. The longest name comes last.
SourceFiles in_go_modules(const fs::path& checkout, const SourceCoverage& coverage) {
  SourceFiles found;
  const auto is_trimmed = [](const auto& one) {
    return !one.first.starts_with('/') && one.first.ends_with(".go");
  };
  if (std::ranges::none_of(coverage.files, is_trimmed)) return found;
  for (const auto& [module, folder] : go_modules_in(checkout)) {
    for (const auto& [path, file] : coverage.files) {
      if (!path.starts_with(module + "/")) continue;
      const fs::path its = folder / path.substr(module.size() + 1);
      if (read_source(its, file)) found[path] = its;
    }
  }
  return found;
}

}  // namespace

SourceFiles find_sources(const SourceCoverage& coverage, const fs::path& checkout) {
  SourceFiles sources;
  bool was_built_here = false;
  for (const auto& [path, file] : coverage.files) {
    const bool is_absolute = path.starts_with('/');
    std::error_code ignored;
    const fs::path its =
        fs::canonical(is_absolute ? fs::path(path) : in_module_cache(path), ignored);
    if (!is_file(its)) continue;
    sources[path] = its;
    was_built_here |= is_absolute && *its.lexically_relative(checkout).begin() != "..";
  }
  if (was_built_here) return sources;
  SourceFiles moved = in_go_modules(checkout, coverage);
  moved.merge(moved_into(checkout, coverage));
  // A file that is where it was built may still have a copy in the checkout, which git knows.
  moved.merge(sources);
  return moved;
}

fs::path current_checkout() {
  std::error_code ignored;
  fs::path here = fs::current_path(ignored);
  for (fs::path folder = here; folder.has_relative_path(); folder = folder.parent_path()) {
    if (fs::exists(folder / ".git", ignored)) return folder;
  }
  return here;
}

bool is_source_name(std::string_view path) {
  constexpr std::array kEndings{".go", ".rs",  ".c",   ".cc",  ".cpp", ".cxx", ".h",
                                ".hh", ".hpp", ".hxx", ".ipp", ".inc", ".inl"};
  return std::ranges::any_of(kEndings, [path](const char* one) { return path.ends_with(one); });
}

// The paths may come from somebody else's campaign, so a page must not show any file that they
// name.
std::optional<std::string> read_source(const fs::path& path, const FileCoverage& coverage) {
  constexpr std::uintmax_t kMaxBytes = 16 << 20;
  std::error_code ignored;
  if (!is_source_name(path.native()) || !is_file(path) || fs::file_size(path, ignored) > kMaxBytes)
    return std::nullopt;
  std::ifstream file(path);
  std::string text(std::istreambuf_iterator<char>(file), {});
  const std::uint32_t last = coverage.lines.empty() ? 0 : coverage.lines.rbegin()->first;
  if (!file || std::ranges::count(text, '\n') + 1 < last) return std::nullopt;
  return text;
}

}  // namespace faultline::coverage
