// The wait at the head of packaging/jobs/kubernetes-job.yaml, with a kubectl that tells of
// one job.
#include <gtest/gtest.h>

#include <fstream>

#include "tests/cli/program.hpp"
#include "tests/paths.hpp"

namespace faultline {
namespace {

std::string wait_for_job() {
  std::ifstream file(source_root() + "/packaging/jobs/kubernetes-job.yaml");
  std::string commands;
  for (std::string line; std::getline(file, line) && line.starts_with('#');) {
    const std::string command = line.substr(std::min<std::size_t>(line.size(), 4));
    if (commands.empty() && !command.starts_with("until ")) continue;
    commands += command + "\n";
    if (command.find("done") != std::string::npos) break;
  }
  return commands;
}

TEST(KubernetesJob, TheWaitEndsWhateverTheVerdict) {
  constexpr int kStillWaiting = 124;
  const Program program;
  program.write("wait.sh", wait_for_job());
  const auto wait_while_it_is = [&](const std::string& conditions) {
    program.write("kubectl", "#!/bin/sh\necho " + conditions + "\n");
    return program.shell("chmod +x kubectl; PATH=\"$PWD:$PATH\" timeout 1 sh wait.sh").code;
  };
  EXPECT_EQ(wait_while_it_is("SuccessCriteriaMet Complete"), 0);
  EXPECT_EQ(wait_while_it_is("FailureTarget Failed"), 0) << "a shard is invalid";
  EXPECT_EQ(wait_while_it_is("FailureTarget"), kStillWaiting) << "others still run";
  EXPECT_EQ(wait_while_it_is(""), kStillWaiting);
}

}  // namespace
}  // namespace faultline
