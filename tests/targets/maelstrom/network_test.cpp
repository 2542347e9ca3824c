#include "targets/maelstrom/network.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/environments/sim/event_queue.hpp"
#include "tests/scratch_directory.hpp"

namespace faultline::maelstrom {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::SizeIs;

struct NetworkTest : testing::Test {
  sim::EventQueue clock;
  std::shared_ptr<Network> network = make({});
  std::vector<std::string> seen;  // "2000000 n2 hello"

  std::shared_ptr<Network> make(const Latency& latency, int first_number = 1) {
    auto made = std::make_shared<Network>(clock, NetworkOptions{2, first_number, latency}, Rng(1));
    for (const std::string& name : made->names()) {
      made->add(name, [this, name](const Message& message) {
        seen.push_back(std::to_string(clock.now() / kMillisecond) + " " + name + " " +
                       brief(message.body));
      });
    }
    return made;
  }
  void run() {
    while (clock.run_next()) continue;
  }
};

constexpr const char* kHello = R"({"src":"n1","dest":"n2","body":{"type":"hello"}})";

TEST_F(NetworkTest, DelaysWhatNodesSendAndNotWhatClientsDo) {
  network = make({Latency::Shape::constant, 5 * kMillisecond});
  const std::string client = network->next_client();
  network->take_line(0, kHello);
  network->send(make_message(client, "n1", {{"type", "echo"}}));
  run();
  EXPECT_THAT(seen, ElementsAre("0 n1 echo", "5 n2 hello"));
}

TEST_F(NetworkTest, ALinkThatIsCutLosesWhatIsUnderWay) {
  network = make({Latency::Shape::constant, 5 * kMillisecond});
  network->take_line(0, kHello);
  network->cut({{0, 1}});
  network->take_line(1, R"({"src":"n2","dest":"n1","body":{"type":"back"}})");
  run();
  EXPECT_THAT(seen, ElementsAre("5 n1 back"));
  network->heal();
  network->take_line(0, kHello);
  run();
  EXPECT_THAT(seen, SizeIs(2));
}

TEST_F(NetworkTest, AnswersForServicesWhateverIsCut) {
  network->cut({{0, 1}, {1, 0}, {0, kClients}});
  network->take_line(0, R"({"src":"n1","dest":"lin-tso","body":{"type":"ts","msg_id":4}})");
  run();
  EXPECT_THAT(seen, ElementsAre("0 n1 ts_ok ts=0"));
}

// A node that was killed is started again while other faults last.
TEST_F(NetworkTest, TellsANodeWhoItIsWhateverIsCut) {
  network->cut({{kClients, 0}, {0, kClients}});
  const std::string client = network->next_client();
  network->send(make_message(client, "n1", {{"type", "init"}}));
  network->send(make_message(client, "n1", {{"type", "echo"}}));
  run();
  EXPECT_THAT(seen, ElementsAre("0 n1 init"));
}

TEST_F(NetworkTest, SaysWhatIsWrongWithALine) {
  network->take_line(0, "hello");
  network->take_line(1, R"({"src":"n2","dest":"n9","body":{}})");
  const std::vector<std::string>& complaints = network->complaints();
  ASSERT_THAT(complaints, SizeIs(2));
  EXPECT_EQ(complaints[0], "n1 printed 'hello': it is not JSON");
  EXPECT_THAT(complaints[1], HasSubstr("there is no n9; nodes are n1 to n2"));
}

// A client that gave up is gone when the answer comes: that is nobody's mistake.
TEST_F(NetworkTest, AnswersMayComeTooLate) {
  const std::string client = network->next_client();
  network->take_line(0, R"({"src":"n1","dest":")" + client + R"(","body":{"type":"late"}})");
  EXPECT_THAT(network->complaints(), SizeIs(0));
}

TEST_F(NetworkTest, NodesMayBeginWithN0) {
  network = make({}, 0);
  EXPECT_THAT(network->names(), ElementsAre("n0", "n1"));
  network->take_line(0, R"({"src":"n0","dest":"n1","body":{"type":"hello"}})");
  EXPECT_THAT(seen, ElementsAre("0 n1 hello"));
  network->take_line(0, R"({"src":"n0","dest":"n2","body":{}})");
  EXPECT_THAT(network->complaints(), SizeIs(1));
}

TEST_F(NetworkTest, KeepsATraceAndCounts) {
  const ScratchDirectory directory;
  ASSERT_TRUE(network->keep_in(directory.path().string()));
  network->take_line(0, kHello);
  ASSERT_TRUE(network->finish());
  EXPECT_THAT(slurp(directory / sim::kTraceFile), HasSubstr(std::string("\"message\":") + kHello));
  EXPECT_EQ(slurp(directory / kMessagesFile),
            "{\"clients\":{\"sent\":0,\"received\":0},\"servers\":{\"sent\":1,\"received\":1},"
            "\"requests\":{},\"complaints\":[],\"complained\":0}\n");
}

}  // namespace
}  // namespace faultline::maelstrom
