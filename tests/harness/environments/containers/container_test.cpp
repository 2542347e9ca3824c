#include "harness/environments/containers/container.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/environments/containers/disconnection.hpp"
#include "harness/environments/containers/restoration.hpp"
#include "harness/environments/containers/selection.hpp"
#include "harness/environments/containers/timed_log.hpp"

namespace faultline::containers {
namespace {

using testing::ElementsAre;

// Docker's, with all that is of no interest left out.
constexpr const char* kInspected = R"([
 {"Id": "deb183", "Name": "/kv_etcd10_1", "State": {"Status": "running", "Running": true,
  "Paused": false, "Pid": 25828, "ExitCode": 0}, "HostConfig": {"NetworkMode": "kv_default",
  "AutoRemove": false}, "Config": {"Image": "etcd:3.4", "Labels": {
  "com.docker.compose.service": "etcd10", "com.docker.compose.container-number": "1",
  "com.docker.compose.project.config_files": "compose.yml,../more.yml",
  "com.docker.compose.project.working_dir": "/srv/kv"}}, "NetworkSettings": {"Networks": {
  "kv_default": {"IPAMConfig": {"IPv4Address": "172.18.0.2",
  "IPv6Address": "fd00::2"}, "Aliases": ["etcd10", "deb183"],
  "IPAddress": "172.18.0.2", "GlobalIPv6Address": "fd00::2"}}}},
 {"Id": "23ec90", "Name": "/kv_etcd2_1", "State": {"Status": "exited", "Running": false,
  "Pid": 0, "ExitCode": 137}, "HostConfig": {"NetworkMode": "host", "AutoRemove": true},
  "Config": {"Image": "etcd:3.4", "Labels": null}, "NetworkSettings": {"Networks": {
  "front": {"IPAMConfig": null, "Aliases": null, "IPAddress": ""},
  "kv_default": {"IPAMConfig": null, "Aliases": null, "IPAddress": ""}}}}
]
)";

TEST(Containers, AreReadFromWhatTheToolSays) {
  const auto all = parse_containers("WARNING: something\n" + std::string(kInspected));
  ASSERT_TRUE(all) << all.error().message;
  ASSERT_EQ(all->size(), 2U);
  const Container& first = all->front();
  EXPECT_EQ(first.name, "kv_etcd10_1");
  EXPECT_EQ(first.pid, 25828);
  EXPECT_TRUE(first.running);
  EXPECT_THAT(first.compose_files,
              ElementsAre("/srv/kv/compose.yml", "/srv/more.yml", "/srv/kv/more.yml"));
  ASSERT_NE(first.in("kv_default"), nullptr);
  EXPECT_EQ(first.in("kv_default")->fixed_address, "172.18.0.2");
  EXPECT_EQ(first.in("kv_default")->ipv6, "fd00::2");
  EXPECT_THAT(first.in("kv_default")->aliases, ElementsAre("etcd10", "deb183"));
  const Container& second = all->back();
  EXPECT_FALSE(second.running);
  EXPECT_EQ(second.exit_code, 137);
  EXPECT_TRUE(second.removes_itself);
  EXPECT_EQ(second.borrowed_network, "host");
  EXPECT_EQ(shared_network(*all), "kv_default");
}

TEST(Containers, OfTwoComposeProjectsOneIsMeant) {
  const auto container = [](const char* name, const char* project, bool running) {
    Container made;
    made.name = name;
    made.project = project;
    made.running = running;
    return made;
  };
  const auto names = [](const Result<std::vector<Container>>& chosen) {
    std::vector<std::string> all;
    for (const Container& each : *chosen) all.push_back(each.name);
    return all;
  };
  std::vector<Container> all{container("a-n1", "a", true), container("b-n1", "b", true),
                             container("a-n2", "a", true), container("b-n2", "b", true)};
  const auto both = of_one_project(all, "");
  ASSERT_FALSE(both);
  EXPECT_THAT(both.error().message, testing::HasSubstr("(a, b): name one"));
  EXPECT_THAT(names(of_one_project(all, "b")), ElementsAre("b-n1", "b-n2"));
  EXPECT_FALSE(of_one_project(all, "c")) << "that project has another file";
  all[1].running = all[3].running = false;
  EXPECT_THAT(names(of_one_project(all, "")), ElementsAre("a-n1", "a-n2"));
}

