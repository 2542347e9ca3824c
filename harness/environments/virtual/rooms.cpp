#include "harness/environments/virtual/rooms.hpp"

namespace faultline::virtual_time {

Loading::Loading(const WorldOptions& options)
    : pages(options.directory + "/.clock", static_cast<std::size_t>(options.nodes) + 1) {
  known_code.redirects_calls = options.answers_inside;
}

Network::Network(const WorldOptions& options, World& world)
    : links(options.nodes, sim::LinkBehaviour::of_latency(options.latency),
            Rng(options.seed).split("network")),
      exchange(world, links, options.nodes) {
  exchange.latency = options.latency;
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

Processes::Processes(const WorldOptions& options, World& world, KnownAnswers& answers)
    : alarms(world),
      scheduler(world, alarms),
      futexes(answers),
      processors(1 + static_cast<int>(Rng(options.seed).split("processors").below(2))) {}

}  // namespace faultline::virtual_time
