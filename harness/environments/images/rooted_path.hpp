// Paths within a root file system that is not our own, where the kernel would follow an absolute
// link to the machine's files. Any thread.
#pragma once

#include <string>
#include <string_view>

namespace faultline::images {

enum class LastLink : bool { kept, followed };

// Returns the absolute path, without links, "." and "..", that a program whose root is the folder
// `root` means by `path`. Parts that do not exist are taken as they are, and so is all below /proc.
// Returns an empty text if the links form a loop.
std::string resolve_in(const std::string& root, std::string_view path, LastLink last);

}  // namespace faultline::images
