// SharedFolder: lets the shards of one search work together through a folder that all of them see.
// They divide the surveys of a sweep, and the last one to finish knows that it is the last.
//
//   DIR/search.json  the campaign of which all shards must be a part
//   DIR/shard-3/     the campaign's directory of that shard
//   DIR/surveys/12/  a survey that some shard has played
//   DIR/finished/3   the limits with which this shard has finished
//   DIR/locks        an empty file; each shard and each survey has the lock of one byte
//
// A lock ends with its process, so a shard that dies holds up no other. If locks do not reach the
// other machines, they only repeat some surveys. One thread. The functions throw SystemError.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "harness/core/tools/file_descriptor.hpp"
#include "harness/search/records/campaign.hpp"

namespace faultline {

// The directory of a shard has this file until the shard has done all that it was to do.
inline constexpr const char* kUnfinishedFile = "unfinished";

class SharedFolder {
 public:
  // Waits until no earlier process is running this shard any more, and marks the shard as
  // unfinished. `limits` says when the shards stop; those that have finished with other limits do
  // not count. Throws UsageError if the folder is of another campaign.
  SharedFolder(std::filesystem::path folder, const Campaign& campaign, std::string limits);

  const std::filesystem::path& path() const { return folder_; }
  std::filesystem::path directory_of(int shard) const;

  // A survey is known by the number of its run. Returns whether this process may play it.
  bool claim(std::size_t number) const;
  // Returns the folder for the files of a survey, and creates it.
  std::filesystem::path make_folder_of(std::size_t number) const;
  std::filesystem::path folder_of(std::size_t number) const;
  // Offers a survey to the other shards. Its files must be in its folder by now.
  void publish(const RunRecord& record) const;
  // Returns the record of a survey if it is published.
  std::optional<RunRecord> published(const Campaign& campaign, std::size_t number) const;

  // Notes that this shard has nothing left to do. Returns whether that holds for all shards.
  bool finish() const;

 private:
  void join(const Campaign& campaign) const;
  std::filesystem::path sign_of(int shard) const;

  const std::filesystem::path folder_;
  const Shard shard_;
  const std::string limits_;
  FileDescriptor locks_;
};

}  // namespace faultline
