// The standard streams of a tested command. They look like pipes to it wherever they lead, so that
// a seed gives the same run at a terminal and in a search.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/core/tools/file_descriptor.hpp"

namespace faultline::virtual_time {

class File;
class Supervisor;

// From now on, the commands of this process and of its forks use its standard streams, too.
void pass_streams_through();

// Returns descriptors 0 to 2 for the first node. All output goes to its log. The input is the file
// at that path, or else ours if the streams are passed through, or else empty.
std::vector<std::shared_ptr<File>> command_streams(Supervisor& supervisor, const std::string& input,
                                                   FileDescriptor log);

}  // namespace faultline::virtual_time
