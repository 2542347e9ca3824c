// User: who a program of an image believes to be. An ordinary user's namespace has only one id, so
// the kernel knows every program as root, and the supervisor keeps these ids in its place.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/core/result.hpp"

namespace faultline::virtual_time {

struct Ids {
  std::uint32_t real = 0;
  std::uint32_t effective = 0;
  std::uint32_t saved = 0;
};

struct User {
  Ids user;
  Ids group;
  std::vector<std::uint32_t> groups;
};

struct Login {
  User user;
  std::string home;
};

// Looks up "postgres", "1000" or "1000:staff", and further groups, in /etc/passwd and /etc/group
// below `root`. An empty name means root.
Result<Login> log_in(const std::string& root, const std::string& name,
                     const std::vector<std::string>& groups);

}  // namespace faultline::virtual_time
