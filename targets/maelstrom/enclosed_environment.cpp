#include "targets/maelstrom/enclosed_environment.hpp"

#include <stdexcept>

namespace faultline::maelstrom {

Powers EnclosedEnvironment::powers() {
  Powers powers = environment_->powers();
  powers.network = network_.get();
  return powers;
}

Result<void> EnclosedEnvironment::prepare(const std::string& directory) {
  const Result<void> prepared = environment_->prepare(directory);
  return prepared ? network_->keep_in(directory) : prepared;
}

void EnclosedEnvironment::reseed(std::uint64_t seed) {
  environment_->reseed(seed);
  network_->draw_from(Rng(seed).split("latency"));
}

void EnclosedEnvironment::run(Task<> main) {
  environment_->run(std::move(main));
  const Result<void> finished = network_->finish();
  if (!finished) throw std::runtime_error(finished.error().message);
}

}  // namespace faultline::maelstrom