TEST(Containers, GetTheAddressesBackThatTheyWereGiven) {
  const auto all = parse_containers(kInspected);
  EXPECT_THAT(connecting(all->front().attachments.front(), "kv"),
              ElementsAre("network", "connect", "--ip", "172.18.0.2", "--ip6", "fd00::2", "--alias",
                          "etcd10", "--alias", "deb183", "kv_default", "kv"));
  EXPECT_THAT(connecting(all->back().attachments.front(), "kv"),
              ElementsAre("network", "connect", "front", "kv"));
}

TEST(Containers, WhatIsNoListOfThemIsRefused) {
  for (const char* text : {"", "[", "{}", "[1]", "[{}]", "[{\"Id\": 5}]"}) {
    EXPECT_FALSE(parse_containers(text)) << text;
  }
  EXPECT_TRUE(parse_containers("[]")->empty());
}

TEST(Containers, AreSortedAsPeopleCount) {
  std::vector<Container> all;
  for (const char* name : {"n10", "n2", "n1", "a", "n2b"}) {
    all.emplace_back().name = name;
  }
  sort_by_name(all);
  std::vector<std::string> names;
  for (const Container& each : all) names.push_back(each.name);
  EXPECT_THAT(names, ElementsAre("a", "n1", "n2", "n2b", "n10"));
}

TEST(Containers, AreChosenByIdOnlyIfNoneHasThatName) {
  std::vector<Container> all(3);
  all[0].id = "db01";
  all[1].id = "4c02";
  all[1].service = "db";
  all[2].id = "7f03";
  all[2].name = "kv-db-2";
  const auto ids = [&](const std::vector<std::string>& names) {
    std::vector<std::string> found;
    for (const Container& each : *choose(all, names)) found.push_back(each.id);
    return found;
  };
  EXPECT_THAT(ids({"db"}), ElementsAre("4c02"));
  EXPECT_THAT(ids({"kv-db-2", "db0"}), ElementsAre("7f03", "db01"));
  EXPECT_THAT(choose(all, {"db", "web"}).error().message,
              testing::HasSubstr("web: there is no such service"));
}

TEST(Disconnection, TakesFewNodesAndSaysWhenThatCutsMore) {
  const Grudge one{{0, 1}, {1, 0}, {0, 2}, {2, 0}};
  EXPECT_THAT(nodes_to_disconnect(one), ElementsAre(0));
  EXPECT_TRUE(cuts_no_more({0}, one, 3));
  EXPECT_FALSE(cuts_no_more({0}, {{0, 1}, {1, 0}}, 3));
  EXPECT_FALSE(cuts_no_more({0}, {{0, 1}, {0, 2}}, 3)) << "the way back is not meant";
  EXPECT_THAT(nodes_to_disconnect({{1, kClients}}), ElementsAre(1));
  EXPECT_TRUE(nodes_to_disconnect({}).empty());
}

TEST(TimedLog, HasWhatWasDoneWhereItWasDone) {
  const std::string printed =
      "2026-01-31T08:00:01.000000001Z one\n2026-01-31T08:00:03.500000000Z three\nits second line\n";
  EXPECT_THAT(merge_log(printed, {{"2026-01-31T08:00:02.000000000Z", "-- killed"}}),
              ElementsAre("one", "-- killed", "three", "its second line"));
  EXPECT_EQ(time_of_day().size(), std::string("2026-01-31T08:00:02.000000000Z").size());
}

}  // namespace
}  // namespace faultline::containers
