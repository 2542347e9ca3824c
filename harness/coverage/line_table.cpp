#include "harness/coverage/line_table.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <array>
#include <filesystem>

namespace faultline::coverage {
namespace {

// Headers, and libraries that were linked statically, leave such paths in any program.
bool is_of_system(const std::string& path) {
  constexpr std::array kBeginnings{"/usr/include/", "/usr/lib/", "/rustc/", "/rust/deps/",
                                   "/cargo/registry/"};
  constexpr std::array kParts{"/include/c++/", "/sysroot/usr/",  "/lib/gcc/",      "/lib/clang/",
                              "/libgcc/",      "/libstdc++-v3/", "/libsanitizer/", "/compiler-rt/",
                              "sysdeps/",      "/lib/rustlib/",  "/glibc-",        "/musl-"};
  return std::ranges::any_of(kBeginnings, [&](const char* one) { return path.starts_with(one); }) ||
         std::ranges::any_of(kParts,
                             [&](const char* one) { return path.find(one) != std::string::npos; });
}

}  // namespace

bool PathFilter::allows(const std::string& path) const {
  bool is_named = false;
  bool names_any = false;
  for (const std::string& part : parts) {
    const bool leaves_out = part.starts_with('!');
    const std::string pattern = "*" + part.substr(leaves_out ? 1 : 0) + "*";
    const bool matches = ::fnmatch(pattern.c_str(), path.c_str(), 0) == 0;
    if (leaves_out && matches) return false;
    names_any |= !leaves_out;
    is_named |= matches;
  }
  return is_named || !names_any;
}

std::optional<std::uint32_t> LineTableBuilder::file(std::string_view path) {
  if (const auto known = files_.find(path); known != files_.end()) return known->second;
  const std::string normal = std::filesystem::path(path).lexically_normal();
  std::optional<std::uint32_t> number = files_.contains(normal) ? files_.at(normal) : std::nullopt;
  if (!number && !normal.empty() && path.back() != '>' && !is_of_system(normal) &&
      filter_.allows(normal)) {
    number = table.files.size();
    table.files.push_back(normal);
    files_[normal] = number;
  }
  return files_[std::string(path)] = number;
}

std::uint32_t LineTableBuilder::function(const SourceFunction& function) {
  const auto [known, is_new] =
      functions_.try_emplace({function.file, function.line, function.name}, table.functions.size());
  if (is_new) table.functions.push_back(function);
  return known->second;
}

}  // namespace faultline::coverage
