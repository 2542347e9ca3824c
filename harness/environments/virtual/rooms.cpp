#include "harness/environments/virtual/rooms.hpp"

#include "harness/environments/virtual/files/host_files.hpp"
#include "harness/environments/virtual/loading/answer_code.hpp"
#include "harness/environments/virtual/world_folders.hpp"

namespace faultline::virtual_time {

Loading::Loading(const WorldOptions& options)
    : pages(options.directory + "/.clock", static_cast<std::size_t>(options.nodes) + 1),
      answers_inside(options.answers_inside),
      has_shortcuts(options.has_shortcuts),
      takes_shortcuts(options.takes_shortcuts),
      known{{"", code_known_ahead()}} {
  const AnswerCode code = answer_code();
  pages.answers().function =
      ClockPages::kCodeAddress + (has_shortcuts ? code.with_shortcuts : code.without_shortcuts);
}

KnownCode& Loading::known_code(const Process& process) {
  KnownCode& code = known[process.root ? process.root->code : ""];
  code.redirects_calls = answers_inside;
  code.has_shortcuts = has_shortcuts;
  code.is_left_alone = has_idle_controller && process.index == 1;
  return code;
}

Network::Network(const WorldOptions& options, World& world)
    : links(options.nodes, sim::LinkBehaviour::of_latency(options.latency),
            Rng(options.seed).split("network")),
      exchange(world, links, options.nodes),
      hosts_file(names_of_hosts(options.nodes)) {
  exchange.latency = options.latency;
  if (options.stack == nullptr) return;
  hosts_file = stack::hosts_file(*options.stack, kClients);
  exchange.prefix = options.stack->prefix;
  exchange.set_ip(kClients, options.stack->clients_address);
  for (const stack::ServiceHost& host : options.stack->hosts)
    exchange.set_ip(host.id, host.address);
}

Files::Files(const WorldOptions& options, World& world)
    : disks_fail(options.disks_fail),
      disk(options.directory, options.power_failure, world, times) {}

void Files::move(dev_t from, dev_t to) {
  numbers.move(from, to);
  disk.move(from, to);
  times.move(from, to);
  move_keys(named_pipes, from, to);
}

void Files::renumber(dev_t device, ino_t from, ino_t to) {
  numbers.renumber(device, from, to);
  times.renumber(device, from, to);
}

bool Files::is_of_world(dev_t device) const {
  return view.keeps_changes_on(device) || is_in_memory_of_world(device);
}

Processes::Processes(const WorldOptions& options, World& world, KnownAnswers& answers)
    : alarms(world),
      scheduler(world, alarms),
      futexes(answers),
      processors(options.processors > 0
                     ? options.processors
                     : 1 + static_cast<int>(Rng(options.seed).split("processors").below(2))) {}

}  // namespace faultline::virtual_time
