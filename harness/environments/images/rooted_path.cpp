#include "harness/environments/images/rooted_path.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>

namespace faultline::images {

std::string resolve_in(const std::string& root, std::string_view path, LastLink last) {
  constexpr int kMaxLinks = 40;  // as in Linux
  std::string resolved;
  std::string rest(path);
  std::array<char, PATH_MAX> target;  // NOLINT(cppcoreguidelines-pro-type-member-init): it is large
  int links = 0;
  for (std::size_t at = 0; (at = rest.find_first_not_of('/', at)) != std::string::npos;) {
    const std::size_t end = std::min(rest.find('/', at), rest.size());
    const std::string name = rest.substr(at, end - at);
    at = end;
    if (name == ".." && !resolved.empty()) resolved.erase(resolved.rfind('/'));
    if (name == "." || name == "..") continue;
    const std::size_t parent = resolved.size();
    resolved += "/" + name;
    const bool is_last = rest.find_first_not_of('/', end) == std::string::npos;
    if ((is_last && last == LastLink::kept) || resolved.starts_with("/proc/")) continue;
    const ssize_t size = ::readlink((root + resolved).c_str(), target.data(), target.size());
    if (size <= 0) continue;
    if (++links > kMaxLinks) return "";
    resolved.erase(target[0] == '/' ? 0 : parent);
    rest.replace(0, end, target.data(), static_cast<std::size_t>(size));
    at = 0;
  }
  return resolved.empty() ? "/" : resolved;
}

}  // namespace faultline::images
