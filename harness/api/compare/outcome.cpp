#include "harness/api/compare/outcome.hpp"

#include <nlohmann/json.hpp>

#include "harness/core/api_driver.hpp"

namespace faultline::api {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Sighting, node, time, value, answer)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Anomaly, kind, call, arguments, drawn_arguments, path, pointer,
                                   occasion, is_of_order, first, second)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Outcome, answers, has_data, anomalies, expired, noise)

Value Outcome::value(const Op& comparison) const {
  const nlohmann::json json = *this;
  return Value::List{occasion_of(comparison),
                     json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)};
}

std::optional<Outcome> Outcome::of(const Op& event) {
  if (!event.is_nemesis() || event.f != kCompareAnswers || event.type == OpType::invoke)
    return std::nullopt;
  const Value::List parts = event.value.items();
  if (parts.size() != 2 || !parts[1].is_text()) return std::nullopt;
  return nlohmann::json::parse(parts[1].text()).get<Outcome>();
}

}  // namespace faultline::api
