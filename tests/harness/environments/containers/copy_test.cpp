#include "harness/environments/containers/copy.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <nlohmann/json.hpp>

namespace faultline::containers::copy_tests {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr const char* kOriginal = R"([{"Id": "deb183", "Name": "/kv-1",
 "Config": {"Entrypoint": ["kv"], "Cmd": ["--id=1"], "User": "kv", "Env": ["VERSION=1", "ID=1"],
  "Labels": {"com.docker.compose.service": "n1"}},
 "HostConfig": {"Binds": ["data:/var/lib/kv", "/srv/tls:/tls:ro"], "CapAdd": ["SYS_NICE"]},
 "Mounts": [{"Type": "volume", "Name": "data", "Destination": "/var/lib/kv", "RW": true},
  {"Type": "bind", "Source": "/srv/tls", "Destination": "/tls", "RW": false}],
 "NetworkSettings": {"Networks": {"kv": {"IPAMConfig": {"IPv4Address": "172.18.0.2"},
  "Aliases": ["n1"]}}}}])";

struct ContainerCopy : testing::Test {
  Container original = parse_containers(kOriginal)->front();
  std::string image =
      R"({"Config": {"Entrypoint": ["kv"], "Cmd": ["-h"], "User": "kv", "Env": ["VERSION=1"]}})";

  CopyOrder order() const { return {original, image, original, "kv:2", "kv", "run"}; }
};

TEST_F(ContainerCopy, HasTheSettingsOfTheContainerButNotThoseOfItsImage) {
  json request = json::parse(copy_request(order()));
  EXPECT_EQ(request["Cmd"], json::array({"--id=1"}));
  EXPECT_EQ(request["Env"], json::array({"ID=1"}));
  EXPECT_FALSE(request.contains("Entrypoint") || request.contains("User"));
  EXPECT_EQ(request["Labels"], json::object({{kCopyLabel, "deb183"}}));
  EXPECT_EQ(request["HostConfig"]["CapAdd"], json::array({"SYS_NICE"}));
  json& end = request["NetworkingConfig"]["EndpointsConfig"]["kv"];
  EXPECT_EQ(end["Aliases"], json::array({"n1", "kv-1"}));
  EXPECT_EQ(end["IPAMConfig"]["IPv4Address"], "172.18.0.2");
}

TEST_F(ContainerCopy, KeepsLinksAnOwnMacAddressAndTheOptionsOfMounts) {
  json inspected = json::parse(kOriginal);
  inspected[0]["Mounts"][1]["Mode"] = "z,ro,rslave";
  json& given = inspected[0]["NetworkSettings"]["Networks"]["kv"];
  given.update({{"Links", {"db-1:db"}}, {"IPAddress", "172.18.0.2"}});
  const auto request_with = [&](const char* mac_address) {
    given["MacAddress"] = mac_address;
    original = parse_containers(inspected.dump())->front();
    return json::parse(copy_request(order()));
  };
  json request = request_with("02:00:00:00:00:07");
  EXPECT_EQ(request["HostConfig"]["Binds"], json::array({"/srv/tls:/tls:ro,z,rslave"}));
  json end = request["NetworkingConfig"]["EndpointsConfig"]["kv"];
  EXPECT_EQ(end["Links"], json::array({"db-1:db"}));
  EXPECT_EQ(end["MacAddress"], "02:00:00:00:00:07");
  end = request_with("02:42:ac:12:00:02")["NetworkingConfig"]["EndpointsConfig"]["kv"];
  EXPECT_FALSE(end.contains("MacAddress")) << "another container may get that IPv4 address";
}

TEST_F(ContainerCopy, SharesOnlyReadOnlyMountsWithTheOriginal) {
  json host = json::parse(copy_request(order()))["HostConfig"];
  EXPECT_EQ(host["Binds"], json::array({"/srv/tls:/tls:ro"}));
  ASSERT_EQ(host["Mounts"].size(), 1U);
  EXPECT_THAT(host["Mounts"][0]["Source"].get<std::string>(),
              testing::StartsWith(volume_prefix(original)));
}

