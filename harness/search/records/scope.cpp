#include "harness/search/records/scope.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "harness/core/tools/utf8.hpp"
#include "harness/search/records/json_fields.hpp"

namespace faultline::sweep {
namespace {

void for_each_field_of_scope(auto& scope, auto visit) {
  visit("scenarios", scope.scenarios);
  visit("skipped", scope.skipped);
  visit("hash", scope.hash);
  visit("cases", scope.cases);
  visit("points", scope.points);
  visit("places", scope.places);
  visit("classes", scope.classes);
}

void for_each_field_of_label(auto& label, auto visit) {
  visit("scenario", label.scenario);
  visit("gentle", label.is_gentle);
  visit("case", label.number);
  if (label.number == 0) return;
  visit("point", label.point);
  visit("role", label.role);
  visit("fault", label.fault);
  visit("sequel", label.sequel);
  visit("struck", label.has_struck);
}

}  // namespace

std::string Label::text() const {
  const std::string name = scenario + (is_gentle  ? ", made gentler"
                                       : is_retry ? ", with another seed"
                                                  : "");
  if (number == 0) return printable("scenario " + name);
  return printable(fmt::format("case {} ({} at `{}` in {})", number, fault, point, name));
}

Json to_json(const Scope& scope) {
  Json json;
  for_each_field_of_scope(scope, [&json](const char* name, const auto& its) { json[name] = its; });
  json["left-out"] = scope.omissions;
  json["faults"] = scope.faults;
  return json;
}

Json to_json(const Label& label) {
  Json json;
  for_each_field_of_label(label, [&json](const char* name, const auto& its) { json[name] = its; });
  if (!label.unswept.empty()) json["unswept"] = label.unswept;
  if (label.is_retry) json["retry"] = true;
  return json;
}

Result<Scope> scope_from_json(const Json& json) {
  Scope scope;
  JsonFields fields(json);
  for_each_field_of_scope(scope, [&](const char* name, auto& its) { fields.read(name, its); });
  if (fields.has("faults")) fields.read("faults", scope.faults);
  if (fields.has("left-out")) {
    fields.read("left-out", scope.omissions);
  } else if (scope.cases > 0) {
    scope.omissions[kUncounted] = {};
  }
  if (fields.error()) return *fields.error();
  return scope;
}

Result<Label> label_from_json(const Json& json) {
  Label label;
  JsonFields fields(json);
  for_each_field_of_label(label, [&](const char* name, auto& its) { fields.read(name, its); });
  if (fields.has("unswept")) fields.read("unswept", label.unswept);
  if (fields.has("retry")) fields.read("retry", label.is_retry);
  if (fields.error()) return *fields.error();
  return label;
}

}  // namespace faultline::sweep
