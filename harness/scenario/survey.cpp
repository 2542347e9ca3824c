#include "harness/scenario/survey.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "harness/core/nemesis_op.hpp"

namespace faultline::scenario {
namespace {

template <class AnySite, class Visit>
void for_each_field_of_site(AnySite& site, Visit visit) {
  visit("step", site.step);
  visit("since-ns", site.since);
  visit("point", site.point);
  visit("nodes", site.nodes);
  visit("count", site.count);
  visit("role", site.role);
  visit("after", site.after);
  visit("subject", site.is_subject);
  visit("needed", site.is_needed);
  visit("takes-space", site.takes_space);
  visit("repeated", site.is_repeated);
}

// A line has these fields only if they differ from their defaults.
template <class AnySite, class Visit>
void for_each_rare_field_of_site(AnySite& site, Visit visit) {
  visit("between", site.is_between);
  visit("unlisted", site.unlisted);
  visit("obstacle", site.obstacle);
}

std::string line_of(const Site& site) {
  nlohmann::ordered_json json{{"at", call_and_subject(site.point)}};
  for_each_field_of_site(site, [&json](const char* name, const auto& its) { json[name] = its; });
  for_each_rare_field_of_site(site, [&json]<class Field>(const char* name, const Field& its) {
    if (its != Field()) json[name] = its;
  });
  return json.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n";
}

std::string line_of_obstacle(std::size_t step, const PointVisit& visit) {
  const bool has_point = visit.obstacle.empty();
  return line_of({.step = step,
                  .point = visit.point,
                  .nodes = node_name(visit.node),
                  .count = has_point ? 1 + visit.unlisted : visit.count,
                  .role = {},
                  .after = {},
                  .obstacle = has_point ? kBeforeSteps : visit.obstacle});
}

}  // namespace

Result<std::vector<Site>> read_survey(std::string_view text) {
  std::vector<Site> sites;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    Site& site = sites.emplace_back();
    try {
      const auto json = nlohmann::ordered_json::parse(line);
      for_each_field_of_site(site, [&](const char* name, auto& its) { json.at(name).get_to(its); });
      for_each_rare_field_of_site(
          site, [&](const char* name, auto& its) { its = json.value(name, its); });
    } catch (const nlohmann::ordered_json::exception&) {
      site.point.clear();
    }
    if (!call_of(site.point)) return Error{"line " + std::to_string(sites.size()) + " is damaged"};
  }
  return sites;
}

void Surveyor::see(const Op& op) {
  if (is_fault_or_cure(op)) latest_fault_ = op.f;
}

void Surveyor::begin_step(std::size_t step, Time now, const Cast& cast) {
  for (const PointVisit& visit : power_.take_visits()) {
    if (cast.all().contains(visit.node) && changes_file(visit.point))
      pending_ += line_of_obstacle(step_, visit);
  }
  step_ = step;
  since_ = now;
  roles_ = cast.fixed_roles();
  leader_ = cast.leader();
}

std::string Surveyor::end_step(const Cast& cast) {
  const NodeSet up = cast.up();
  std::string lines = std::exchange(pending_, {});
  for (const PointVisit& visit : power_.take_visits()) {
    if (!cast.all().contains(visit.node)) continue;
    if (!visit.obstacle.empty()) {
      lines += line_of_obstacle(step_, visit);
      continue;
    }
    lines += line_of({.step = step_,
                      .since = since_,
                      .point = visit.point,
                      .nodes = nodes_for(visit),
                      .count = visit.count,
                      .role = role_of(visit, cast),
                      .after = latest_fault_.name(),
                      .is_subject = !latest_fault_.empty() && cast.latest().contains(visit.node),
                      .is_needed = 2 * (up.size() - up.count(visit.node)) <= cast.all().size(),
                      .takes_space = visit.takes_space,
                      .is_repeated = visit.is_repeated,
                      .is_between = visit.is_between,
                      .unlisted = visit.unlisted});
  }
  return lines;
}

// A node that is elected during a step counts as a leader, and so does one that is deposed, unless
// it has been restarted.
std::string Surveyor::role_of(const PointVisit& visit, const Cast& cast) const {
  if (step_ == 0) return "new";
  if (cast.all().size() == 1) return "alone";
  if (is_while_starting(visit.point)) return "starting";
  const bool is_restarted = cast.has_latest_started() && cast.latest().contains(visit.node);
  const bool led = leader_ && leader_->node == visit.node && !is_restarted;
  return led || (cast.leader() && cast.leader()->node == visit.node) ? "leader" : "follower";
}

// With another build or seed, another node may have the role. So the trap names a role if no other
// node of that role would spring it first.
std::string Surveyor::nodes_for(const PointVisit& visit) const {
  for (const auto& [name, nodes] : roles_) {
    if (nodes.contains(visit.node) && std::ranges::find_first_of(nodes, visit.ahead) == nodes.end())
      return name;
  }
  return node_name(visit.node);
}

}  // namespace faultline::scenario