TEST_F(ContainerCopy, GetsWhatTheNodeWroteAndNoDirectoryOfTheOldImage) {
  const std::string diff =
      "A /data\nA /data/wal\nA /data/wal/1\nA /data.old\nC /etc\nC /etc/kv.conf\nD /etc/motd\n"
      "A /tls\nC /var\nA /var/lib\nA /var/lib/kv\nA /var/lib/pid\n";
  EXPECT_THAT(paths_to_carry(order(), diff), ElementsAre("A /var/lib/kv", "A /data", "A /data.old",
                                                         "C /etc/kv.conf", "A /var/lib/pid"));
}

TEST_F(ContainerCopy, IsRefusedIfItCouldNotStandInForTheOriginal) {
  EXPECT_TRUE(check_copyable({original}));
  Container other = original;
  other.name = "kv-2";
  EXPECT_THAT(check_copyable({original, other}).error().message, HasSubstr("write to data"));
  other.mounts.back().destination = "/var/lib/kv/tls";
  EXPECT_THAT(check_copyable({other}).error().message, HasSubstr("mounted read-only within"));
  original.removes_itself = true;
  EXPECT_THAT(check_copyable({original}).error().message, HasSubstr("--rm"));
}

TEST_F(ContainerCopy, IsRefusedIfAnotherMountShowsWhatItWrites) {
  original.mounts.push_back({"bind", "", "/srv/kv", "/kv", true});
  const auto fits_beside = [&](const Mount& mount) {
    Container other = original;
    other.mounts = {mount};
    return check_copyable({other, original}).has_value();
  };
  EXPECT_FALSE(fits_beside({"volume", "data", "", "/peer", false}));
  for (const char* source : {"/srv/kv", "/srv/kv/wal", "/srv", "/"}) {
    EXPECT_FALSE(fits_beside({"bind", "", source, "/peer", false})) << source;
  }
  EXPECT_TRUE(fits_beside({"bind", "", "/srv/kv2", "/kv", true}));
  EXPECT_TRUE(fits_beside({"bind", "", "/srv/tls", "/tls", false}));
  original.mounts.push_back({"volume", "data", "", "/again", true});
  EXPECT_THAT(check_copyable({original}).error().message,
              HasSubstr("mounted at /again, but their copies would not share"));
}

TEST_F(ContainerCopy, IsRefusedIfItsFileSystemCannotTakeAWritableFile) {
  const std::string file = std::filesystem::canonical("/proc/self/exe").string();
  original.mounts.push_back({"bind", "", file, "/state", true});
  EXPECT_TRUE(check_copyable({original}));
  original.is_read_only = true;
  const Result<void> refused = check_copyable({original});
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("writable file /state"));
}

TEST_F(ContainerCopy, UsesNoVolumeOfAnEarlierRun) {
  CopyOrder later = order();
  later.run = "later";
  EXPECT_NE(json::parse(copy_request(later))["HostConfig"]["Mounts"],
            json::parse(copy_request(order()))["HostConfig"]["Mounts"]);
}

TEST_F(ContainerCopy, IsKnownByBothItsLabelAndItsName) {
  const auto is_copy = [&](const char* name, const char* label) {
    json inspected = json::parse(kOriginal);
    inspected[0]["Name"] = name;
    inspected[0]["Config"]["Labels"][kCopyLabel] = label;
    return is_copy_of(parse_containers(inspected.dump())->front(), original);
  };
  EXPECT_TRUE(is_copy("/kv-1-faultline-2", "deb183"));
  EXPECT_FALSE(is_copy("/kv-1-faultline-2", "other"));
  EXPECT_FALSE(is_copy("/my-faultline-2", "deb183"));
}

}  // namespace
}  // namespace faultline::containers::copy_tests
