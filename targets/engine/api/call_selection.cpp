#include "targets/engine/api/call_selection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "harness/api/names.hpp"
#include "harness/core/tools/closest_name.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::folder {
namespace {

bool is_named(const api::Call& call, const std::string& pattern) {
  return api::fits_pattern(pattern, call.name) || api::fits_pattern(pattern, call.route.path) ||
         api::fits_pattern(pattern, call.route.method + " " + call.route.path);
}

void admit_streams(const Place& read, ApiDescription& api) {
  std::erase_if(api.unusable, [&](const api::UnusableCall& one) {
    if (!one.as_a_read || !is_named(*one.as_a_read, api::bare_text(read.value()))) return false;
    api.calls.push_back(*one.as_a_read);
    return true;
  });
}

}  // namespace

std::vector<Place> one_or_more(const std::optional<Place>& place) {
  if (!place || (place->value().is_array() && place->value().empty())) return {};
  return place->value().is_array() ? place->items("") : std::vector{*place};
}

std::vector<api::Call*> calls_named(const Place& place, const std::string& pattern,
                                    ApiDescription& api) {
  std::vector<api::Call*> found;
  std::vector<std::string> names;
  const auto fits = [&](const std::string& text) { return api::fits_pattern(pattern, text); };
  for (api::Call& call : api.calls) {
    if (is_named(call, pattern)) found.push_back(&call);
    names.push_back(call.name);
  }
  if (!found.empty() || std::ranges::any_of(api.unusable, fits, &api::UnusableCall::name) ||
      (api.login && is_named(api.login->call, pattern)))
    return found;
  const std::string meant = closest_name(pattern, names);
  place.refuse(fmt::format("there is no call '{}'; {}", printable(pattern),
                           meant.empty() ? "a path or a field begins with '/'"
                                         : fmt::format("did you mean '{}'?", meant)));
  return found;
}

void check_call_of(const Place& place, const std::string& field, ApiDescription& api) {
  const std::string rest = field.substr(std::min(field.find_first_of(" /"), field.size()));
  if (rest.starts_with(' ') && rest.substr(1) != "status" && rest.find_first_of("/*") != 1)
    place.refuse(R"(a field begins with '/', as in "getItem /item/age")");
  if (!field.starts_with('/') && !field.starts_with('*'))
    calls_named(place, field.substr(0, field.find(' ')), api);
}

void read_selections(Fields& fields, ApiDescription& api) {
  const auto selected = [&](const char* name) {
    std::set<api::Call*> all;
    for (const Place& item : one_or_more(fields.find(name))) {
      for (api::Call* const call : calls_named(item, item.text("a call").value_or("*"), api))
        all.insert(call);
    }
    return all;
  };
  for (const Place& item : one_or_more(fields.find("reads"))) admit_streams(item, api);
  for (api::Call* const call : selected("reads")) call->is_read = true;
  for (api::Call* const call : selected("writes")) call->is_read = false;
  for (api::Call* const call : selected("waits")) call->may_wait = true;
  for (api::Call* const call : selected("not_linearizable")) call->is_linearizable = false;
  const std::set<api::Call*> only = selected("only");
  const std::set<api::Call*> left_out = selected("leave_out");
  std::vector<api::Call> kept;
  for (api::Call& call : api.calls) {
    if ((!fields.find("only") || only.contains(&call)) && !left_out.contains(&call))
      kept.push_back(std::move(call));
  }
  api.calls = std::move(kept);
}

}  // namespace faultline::folder
