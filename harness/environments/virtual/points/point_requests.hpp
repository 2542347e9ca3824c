// Traps, strikes and counts as JSON, for the requests of the controller and their answers. Pure
// functions.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "harness/core/point_table.hpp"

namespace faultline {

void to_json(nlohmann::json& json, const Trap& trap);
void from_json(const nlohmann::json& json, Trap& trap);
void to_json(nlohmann::json& json, const Strike& strike);
void from_json(const nlohmann::json& json, Strike& strike);
void to_json(nlohmann::json& json, const PointCount& count);
void from_json(const nlohmann::json& json, PointCount& count);
void to_json(nlohmann::json& json, const PointVisit& visit);
void from_json(const nlohmann::json& json, PointVisit& visit);

}  // namespace faultline
