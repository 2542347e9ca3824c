// Which changes of names the virtual disk loses. The differential test covers all kinds of calls.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <sys/stat.h>

#include <cstdio>
#include <functional>
#include <set>

#include "tests/harness/environments/virtual/disk_fixture.hpp"

namespace faultline::virtual_time {
namespace {

using ::testing::UnorderedElementsAre;

class DiskNames : public DiskFixture {
 protected:
  using DiskFixture::DiskFixture;

  std::string at(const std::string& name) const { return folder + "/" + name; }
  FileDescriptor open(const std::string& name) const {
    FileDescriptor file(::open(at(name).c_str(), O_RDWR | O_APPEND));
    return file.is_open() ? std::move(file) : FileDescriptor(::open(at(name).c_str(), O_RDONLY));
  }
  void create(const std::string& name) {
    disk.change_names(thread, {at(name)}, [&] { return std::ofstream(at(name)) ? 0 : -1; });
  }
  void rename(const std::string& from, const std::string& to) {
    disk.change_names(thread, {at(to), at(from)},
                      [&] { return ::rename(at(from).c_str(), at(to).c_str()); });
  }
  void remove(const std::string& name) {
    disk.change_names(thread, {at(name)}, [&] { return ::unlink(at(name).c_str()); });
  }
  void empty(const std::string& name) {
    disk.before_resize(thread, at(name), 0);
    std::filesystem::resize_file(at(name), 0);
  }

  // Returns all states that power failures leave after these calls, as in "a=old b=". Before the
  // calls there are the file `a` and an empty folder `d`.
  std::set<std::string> states_after(const std::function<void()>& calls) {
    std::set<std::string> states;
    for (std::uint64_t seed = 1; seed <= 150; ++seed) {
      for (const auto& entry : std::filesystem::directory_iterator(folder)) {
        std::filesystem::remove_all(entry);
      }
      std::filesystem::create_directory(at("d"));
      std::ofstream(at("a")) << "old";
      calls();
      Rng chance(seed);
      disk.fail(0, chance);
      std::set<std::string> files;
      for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
        std::string text;
        if (!entry.is_regular_file()) continue;
        std::ifstream(entry.path()) >> text;
        files.insert(entry.path().lexically_relative(folder).string() + "=" + text);
      }
      states.insert(fmt::format("{}", fmt::join(files, " ")));
    }
    return states;
  }
};

class PosixNames : public DiskNames {
 protected:
  PosixNames() : DiskNames(PowerFailure::posix) {}
};

TEST_F(DiskNames, TheLastChangesAreLost) {
  EXPECT_THAT(states_after([&] {
                create("b");
                empty("a");
                create("c");
              }),
              UnorderedElementsAre("a=old", "a=old b=", "a= b=", "a= b= c="));
}

TEST_F(DiskNames, AChangeIsSafeAfterFiveSeconds) {
  EXPECT_THAT(states_after([&] {
                create("b");
                clock.now += kSecond;
                remove("a");
                clock.now += 4 * kSecond;
              }),
              UnorderedElementsAre("a=old b=", "b="));
}

TEST_F(DiskNames, AnAppendSurvivesOnlyWithTheNamesBeforeIt) {
  EXPECT_THAT(states_after([&] {
                create("b");
                write(open("a").get(), "er");
              }),
              UnorderedElementsAre("a=old", "a=old b=", "a=older b="));
}

TEST_F(DiskNames, ABlockWhoseFirstWriteWasLostIsNewAgain) {
  const auto sync_data = [&] {
    disk.begin_sync(thread, log.get(), true);
    disk.end_sync(thread);
  };
  int losses = 0;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    for (const off_t size : {off_t{0}, kStoredPage}) {
      disk.before_resize(thread, at("log"), size);
      ASSERT_EQ(::ftruncate(log.get(), size), 0);
    }
    sync_data();
    write_at(log.get(), "x", 0);
    Rng chance(seed);
    disk.fail(0, chance);
    if (content()[0] == 'x') continue;
    ++losses;
    sync_data();
    create("kept");
    write_at(log.get(), "y", 1);
    sync_data();
    disk.fail(0, chance);
    EXPECT_TRUE(std::filesystem::remove(at("kept"))) << seed;
  }
  EXPECT_GT(losses, 5);
}

TEST_F(DiskNames, ASyncSavesNoChangeThatWasMadeWhileItRan) {
  EXPECT_THAT(states_after([&] {
                create("b");
                disk.begin_sync(thread, open("d").get());
                create("c");
                disk.end_sync(thread);
              }),
              UnorderedElementsAre("a=old b=", "a=old b= c="));
}

