// Files by which a host's programs learn its name, those of others, and its uptime. Pure.
#pragma once

#include <sys/utsname.h>

#include <optional>
#include <string>
#include <string_view>

#include "harness/core/node.hpp"
#include "harness/environments/virtual/loading/clock_pages.hpp"

namespace faultline::virtual_time {

// Returns the /etc/hosts of a world with so many nodes and no services.
std::string names_of_hosts(int nodes);

// Returns the text of /etc/hosts and the like, or nullopt for another path.
std::optional<std::string> told_of_host(std::string_view path, const std::string& name,
                                        const std::string& hosts);

// The same for the settings and features of the kernel, which programs of images must not learn
// from the machine.
std::optional<std::string> told_of_kernel(std::string_view path);

// Returns the text of /proc/uptime or /proc/stat at the world's time `now`, or nullopt for another
// path.
std::optional<std::string> told_of_uptime(std::string_view path, const HostClock& clock, Time now);

utsname system_of(const std::string& name);  // as uname() tells it

}  // namespace faultline::virtual_time
