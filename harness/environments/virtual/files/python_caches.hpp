// Python keeps compiled modules in __pycache__, and trusts one while its source has the time of
// change that it has recorded. A program makes other calls if it finds a valid cache than if it
// does not. These functions let it use the caches of installed libraries, and keep all others from
// changing a run. Paths are the supervisor's own.
#pragma once

#include <string>

#include "harness/environments/virtual/rooms.hpp"

namespace faultline::virtual_time {

// Removes the caches in a folder of the target's own sources from the view of the run. They come
// and go as their owner runs these scripts, and another checkout has none.
void hide_python_caches(Files& files, const std::string& folder);

// Lets a Python source show its real time of change, if it is one of the machine or of an image.
void date_python_source(Files& files, const std::string& path);

// Returns whether making this file or folder would leave a cache on the machine for later runs.
bool is_lasting_python_cache(const Files& files, const std::string& path);

}  // namespace faultline::virtual_time
