// files_together: the files of the clients of one run, read as one history. Reads files; any
// thread.
#pragma once

#include <filesystem>
#include <vector>

#include "harness/import/history_reader.hpp"

namespace faultline {

// `path`: what the user named. The lines are counted through the files.
Result<RecordedHistory> read_together(const std::filesystem::path& path,
                                      const std::vector<std::filesystem::path>& files,
                                      const ReadOptions& options);

}  // namespace faultline
