#include "harness/environments/virtual/holds/hold_requests.hpp"

#include "harness/environments/virtual/requests.hpp"
#include "harness/environments/virtual/supervisor.hpp"

namespace faultline {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Hold, place, length, node, from, until, stack, visit)

namespace virtual_time {
namespace {

constexpr std::size_t kMaxHoldsInAnswer = 16;

}  // namespace

void RequestedHolds::hold_thread(const Hold& hold, const std::vector<NodeId>& nodes) {
  has_asked_ = true;
  require_answer({{"do", "holds"}, {"add", hold}, {"nodes", nodes}});
}

void RequestedHolds::start_holds(const std::vector<NodeId>& nodes) {
  has_asked_ = true;
  require_answer({{"do", "holds"}, {"search", nodes}});
}

void RequestedHolds::stop_holds() {
  require_answer({{"do", "holds"}, {"end", true}});
}

std::vector<Hold> RequestedHolds::take_holds() {
  std::vector<Hold> all;
  for (bool has_more = has_asked_; has_more;) {
    const nlohmann::json some = require_answer({{"do", "holds"}, {"take", true}}).at("done");
    for (const nlohmann::json& hold : some) all.push_back(hold.get<Hold>());
    has_more = some.size() == kMaxHoldsInAnswer;
  }
  return all;
}

nlohmann::json answer_about_holds(Supervisor& supervisor, const nlohmann::json& request) {
  if (!supervisor.holds) supervisor.holds.emplace(supervisor);
  Holds& holds = *supervisor.holds;
  if (request.contains("take")) return {{"done", holds.take_done(kMaxHoldsInAnswer)}};
  if (request.contains("add")) holds.add(request["add"], request.at("nodes"));
  if (request.contains("search")) holds.begin_search(request["search"]);
  if (request.contains("survey") && supervisor.points) holds.place_points().begin_survey();
  if (request.contains("end")) holds.end();
  return nlohmann::json::object();
}

}  // namespace virtual_time
}  // namespace faultline
