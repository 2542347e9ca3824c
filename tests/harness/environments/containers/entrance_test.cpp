#include "harness/environments/containers/entrance.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>

#include "harness/environments/linux/run_program.hpp"

namespace faultline::containers {
namespace {

// What it says in the network of the test itself, which needs no rights.
std::string said_at(const std::string& address) {
  const Entrance entrance{{"env"}};
  std::vector<std::string> argv = entrance.enter_with_script(::getpid(), address, "echo changed");
  argv.erase(argv.begin() + 1, std::find(argv.begin(), argv.end(), "sh"));
  const auto run = local::run_program(argv);
  return run ? run->output : run.error().message;
}

TEST(Entrance, NothingIsChangedInANetworkWithoutTheAddress) {
  EXPECT_EQ(said_at("127.0.0.1"), "changed\n");
  for (const char* address : {"192.0.2.1", "127.0.0", "7.0.0.1", ""}) {
    EXPECT_NE(said_at(address).find("no process here has the address"), std::string::npos)
        << address;
  }
}

}  // namespace
}  // namespace faultline::containers
