// Damage to the files of a node that is down, which no heal takes back. One thread.
#pragma once

#include <sys/types.h>

#include <set>
#include <string>
#include <vector>

#include "harness/core/disk_power.hpp"
#include "harness/core/rng.hpp"

namespace faultline::virtual_time {

// Returns the paths of the regular files below the folders that are among `inodes`, and have more
// than zeros in them.
std::vector<std::string> files_with_data(const std::vector<std::string>& folders,
                                         const std::set<ino_t>& inodes);

// Damages one of those files, and says how: "was cut from 812 to 97 bytes". The zeros at its end
// are left out of the choice, since logs are often allocated long before they are written.
std::string damage_file(const std::string& path, FileDamage damage, Rng& chance);

// Makes the folder `to` a copy of `from`. Throws std::system_error if that fails.
void replace_contents(const std::string& to, const std::string& from);

}  // namespace faultline::virtual_time
