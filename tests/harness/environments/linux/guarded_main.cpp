// main() of tests and benchmarks that have a local environment in their own process: it starts the
// program that it is in again, as its guardian.
#include <gmock/gmock.h>

#include <string>
#include <string_view>

#include "tests/harness/environments/local/local_run.hpp"

int main(int argc, char** argv) {
  using namespace faultline::local;
  if (argc == 4 && std::string_view(argv[1]) == "guardian") {
    return guard(FileDescriptor(std::stoi(argv[3])));
  }
  if (argc == 6 && std::string_view(argv[1]) == "guardian") {  // --on-host DIRECTORY
    return guard(FileDescriptor(std::stoi(argv[3])), argv[5]);
  }
  if (argc == 3 && std::string_view(argv[1]) == kHold) hold(argv[2]);
  testing::InitGoogleMock(&argc, argv);
  return RUN_ALL_TESTS();
}
