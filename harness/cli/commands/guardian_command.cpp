// faultline guardian: the process under which the nodes of --env local run, or the clients of
// --env containers. Started by the program itself; of no use to a person.
#include <memory>

#include "harness/cli/commands.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/environments/linux/guardian.hpp"
#include "harness/plan/flag_values.hpp"

namespace faultline::cli {

void add_guardian_command(Command& program) {
  auto channel = std::make_shared<std::string>();
  auto directory = std::make_shared<std::string>();
  auto first_node = std::make_shared<std::string>("1");
  Command& command = program.add_command("guardian", "");
  command.group = "";  // not in --help
  command.add_value("--channel", *channel, "FD", "to the program that it guards").required = true;
  command.add_value("--on-host", *directory, "DIR", "where programs run, without namespaces");
  command.add_value("--first-node", *first_node, "N", "the number in the first node's name");
  command.run = [channel, directory, first_node] {
    set_first_node_number(static_cast<int>(parse_whole("--first-node", *first_node, 0, 1)));
    constexpr std::uint64_t kMostDescriptors = 1U << 30;
    const std::uint64_t fd = parse_whole("--channel", *channel, 0, kMostDescriptors);
    return local::guard(local::FileDescriptor(static_cast<int>(fd)), *directory);
  };
}

}  // namespace faultline::cli
