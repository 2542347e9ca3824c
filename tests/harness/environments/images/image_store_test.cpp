#include <fmt/format.h>

#include <future>

#include "harness/core/rng.hpp"
#include "harness/environments/images/digest.hpp"
#include "tests/harness/environments/images/made_images.hpp"

namespace faultline::images::image_store_test {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using ImageStore = ImageFixture;

constexpr const char* kReference = "org.opencontainers.image.ref.name";

std::string saved(const std::string& name, const std::string& text) {
  return tar_of(saved_files({{name, image_with(text)}}));
}

// Each image has its tag as its text.
TarEntries layout_with_tags(const std::vector<std::string>& tags) {
  TarEntries layout;
  std::vector<json> descriptors;
  for (const std::string& tag : tags) {
    descriptors.push_back(add_manifest(layout, image_with(tag)));
    descriptors.back()["annotations"][kReference] = tag;
  }
  layout.push_back({"index.json", index_of(descriptors)});
  return layout;
}

TEST_F(ImageStore, ReadsTheConfiguration) {
  MadeImage made = image_with("");
  made.settings = json::parse(R"({"Entrypoint": ["e"], "Cmd": ["c", "d"], "Env": ["A=1"],
      "User": "1:2", "WorkingDir": "/w", "Volumes": {"/z/": {}, "a": {}}, "Healthcheck":
      {"Test": ["CMD-SHELL", "x y"], "Interval": 5, "Timeout": 0, "StartPeriod": 6,
       "StartInterval": 7, "Retries": 2}})");
  add_archive("a.tar", tar_of(saved_files({{"app:latest", made}})));
  const Image image = find_image("app", sources_).value();
  EXPECT_EQ(image.digest, made.id());
  EXPECT_EQ(image.root, fs::canonical(sources_.cache) / digits_of(made.id()) / "root");
  EXPECT_THAT(image.entrypoint, ElementsAre("e"));
  EXPECT_THAT(image.command, ElementsAre("c", "d"));
  EXPECT_THAT(image.environment, ElementsAre("A=1"));
  EXPECT_EQ(image.user + image.working_dir, "1:2/w");
  EXPECT_THAT(image.volumes, ElementsAre("/a", "/z"));
  EXPECT_THAT(image.health.command.value(), ElementsAre("/bin/sh", "-c", "x y"));
  EXPECT_EQ(image.health.interval, 5);
  EXPECT_EQ(image.health.timeout, std::nullopt);
  EXPECT_EQ(image.health.start_period, 6);
  EXPECT_EQ(image.health.start_interval, 7);
  EXPECT_EQ(image.health.retries, 2);
}

TEST_F(ImageStore, ReadsTheOtherFormsOfHealthChecks) {
  std::map<std::string, MadeImage> made{{"none", {}}, {"cmd", {}}, {"missing", {}}};
  made["none"].settings = json::parse(R"({"Healthcheck": {"Test": ["NONE"]}})");
  made["cmd"].settings = json::parse(R"({"Healthcheck": {"Test": ["CMD", "a", "b"]}})");
  add_archive("a.tar", tar_of(saved_files(made)));
  EXPECT_THAT(find_image("none", sources_).value().health.command.value(), ElementsAre());
  EXPECT_THAT(find_image("cmd", sources_).value().health.command.value(), ElementsAre("a", "b"));
  EXPECT_EQ(find_image("missing", sources_).value().health.command, std::nullopt);
}

TEST_F(ImageStore, ReadsCompressedArchivesAndLayersThatAreLinks) {
  for (const std::string filter : {"gzip", "xz", "zstd"}) {
    MadeImage second = image_with(filter);
    second.settings["User"] = "second";
    const TarEntries files = saved_files({{"a", image_with(filter)}, {filter, second}});
    add_archive(filter, compressed(tar_of(files), filter));
    EXPECT_EQ(look_up(filter), filter);
  }
}

TEST_F(ImageStore, CompletesNamesAsDockerDoes) {
  add_archive("a.tar", tar_of(saved_files({{"etcd:latest", image_with("1")},
                                           {"localhost/own:2", image_with("2")},
                                           {"host:5000/a/b:latest", image_with("3")},
                                           {"localhost/etcd:latest", image_with("4")}})));
  EXPECT_EQ(look_up(image_with("3").id()), "3");
  for (const char* name :
       {"etcd", "library/etcd", "docker.io/etcd", "index.docker.io/library/etcd"}) {
    EXPECT_EQ(look_up(name), "1") << name;
  }
  EXPECT_EQ(look_up("own:2"), "2");
  EXPECT_EQ(look_up("host:5000/a/b"), "3");
  EXPECT_EQ(look_up("localhost/etcd"), "4");
  EXPECT_THAT(look_up("own"), HasSubstr("not found"));
  EXPECT_THAT(look_up("a/b"), HasSubstr("not found"));
  EXPECT_THAT(look_up("--help"), HasSubstr("not a valid name"));
}

