#include "harness/search/campaign/shared_folder.hpp"

#include <fcntl.h>
#include <fmt/format.h>

#include <cerrno>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/report/content/report_json.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/store/source.hpp"

namespace faultline {
namespace {

constexpr const char* kPublishedRecord = "record.json";

void make_shared_directory(const std::filesystem::path& path) {
  std::error_code error;
  std::filesystem::create_directories(path, error);
  if (error) throw SystemError(file_failure(path, "create", error.value()).message);
}

// A file that a power failure has torn counts as missing, so it is written again.
Json json_of_shared_file(const std::filesystem::path& file) {
  const Result<Source> source = Source::open(file);
  Json json = Json::parse(source ? source->text() : "", nullptr, false);
  return json.is_object() ? json : Json::object();
}

// Unlike a lock of flock(), this one is not inherited by workers. Returns false only if another
// process has it, so a file system without locks lets everybody go ahead.
bool lock_byte(const FileDescriptor& file, std::size_t byte, int command) {
  struct flock range {};
  range.l_type = F_WRLCK;
  range.l_whence = SEEK_SET;
  range.l_start = static_cast<off_t>(byte);
  range.l_len = 1;
  return ::fcntl(file.get(), command, &range) == 0 || (errno != EAGAIN && errno != EACCES);
}

}  // namespace

SharedFolder::SharedFolder(std::filesystem::path folder, const Campaign& campaign,
                           std::string limits)
    : folder_(std::move(folder)), shard_(campaign.shard), limits_(std::move(limits)) {
  make_shared_directory(sign_of(shard_.index).parent_path());
  join(campaign);
  const std::filesystem::path file = folder_ / "locks";
  locks_ = FileDescriptor(::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666));
  if (!locks_.is_open()) throw SystemError(file_failure(file, "open", errno).message);
  const auto byte = static_cast<std::size_t>(shard_.index);
  if (!lock_byte(locks_, byte, F_SETLK)) {
    fmt::print(stderr, "note: waiting for another process that runs shard {}\n", to_string(shard_));
    lock_byte(locks_, byte, F_SETLKW);
  }
  std::error_code ignored;
  std::filesystem::remove(sign_of(shard_.index), ignored);
  make_shared_directory(directory_of(shard_.index));
  require(replace_file(directory_of(shard_.index) / kUnfinishedFile, ""));
}

void SharedFolder::join(const Campaign& campaign) const {
  const std::filesystem::path file = folder_ / "search.json";
  const Result<Campaign> first = campaign_from_json(json_of_shared_file(file));
  if (!first) return require(replace_file(file, dump_line(to_json(campaign)) + "\n"));
  std::string differs = difference(campaign, *first);
  if (differs.empty() && first->build != campaign.build) differs = "the build of faultline";
  if (differs.empty() && first->shard.count != shard_.count)
    differs = fmt::format("their number ({}, not {})", shard_.count, first->shard.count);
  if (differs.empty()) return;
  throw UsageError(fmt::format("--shared {}: this shard and those in that folder differ in {}",
                               folder_.string(), differs));
}

std::filesystem::path SharedFolder::directory_of(int shard) const {
  return folder_ / fmt::format("shard-{}", shard);
}

std::filesystem::path SharedFolder::folder_of(std::size_t number) const {
  return folder_ / "surveys" / std::to_string(number - kFirstSweptRun);
}

std::filesystem::path SharedFolder::make_folder_of(std::size_t number) const {
  make_shared_directory(folder_of(number));
  return folder_of(number);
}

std::filesystem::path SharedFolder::sign_of(int shard) const {
  return folder_ / "finished" / std::to_string(shard);
}

bool SharedFolder::claim(std::size_t number) const {
  return lock_byte(locks_, static_cast<std::size_t>(shard_.count) + number - kFirstSweptRun,
                   F_SETLK);
}

void SharedFolder::publish(const RunRecord& record) const {
  require(replace_file(folder_of(record.number) / kPublishedRecord, dump_line(to_json(record))));
}

std::optional<RunRecord> SharedFolder::published(const Campaign& campaign,
                                                 std::size_t number) const {
  Result<RunRecord> record =
      record_from_json(json_of_shared_file(folder_of(number) / kPublishedRecord), campaign);
  if (!record || record->number != number) return std::nullopt;
  return std::move(*record);
}

// Each shard writes before it reads, so at least one of them sees that all have finished.
bool SharedFolder::finish() const {
  std::error_code failed;
  const std::filesystem::path mark = directory_of(shard_.index) / kUnfinishedFile;
  std::filesystem::remove(mark, failed);
  if (failed) throw SystemError(file_failure(mark, "remove", failed.value()).message);
  require(replace_file(sign_of(shard_.index), limits_));
  for (int other = 0; other < shard_.count; ++other) {
    const Result<Source> sign = Source::open(sign_of(other));
    if (!sign || sign->text() != limits_) return false;
  }
  return true;
}

}  // namespace faultline
