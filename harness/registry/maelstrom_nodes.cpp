#include "harness/registry/maelstrom_nodes.hpp"

#include <functional>
#include <utility>

#include "checkers/protocols/protocols.hpp"
#include "harness/registry/maelstrom_checks.hpp"
#include "harness/registry/simulated_raft.hpp"
#include "targets/engine/folder/protocol_description.hpp"
#include "targets/maelstrom/body_tap.hpp"
#include "targets/maelstrom/maelstrom_target.hpp"
#include "targets/maelstrom/requests.hpp"

namespace faultline {
namespace {

// Replies are paired by Maelstrom's own numbers, unless the mapping names another `id`. Each node
// is told of all others by `init`, so all of them vote.
Result<messages::MessageTap::Setup> tap_of_bodies(const std::string& protocol, int nodes) {
  if (protocol.empty()) return messages::MessageTap::Setup();
  if (nodes < 2) return Error{"--protocol: it needs at least two nodes"};
  folder::Problems problems;
  Result<Json> json{boost::system::in_place_value, Json{{"name", protocol}}};
  if (protocol.starts_with('{')) json = folder::parse_relaxed(protocol, problems);
  if (!json) return Error{"--protocol: " + json.error().message};
  Json& fields = (*json)["fields"];
  if (fields.is_null() || (fields.is_object() && !fields.contains("id")))
    fields["id"] = maelstrom::kPairingField;
  const folder::Place place(*json, problems);
  for (const char* const key : {"decoder", "printed"}) {
    if (json->contains(key)) place.at(key).refuse("Maelstrom's messages are read as they are");
  }
  const auto mapping =
      std::make_shared<messages::Mapping>(folder::read_protocol(place, {}).mapping);
  if (!problems.empty()) return Error{"--protocol: " + problems.text()};
  return messages::MessageTap::Setup{
      nodes, mapping, std::bind_front(make_check_of_voters, mapping->protocol, nodes)};
}

Result<std::unique_ptr<Target>> make_nodes(const TestPlan& plan) {
  auto options = maelstrom::parse_options(plan.settings);
  if (!options) return options.error();
  const auto tap = tap_of_bodies(options->protocol, plan.nodes);
  if (!tap) return tap.error();
  return maelstrom::make_target(
      {std::move(*options), object_of(plan), rng_for(plan, kMaelstrom), *tap});
}

}  // namespace

TargetEntry maelstrom_nodes() {
  return {.name = kMaelstrom,
          .doc = "programs that speak Maelstrom's protocol",
          .make = make_nodes,
          .abilities = maelstrom::client_abilities(),
          .election = 0,  // nobody knows who leads, if anybody does
          .enclose = maelstrom::enclose,
          .check_run = check_maelstrom_run};
}

}  // namespace faultline