TEST_F(ImageStore, ChoosesThePlatformInNestedIndexes) {
  TarEntries layout;
  std::vector<json> manifests;
  for (const char* platform : {R"({"os": "unknown", "architecture": "unknown"})",
                               R"({"os": "linux", "architecture": "arm64"})",
                               R"({"os": "linux", "architecture": "amd64", "variant": "v3"})",
                               R"({"os": "linux", "architecture": "amd64"})"}) {
    manifests.push_back(add_manifest(layout, image_with(std::to_string(manifests.size()))));
    manifests.back()["platform"] = json::parse(platform);
  }
  json all = add_blob(layout, index_of(manifests));
  all["annotations"] = {{"io.containerd.image.name", "docker.io/library/app:1"}, {kReference, "1"}};
  json arm = add_blob(layout, index_of({manifests[0], manifests[1]}));
  arm["annotations"][kReference] = "arm:1";
  layout.push_back({"index.json", index_of({all, arm})});
  add_archive("a.tar", tar_of(layout));
  EXPECT_EQ(look_up("app@" + all["digest"].get<std::string>()), "3");
  EXPECT_EQ(look_up("app:1"), "3");
  EXPECT_THAT(look_up("other:1"), HasSubstr("not found"));
  EXPECT_THAT(look_up("arm:1"), HasSubstr("it is for linux/arm64"));
}

TEST_F(ImageStore, MatchesLayoutsThatHaveOnlyTags) {
  add_folder("single/", layout_with_tags({"v1"}));
  add_archive("pair.tar.gz", compressed(tar_of(layout_with_tags({"v2", "v3"})), "gzip"));
  add_archive("named.tar", saved("named:v1", "named"));
  EXPECT_EQ(look_up("single:v1"), "v1");
  EXPECT_THAT(look_up("any:v1"), HasSubstr("not found"));
  EXPECT_EQ(look_up("named:v1"), "named");
  EXPECT_EQ(look_up("pair:v3"), "v3");
  EXPECT_THAT(look_up("any:v3"), HasSubstr("not found"));
}

TEST_F(ImageStore, SaysWhereItLookedAndWhatToDo) {
  add_archive("a.tar", saved("app", ""));
  EXPECT_THAT(look_up("lost:1"),
              AllOf(HasSubstr("lost:1"), HasSubstr("a.tar"), HasSubstr("docker (Cannot connect"),
                    HasSubstr("podman"), HasSubstr("pull or build"), HasSubstr("--images FILE")));
}

TEST_F(ImageStore, RefusesBrokenArchivesByName) {
  MadeImage arm = image_with("");
  arm.architecture = "arm64";
  const std::string good = saved("app", "content");
  const auto altered = [&](const std::string& text) {
    std::string bytes = good;
    bytes[bytes.find(text)] = 'X';
    return bytes;
  };
  const std::vector<std::pair<std::string, std::string>> cases{
      {altered("content"), "layer 0/layer.tar: it is damaged"},
      {altered("amd64"), ".json: it is damaged"},
      {good.substr(0, 1000), "truncated"},
      {compressed(good, "gzip").substr(0, 200), "damaged"},
      {"some text", "not a tar file"},
      {tar_of({{"a"}}), "neither manifest.json nor index.json"},
      {tar_of({{"index.json", std::string(9 << 20, ' ')}}), "larger than 8 MiB"},
      {tar_of({{"manifest.json", R"([{"RepoTags": ["app"], "Config": "../x"}])"}}), "leads out"},
      {tar_of({{"index.json",
                index_of({{{"digest", "sha256:../x"}, {"annotations", {{kReference, "app"}}}}})}}),
       "not a SHA-256 digest"},
      {tar_of(saved_files({{"app", arm}})), "it is for linux/arm64"}};
  int count = 0;
  for (const auto& [bytes, text] : cases) {
    const std::string file = fmt::format("broken{}.tar", ++count);
    sources_.archives.clear();
    add_archive(file, bytes);
    EXPECT_THAT(look_up("app"), AllOf(HasSubstr(file), HasSubstr(text)));
  }
  sources_.archives = {scratch_ / "absent.tar"};
  EXPECT_THAT(look_up("app"), HasSubstr("absent.tar: No such file"));
}

TEST_F(ImageStore, ReadsAnArchiveAgainOnlyIfItChanged) {
  add_archive("a.tar", saved("app", "1"));
  EXPECT_EQ(look_up("app"), "1");
  const fs::file_time_type time = fs::last_write_time(scratch_ / "a.tar");
  spill(scratch_ / "a.tar", saved("app", "2"));
  fs::last_write_time(scratch_ / "a.tar", time);
  EXPECT_EQ(look_up("app"), "1");
  fs::last_write_time(scratch_ / "a.tar", time + std::chrono::seconds(1));
  EXPECT_EQ(look_up("app"), "2");
  fs::remove_all(find_image("app", sources_).value().root);
  EXPECT_EQ(look_up("app"), "2");
  EXPECT_EQ(take_engine_calls(), "");
}

