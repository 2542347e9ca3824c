#include "harness/environments/virtual/points/point_requests.hpp"

#include <nlohmann/json.hpp>

namespace faultline {
namespace {

// Reads the elements of an array, in order.
template <class... Fields>
void read_array(const nlohmann::json& json, Fields&... fields) {
  std::size_t i = 0;
  (json.at(i++).get_to(fields), ...);
}

PointFault fault_at(const nlohmann::json& json) {
  return PointFault::named(json.back().get<std::string>()).value();
}

}  // namespace

void to_json(nlohmann::json& json, const Trap& trap) {
  nlohmann::json snares = nlohmann::json::array();
  for (const Trap::Snare& snare : trap.snares) {
    snares.push_back({snare.pattern, snare.is_for_new, snare.fault.name()});
  }
  json = {trap.nodes, trap.count, trap.quiet, trap.later, trap.delay, trap.counts_all_calls,
          snares};
}

void from_json(const nlohmann::json& json, Trap& trap) {
  read_array(json, trap.nodes, trap.count, trap.quiet, trap.later, trap.delay,
             trap.counts_all_calls);
  for (const nlohmann::json& snare : json.back()) {
    trap.snares.push_back({snare.at(0), fault_at(snare), snare.at(1)});
  }
}

void to_json(nlohmann::json& json, const Strike& strike) {
  json = {strike.point,    strike.node,  strike.count,       strike.delay,
          strike.previous, strike.stack, strike.fault.name()};
}

void from_json(const nlohmann::json& json, Strike& strike) {
  read_array(json, strike.point, strike.node, strike.count, strike.delay, strike.previous,
             strike.stack);
  strike.fault = fault_at(json);
}

void to_json(nlohmann::json& json, const PointVisit& visit) {
  json = {visit.node,        visit.point,       visit.time,       visit.count,    visit.ahead,
          visit.takes_space, visit.is_repeated, visit.is_between, visit.unlisted, visit.obstacle};
}

void from_json(const nlohmann::json& json, PointVisit& visit) {
  read_array(json, visit.node, visit.point, visit.time, visit.count, visit.ahead, visit.takes_space,
             visit.is_repeated, visit.is_between, visit.unlisted, visit.obstacle);
}

void to_json(nlohmann::json& json, const PointCount& count) {
  json = {count.name, count.times, count.slots, count.first, count.last};
}

void from_json(const nlohmann::json& json, PointCount& count) {
  read_array(json, count.name, count.times, count.slots, count.first, count.last);
}

}  // namespace faultline
