// Files that cannot be read or written are named with the reason, and nothing half done stays.
#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <unistd.h>

#include <csignal>

#include "harness/store/atomic_file.hpp"
#include "harness/store/campaign_journal.hpp"
#include "harness/store/evidence_file.hpp"
#include "harness/store/journal.hpp"
#include "harness/store/run_directory.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::file_failures_test {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

template <class T>
std::string message_of(const Result<T>& result) {
  return result ? "no error" : result.error().message;
}

// Returns the error of `write`, during which no file of this process can grow.
template <class Write>
std::string on_full_disk(const Write& write) {
  rlimit before{};
  ::getrlimit(RLIMIT_FSIZE, &before);
  const rlimit none{0, before.rlim_max};
  const auto handler = std::signal(SIGXFSZ, SIG_IGN);
  ::setrlimit(RLIMIT_FSIZE, &none);
  std::string message = message_of(write());
  ::setrlimit(RLIMIT_FSIZE, &before);
  std::signal(SIGXFSZ, handler);
  return message;
}

TEST(FileFailures, AFullDiskIsReportedAndTheOldFileStays) {
  const ScratchDirectory scratch;
  const auto run = RunDirectory::create(scratch.path(), "a", {});
  auto campaign = CampaignJournal::open(scratch / "campaign");
  ASSERT_TRUE(run && campaign);
  spill(run->file("f"), "old");
  for (const std::string& message :
       {on_full_disk([&] { return replace_file(run->file("f"), "new"); }),
        on_full_disk([&] { return run->write_text("f", "new"); }),
        on_full_disk([&] { return campaign->append(Json::object()); }),
        on_full_disk([&] { return Journal::create(scratch / "journal"); })}) {
    EXPECT_THAT(message, HasSubstr("cannot write"));
  }
  EXPECT_EQ(slurp(run->file("f")), "old");
}

TEST(FileFailures, WhatIsInTheWayIsNamed) {
  const ScratchDirectory scratch;
  const auto run = RunDirectory::create(scratch.path(), "a", {});
  auto replacing = AtomicFile::create(scratch / "folder", AtomicFile::Existing::replace);
  auto refusing = AtomicFile::create(scratch / "file", AtomicFile::Existing::refuse);
  ASSERT_TRUE(run && replacing && refusing);
  fs::create_directory(scratch / "folder");
  spill(scratch / "file", "{\n");
  spill(run->file("logs"), "");
  const std::pair<std::string, const char*> failures[] = {
      {message_of(replacing->commit()), "cannot write"},
      {message_of(refusing->commit()), "not overwritten"},
      {message_of(replace_file(scratch / "no/f", "")), "cannot create"},
      {message_of(write_evidence(scratch / "no/f", {})), "cannot create"},
      {message_of(read_evidence(scratch / "no/f")), "no such file"},
      {message_of(run->write_text("logs/n1", "")), "create the directory"},
      {message_of(CampaignJournal::open(scratch / "file")), "a JSON object"},
      {message_of(Source::open(scratch / "folder")), "expected a file"}};
  for (const auto& [message, words] : failures) EXPECT_THAT(message, HasSubstr(words));
}

TEST(FileFailures, ARunThatLatestCannotPointAtIsAnError) {
  const ScratchDirectory scratch;
  fs::create_directories(scratch / "a/.a-19700101T000000.000Z.link/in-the-way");
  EXPECT_THAT(message_of(RunDirectory::create(scratch.path(), "a", {})), HasSubstr("point it"));
}

// Reads "-" while the file is standard input.
std::string from_standard_input(const fs::path& path, int flags) {
  const FileDescriptor before(::dup(STDIN_FILENO));
  const FileDescriptor file(::open(path.c_str(), flags));
  ::dup2(file.get(), STDIN_FILENO);
  const Result<Source> source = Source::open("-");
  ::dup2(before.get(), STDIN_FILENO);
  return source ? std::string(source->text()) : source.error().message;
}

TEST(FileFailures, StandardInputIsReadUnlessItCannotBe) {
  const ScratchDirectory scratch;
  spill(scratch / "text", "text");
  spill(scratch / "empty", "");
  EXPECT_EQ(from_standard_input(scratch / "text", O_RDONLY), "text");
  EXPECT_THAT(from_standard_input(scratch / "text", O_WRONLY), HasSubstr("cannot read"));
  EXPECT_THAT(from_standard_input(scratch / "empty", O_WRONLY), HasSubstr("cannot read"));
}

}  // namespace
}  // namespace faultline::file_failures_test
