// Files by which a host's programs learn its name, those of others, its processors and its uptime.
// The functions are pure, except that one of them reads the features of the processor.
#pragma once

#include <sys/utsname.h>

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/node.hpp"
#include "harness/environments/virtual/loading/clock_pages.hpp"

namespace faultline::virtual_time {

// Returns the paths and texts of all that /sys says about the processors of a host: two cores with
// one thread each, in one package.
std::vector<std::pair<std::string, std::string>> processor_files();

// Returns the /etc/hosts of a world with so many nodes and no services.
std::string names_of_hosts(int nodes);

// Returns the text of /etc/hosts and the like, or nullopt for another path.
std::optional<std::string> told_of_host(std::string_view path, const std::string& name,
                                        const std::string& hosts);

// Does the same for the settings and features of the kernel. A program that is not of an image
// also learns the features of the machine's processor, since it may have been built for them.
std::optional<std::string> told_of_kernel(std::string_view path, bool is_of_image);

// Returns the text of /proc/uptime or /proc/stat at the world's time `now`, or nullopt for another
// path.
std::optional<std::string> told_of_uptime(std::string_view path, const HostClock& clock, Time now);

utsname system_of(const std::string& name);  // as uname() tells it

}  // namespace faultline::virtual_time