TEST_F(ImageStore, PrefersArchivesThenEnginesThenEarlierNames) {
  add_archive("a.tar", saved("app", "archive"));
  give_engine("podman", digits_of(image_with("podman").id()), saved("app", "podman"));
  EXPECT_EQ(look_up("app"), "archive");
  sources_.archives.clear();
  EXPECT_EQ(look_up("app"), "podman");
  fs::remove(scratch_ / "bin/podman.id");
  EXPECT_EQ(look_up("app"), "archive");
}

TEST_F(ImageStore, SavesFromDockerOnceWhateverItsIdIs) {
  for (const std::string store : {"classic", "containerd"}) {
    give_engine("docker", store == "classic" ? image_with(store).id() : digest_of("index"),
                saved("app", store));
    EXPECT_EQ(look_up("app"), store);
    EXPECT_EQ(take_engine_calls(), "docker image\ndocker save\n");
    EXPECT_EQ(look_up("app"), store);
    EXPECT_EQ(take_engine_calls(), "docker image\n");
  }
}

TEST_F(ImageStore, APinnedImageIsFoundByItsDigestAlone) {
  const std::string old = image_with("old").id();
  give_engine("docker", image_with("new").id(), saved("app", "new"));
  EXPECT_THAT(find_pinned_image(old, "app", sources_).error().message,
              AllOf(HasSubstr(old), HasSubstr("now means " + image_with("new").id())));
  add_archive("new.tar", saved("app", "new"));
  add_archive("old.tar", saved("renamed", "old"));
  EXPECT_EQ(find_pinned_image(old, "app", sources_).value().digest, old);
  take_engine_calls();
  sources_.archives = {scratch_ / "absent.tar"};
  EXPECT_EQ(find_pinned_image(old, "app", sources_).value().digest, old);
  EXPECT_EQ(take_engine_calls(), "");
  EXPECT_THAT(find_pinned_image("sha256:../x", "app", sources_).error().message,
              HasSubstr("is not a valid digest"));
}

TEST_F(ImageStore, ConcurrentImportsUnpackOnceAndRemoveLeftovers) {
  const std::string id = image_with("1").id();
  fs::create_directories(sources_.cache / "unfinished" / digits_of(id) / "root/left");
  give_engine("docker", id, saved("app", "1"));
  std::vector<std::future<std::string>> lookups(4);
  for (auto& lookup : lookups)
    lookup = std::async(std::launch::async, [&] { return look_up("app"); });
  for (auto& lookup : lookups) EXPECT_EQ(lookup.get(), "1");
  const std::string calls = take_engine_calls();
  EXPECT_EQ(calls.find("save"), calls.rfind("save"));
  EXPECT_EQ(tree_of(find_image("app", sources_).value().root).size(), 1);
  EXPECT_FALSE(fs::exists(sources_.cache / "unfinished"));
}

TEST_F(ImageStore, AMutatedArchiveGivesAnErrorOrTheSameImage) {
  const MadeImage made{{tar_of({{"a/b", "1"}, {"c", "a/b", '1'}, {"up", "../../..", '2'}}),
                        tar_of({{"up/name", "2"}, {"a/.wh.b"}})}};
  TarEntries layout;
  json descriptor = add_manifest(layout, made);
  descriptor["annotations"][kReference] = "app:1";
  layout.push_back({"index.json", index_of({descriptor})});
  const std::string old = tar_of(saved_files({{"app:1", made}}));
  const std::vector<std::string> originals{old, tar_of(layout), compressed(old, "gzip"),
                                           compressed(old, "xz"), compressed(old, "zstd")};
  add_archive("a.tar", old);
  const auto expected = tree_of(find_image("app:1", sources_).value().root);
  fs::remove_all(sources_.cache);
  fs::remove(scratch_ / "a.tar");
  const auto outside = tree_of(scratch_.path());
  Rng rng(63);
  int errors = 0;
  for (int round = 0; round < 500; ++round) {
    SCOPED_TRACE(round);
    std::string bytes = rng.pick(originals);
    // Most of a small tar file is padding, so bytes that are zero are chosen less often.
    std::size_t place = rng.below(bytes.size());
    while (bytes[place] == '\0' && rng.chance(19, 20)) place = rng.below(bytes.size());
    if (rng.chance(1, 4)) {
      bytes.resize(place);
    } else {
      bytes[place] = static_cast<char>(rng.next());
    }
    spill(scratch_ / "a.tar", bytes);
    if (const Result<Image> image = find_image("app:1", sources_)) {
      ASSERT_EQ(image->digest, made.id());
      ASSERT_EQ(tree_of(image->root), expected);
    } else {
      ASSERT_THAT(image.error().message, HasSubstr("a.tar"));
      ++errors;
    }
    fs::remove_all(sources_.cache);
    fs::remove(scratch_ / "a.tar");
    take_engine_calls();
    ASSERT_EQ(tree_of(scratch_.path()), outside);
  }
  EXPECT_GT(errors, 250);
}

}  // namespace
}  // namespace faultline::images::image_store_test
