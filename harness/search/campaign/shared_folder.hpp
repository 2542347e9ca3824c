// SharedFolder: lets the shards of one search work together through a folder that all of them see.
// They divide the surveys of a sweep, and the last one to finish knows that it is the last.
//
//   DIR/shard-3/     the campaign's directory of that shard
//   DIR/surveys/12/  a survey that some shard has played
//   DIR/finished/3   the budget with which this shard has finished
//   DIR/locks        an empty file; each shard and each survey has the lock of one byte
//
// A lock ends with its process, so a shard that dies holds up no other. If locks do not reach the
// other machines, they only repeat some surveys. One thread. The functions throw SystemError.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "harness/core/tools/file_descriptor.hpp"
#include "harness/search/campaign/campaign.hpp"

namespace faultline {

class SharedFolder {
 public:
  // Waits until no earlier process is running this shard any more. `budget` is the same text for
  // all shards. A shard that has finished with another budget has not finished with this one.
  SharedFolder(std::filesystem::path folder, Shard shard, std::string budget);

  const std::filesystem::path& path() const { return folder_; }
  std::filesystem::path directory_of(int shard) const;

  // A survey is known by the number of its run. Returns whether this process may play it.
  bool claim(std::size_t number) const;
  // Returns the folder for the files of a survey, and creates it.
  std::filesystem::path make_folder_of(std::size_t number) const;
  std::filesystem::path folder_of(std::size_t number) const;
  // Offers a survey to the other shards. Its files must be in its folder by now.
  void publish(const Campaign& campaign, const RunRecord& record) const;
  // Returns the record of a survey if it is published. Throws UsageError if that is of another
  // campaign or another build of Faultline.
  std::optional<RunRecord> published(const Campaign& campaign, std::size_t number) const;

  // Notes that this shard has nothing left to do. Returns whether that holds for all shards.
  bool finish() const;

 private:
  std::filesystem::path sign_of(int shard) const;

  const std::filesystem::path folder_;
  const Shard shard_;
  const std::string budget_;
  FileDescriptor locks_;
};

}  // namespace faultline
