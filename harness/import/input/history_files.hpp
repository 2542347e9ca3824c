// Which files hold the history that a path stands for: people name the folder of a run, or one
// client's file out of many. Any thread.
#pragma once

#include <filesystem>
#include <optional>
#include <vector>

#include "harness/core/result.hpp"
#include "harness/store/schema.hpp"

namespace faultline {

// etcd's tests leave one operations.json a client, in folders client-1, client-2, ... of a report;
// only together are they a history. The report that `file` is such a part of.
std::optional<std::filesystem::path> report_of_client(const std::filesystem::path& file);

// A file stands for itself, or for its report; a folder for the history in it: a report's, a run's
// of Jepsen (history.edn, or what is left of one that was killed), a lone history.jsonl, the only
// file that may be one by its kind, or several of such a kind that have one client's ops each. The
// error names the folder, and those below it that hold one, or the files that hold ops besides.
Result<std::vector<std::filesystem::path>> history_files(const std::filesystem::path& path,
                                                         const Schema& given = {});

}  // namespace faultline
