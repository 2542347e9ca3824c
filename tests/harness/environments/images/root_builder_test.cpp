#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <array>
#include <clocale>

#include "tests/harness/environments/images/made_images.hpp"

namespace faultline::images::root_builder_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using Tree = std::map<std::string, std::string>;

class Layers : public ImageFixture {
 protected:
  Result<Image> unpack(const MadeImage& image) {
    sources_.archives.clear();
    add_archive(fmt::format("{}.tar", ++archives_), tar_of(saved_files({{"app:1", image}})));
    return find_image("app:1", sources_);
  }

  Tree tree(const std::vector<TarEntries>& layers) {
    MadeImage made;
    for (const TarEntries& layer : layers) made.layers.push_back(tar_of(layer));
    const Result<Image> image = unpack(made);
    if (!image) return {{"error", image.error().message}};
    root_ = image->root;
    return tree_of(root_);
  }

  struct stat status_of(const std::string& path) const {
    struct stat status {};
    EXPECT_EQ(::lstat((root_ / path).c_str(), &status), 0) << path;
    return status;
  }

  std::filesystem::path root_;
  int archives_ = 0;
};

TEST_F(Layers, WhiteoutsHideOnlyLowerLayers) {
  EXPECT_EQ(tree({{{"a"}, {"b/c"}, {"d", "old"}, {"kept"}},
                  {{".wh.a"}, {".wh.b"}, {"d", "new"}, {".wh.d"}, {"none/.wh.x"}}}),
            (Tree{{"d", "644 new"}, {"kept", "644 "}}));
}

TEST_F(Layers, AnOpaqueFolderKeepsWhatItsLayerAddsInAnyOrder) {
  const TarEntries lower{{"a/old"}, {"a/b/old"}};
  const Tree expected{{"a", "folder 755"}, {"a/b", "folder 755"}, {"a/b/new", "644 "}};
  EXPECT_EQ(tree({lower, {{"a/.wh..wh..opq"}, {"a/b/new"}}}), expected);
  EXPECT_EQ(tree({lower, {{"a/b/new"}, {"a/.wh..wh..opq"}}}), expected);
  EXPECT_EQ(tree({lower, {{".wh..wh..opq"}}}), Tree{});
}

TEST_F(Layers, FilesFoldersAndLinksReplaceEachOther) {
  EXPECT_EQ(tree({{{"a/x"}, {"b"}, {"c", "a", '2'}, {"d", "b", '2'}, {"e"}},
                  {{"a", "1"},
                   {"a/.wh.x"},
                   {"b", "", '5', 0750},
                   {"c", "", '5', 0755},
                   {"d", "2"},
                   {"e/f"}}}),
            (Tree{{"a", "644 1"},
                  {"b", "folder 750"},
                  {"c", "folder 755"},
                  {"d", "644 2"},
                  {"e", "folder 755"},
                  {"e/f", "644 "}}));
}

TEST_F(Layers, HardLinksShareAFileUntilOneIsReplaced) {
  EXPECT_EQ(tree({{{"a", "1"}, {"b", "a", '1'}}, {{"c", "/b", '1'}, {"a", "2"}}}),
            (Tree{{"a", "644 2"}, {"b", "644 1"}, {"c", "644 1"}}));
  EXPECT_EQ(status_of("b").st_ino, status_of("c").st_ino);
}

TEST_F(Layers, LinksAreFollowedInsideTheRoot) {
  const std::string outside = scratch_ / "outside";
  std::filesystem::create_directory(outside);
  spill(outside + "/file", "mine");
  const Tree before = tree_of(outside);
  const TarEntries links{{"lib", "usr/lib", '2'},
                         {"var/run", "/run", '2'},
                         {"out", outside, '2'},
                         {"up", "../../../outside", '2'},
                         {"last", outside + "/file", '2'}};
  Tree made = tree({links,
                    {{"lib/a", "1"},
                     {"/var/run/b", "2"},
                     {"up/file", "3"},
                     {"out/.wh.file"},
                     {"out/.wh..wh..opq"},
                     {"out/new"},
                     {"same", "last", '1'},
                     {"last", "4"}}});
  EXPECT_EQ(made["usr/lib/a"], "644 1");
  EXPECT_EQ(made["run/b"], "644 2");
  EXPECT_EQ(made["outside/file"], "644 3");
  EXPECT_EQ(made["last"], "644 4");
  EXPECT_EQ(made["same"], "-> " + outside + "/file");
  EXPECT_THAT(tree({links, {{"x", "out/file", '1'}}})["error"], HasSubstr("hard link to out/file"));
  EXPECT_EQ(tree_of(outside), before);
}