TEST_F(DiskNames, TheChangesOfACommandAreSafe) {
  Process command;
  command.is_command = true;
  process.program = &command;
  EXPECT_THAT(states_after([&] {
                create("b");
                empty("a");
              }),
              UnorderedElementsAre("a= b="));
}

TEST_F(DiskNames, NeitherTimeNorAnotherSyncSavesWritesWhoseSyncHasFailed) {
  const auto replace = [&](bool syncs_again) {
    create("b");
    write(open("b").get(), "new");
    disk.begin_sync(thread, open("b").get());
    disk.fail_sync(thread);
    rename("b", "a");
    clock.now += 100 * kSecond;
    if (syncs_again) sync(open("a").get());
  };
  EXPECT_THAT(states_after([&] { replace(false); }), UnorderedElementsAre("a="));
  EXPECT_THAT(states_after([&] { replace(true); }), UnorderedElementsAre("a=" + std::string(3, 0)));
}

TEST_F(DiskNames, AFileThatComesBackHasItsAge) {
  struct stat about {};
  for (std::uint64_t seed = 1; seed < 50 && ::stat(at("a").c_str(), &about) != 0; ++seed) {
    std::ofstream(at("a")) << "old";
    times.note(at("a"), 77);
    remove("a");
    Rng chance(seed);
    disk.fail(0, chance);
  }
  EXPECT_EQ(times.changed(about.st_dev, about.st_ino), 77);
}

TEST_F(DiskNames, AFileThatLostWritesIsNamedByItsPresentPath) {
  create("b");
  write(open("b").get(), "new");
  disk.begin_sync(thread, open("b").get());
  disk.fail_sync(thread);
  rename("b", "c");
  sync(open(".").get());
  Rng chance(1);
  EXPECT_EQ(enumerate(disk.fail(0, chance).changes),
            "3 bytes of " + at("c") + " whose sync had failed");
}

TEST_F(DiskNames, NoLaterNameSurvivesWithoutWhatTheDeviceHadBefore) {
  EXPECT_THAT(states_after([&] {
                write(open("a").get(), "newer");
                disk.write_to_device(thread, open("a").get(), {});
                create("b");
              }),
              testing::AllOf(testing::Contains("a=oldnewer b="),
                             testing::Not(testing::Contains("a=old b="))));
}

TEST_F(DiskNames, EachKindOfLossIsNamed) {
  std::set<std::string> texts;
  for (std::uint64_t seed = 1; seed < 50; ++seed) {
    for (const char* const name : {"a", "b", "c"}) std::ofstream(at(name)) << "old";
    for (const char* const name : {"d", "e"}) std::filesystem::remove(at(name));
    write(open("b").get(), "n");
    empty("a");
    remove("b");
    rename("c", "d");
    create("e");
    Rng chance(seed);
    for (const LostChange& change : disk.fail(0, chance).changes) texts.insert(change.text());
  }
  EXPECT_THAT(texts, UnorderedElementsAre("the truncation of " + at("a"), "1 byte of " + at("b"),
                                          "the removal of " + at("b"), "the creation of " + at("e"),
                                          "the rename of " + at("c") + " to " + at("d")));
}

TEST_F(PosixNames, AreLostInAnyOrderAndAtAnyAge) {
  EXPECT_THAT(states_after([&] {
                create("b");
                remove("a");
                sync(open("b").get());
                clock.now += 100 * kSecond;
              }),
              UnorderedElementsAre("a=old", "a=old b=", "b=", ""));
}

TEST_F(PosixNames, ASyncOfAFolderSavesItsNamesAndWhatTheyDependOn) {
  EXPECT_THAT(states_after([&] {
                rename("a", "b");
                create("c");
                rename("b", "d/a");
                sync(open("d").get());
              }),
              UnorderedElementsAre("d/a=old", "c= d/a=old"));
}

TEST_F(PosixNames, AFileThatReplacesAnotherOneMayBeEmpty) {
  EXPECT_THAT(states_after([&] {
                create("b");
                write(open("b").get(), "new");
                rename("b", "a");
                sync(open(".").get());
              }),
              UnorderedElementsAre("a=", "a=new"));
}

TEST_F(PosixNames, ATruncationIsSavedByASyncOfItsFile) {
  const auto truncate_and_sync = [&](const char* name) {
    empty("a");
    sync(open(name).get());
  };
  EXPECT_THAT(states_after([&] { truncate_and_sync("."); }), UnorderedElementsAre("a=", "a=old"));
  EXPECT_THAT(states_after([&] { truncate_and_sync("a"); }), UnorderedElementsAre("a="));
}

}  // namespace
}  // namespace faultline::virtual_time