TEST_F(Layers, InvalidEntriesAreRefusedWithImageAndPath) {
  std::string deep;
  for (int i = 0; i < 300; ++i) deep += "d/";
  const std::vector<std::pair<TarEntries, std::string>> cases{
      {{{"../x"}}, "../x: the path leads out of the image's root"},
      {{{"/a/../../x"}}, "/a/../../x: the path leads out"},
      {{{"x", "../lock", '1'}}, "x: hard link to ../lock: the path leads out"},
      {{{"x", "proc/self/exe", '1'}}, "files below /proc, /sys and /dev"},
      {{{"a/b"}, {"a/.wh..."}}, "a/.wh...: the whiteout is invalid"},
      {{{".wh."}}, "the whiteout is invalid"},
      {{{".", "/", '2'}}, "the root must be a folder"},
      {{{"a", "a", '2'}, {"a/b"}}, "a/b: the links in the path form a loop"},
      {{{deep + "x"}}, "more than 256 parts"}};
  for (const auto& [layer, text] : cases) {
    EXPECT_THAT(tree({layer})["error"], AllOf(HasSubstr("app:1"), HasSubstr(text)));
  }
  EXPECT_FALSE(std::filesystem::exists(sources_.cache / "unfinished"));
}

TEST_F(Layers, DevicesAndTheKernelsFoldersAreDropped) {
  EXPECT_EQ(tree({{{"proc", "", '5', 0555},
                   {"proc/x", "..", '2'},
                   {"proc/x/y"},
                   {"sys/a"},
                   {"d", "/dev", '2'},
                   {"d/null"},
                   {"tty", "", '3'},
                   {"tty2", "tty", '1'},
                   {"fifo", "", '6', 0620}}}),
            (Tree{{"proc", "folder 755"}, {"d", "-> /dev"}, {"fifo", "special 620"}}));
}

TEST_F(Layers, NothingComesFromTheUmaskOrTheCachesParent) {
  const std::filesystem::path parent = scratch_ / "shared";
  std::filesystem::create_directory(parent);
  // Only root can set the group, and not every file system has ACLs.
  std::ignore = ::chown(parent.c_str(), ::geteuid(), 123);
  ::chmod(parent.c_str(), 02777);
  const std::array<std::uint32_t, 11> acl{2,   0x70001, ~0U, 0x70002, 123, 0x70004,
                                          ~0U, 0x70010, ~0U, 0x70020, ~0U};
  ::setxattr(parent.c_str(), "system.posix_acl_default", acl.data(), sizeof acl, 0);
  sources_.cache = parent / "cache";
  const TarEntries layer{{"tmp", "", '5', 01777},
                         {"shut", "", '5', 02000},
                         {"shut/a", "", '0', 0},
                         {"bin/su", "", '0', 06755},
                         {"link", "x", '2'}};
  add_archive("app.tar", tar_of(saved_files({{"app:1", {{tar_of(layer)}}}})));
  const mode_t former = ::umask(0777);
  const Result<Image> image = find_image("app:1", sources_);
  ::umask(former);
  ASSERT_TRUE(image) << image.error().message;
  root_ = image->root;
  const Tree made = tree_of(root_);
  EXPECT_EQ(made, (Tree{{"tmp", "folder 1777"},
                        {"shut", "folder 700"},
                        {"shut/a", "400 "},
                        {"bin", "folder 755"},
                        {"bin/su", "755 "},
                        {"link", "-> x"}}));
  for (const auto& [path, text] : made) {
    EXPECT_EQ(status_of(path).st_uid, ::geteuid());
    EXPECT_EQ(status_of(path).st_gid, ::getegid());
    EXPECT_EQ(status_of(path).st_mtime, path == "bin" ? 0 : kEntryTime) << path;
    EXPECT_LT(::lgetxattr((root_ / path).c_str(), "system.posix_acl_access", nullptr, 0), 0);
  }
  EXPECT_EQ(status_of(".").st_mode & 07777, 0755);
  EXPECT_EQ(status_of("../..").st_mode & 07777, 0700);
}

TEST_F(Layers, NamesKeepTheirBytesInEveryLocale) {
  const std::string decomposed = "e\xcc\x81";
  for (const char* locale : {"C.UTF-8", "C"}) {
    std::setlocale(LC_ALL, locale);
    EXPECT_EQ(tree({{{decomposed, locale}, {"\xff", decomposed, '2'}}}),
              (Tree{{decomposed, fmt::format("644 {}", locale)}, {"\xff", "-> " + decomposed}}));
  }
}

TEST_F(Layers, ALayerMayBeEmptyOrLackItsPadding) {
  const Result<Image> image = unpack({{"", tar_of({}), tar_of({{"a", "123"}}).substr(0, 515)}});
  ASSERT_TRUE(image) << image.error().message;
  EXPECT_EQ(tree_of(image->root), (Tree{{"a", "644 123"}}));
}

}  // namespace
}  // namespace faultline::images::root_builder_test
