// Reads the fields of a description that say how clients get in: 'setup' with its secrets, and
// 'tls'.
#include <fmt/format.h>

#include "targets/engine/folder/description_parts.hpp"

namespace faultline::folder {
namespace {

constexpr const char* kStepForm =
    R"(a command, or {"run": [...], "take": {"token": "/root_token"}})";

SetupStep read_setup_step(const Place& place, const DescriptionParts& parts) {
  if (!place.value().is_object()) return {parts.command(place, names_of_nodes())};
  SetupStep step;
  Fields fields(place, kStepForm);
  if (const auto run = fields.need("run", "the command"))
    step.command = parts.command(*run, names_of_nodes());
  if (const auto on = fields.find("on")) {
    step.is_on_all = on->value() == Json("all");
    if (!step.is_on_all && on->value() != Json("first")) on->refuse(R"(expected "first" or "all")");
  }
  if (const auto take = fields.find("take")) {
    for (const auto& [name, from] : Fields(*take, R"({"token": "/root_token"})").all()) {
      check_name(name, from);
      step.take[name] = from.value() == Json("") ? "" : parts.pointer(from);
    }
    if (step.is_on_all) take->refuse("a secret has one value, so it cannot be taken on all nodes");
  }
  fields.refuse_unknown();
  return step;
}

// Looks for `take` in the steps of a setup, or in a login.
void add_taken_names(const Json& json, Names& names) {
  for (std::size_t i = 0; json.is_array() && i < json.size(); ++i) add_taken_names(json[i], names);
  if (!json.contains("take") || !json.at("take").is_object()) return;
  for (const auto& taken : json.at("take").items()) names.push_back(taken.key());
}

}  // namespace

Names names_of_secrets(const Json& target) {
  const auto part = [](const Json& json, const char* name) {
    return json.contains(name) ? json.at(name) : Json();
  };
  Names names;
  add_taken_names(part(target, "setup"), names);
  for (const Json& role : part(target, "roles")) add_taken_names(part(role, "setup"), names);
  const Json login = part(part(target, "api"), "login");
  add_taken_names(login, names);
  if (!login.is_null() && !login.contains("take")) names.emplace_back("token");
  return names;
}

std::vector<SetupStep> read_setup(const Place& place, const DescriptionParts& parts) {
  const Json& json = place.value();
  if (!json.is_array() || json.empty() || !json.front().is_structured())
    return {read_setup_step(place, parts)};
  std::vector<SetupStep> steps;
  for (const Place& item : place.items("commands")) steps.push_back(read_setup_step(item, parts));
  return steps;
}

api::TlsFiles read_tls(const Place& place, const DescriptionParts& parts) {
  api::TlsFiles files;
  if (place.value().is_boolean()) return files;
  Fields fields(place,
                R"(true, or {"ca": "ca.pem", "certificate": "client.pem", "key": "key.pem"})");
  const auto source = [&](const char* name) -> std::string {
    constexpr std::string_view kFolder = "{target}/";
    const auto found = fields.find(name);
    std::string text = found ? found->text("a PEM file in the target's folder").value_or("") : "";
    if (text.empty()) return text;
    if (text.starts_with(kFolder)) text.erase(0, kFolder.size());
    (void)parts.text(*found, text, {"secret"});
    if (text.starts_with("{secret:")) return text;
    std::error_code ignored;
    if (!parts.installs() && !is_regular_file(parts.folder() / text, ignored))
      found->refuse(fmt::format("there is no {} in {}", text, parts.folder().string()));
    return parts.folder() / text;
  };
  files.authority = source("ca");
  files.certificate = source("certificate");
  files.key = source("key");
  if (files.key.empty()) files.key = files.certificate;
  if (files.certificate.empty() && !files.key.empty()) place.refuse("'key' needs 'certificate'");
  if (const auto name = fields.find("name"))
    files.server_name = name->text("the name in the nodes' certificates").value_or("");
  fields.refuse_unknown();
  return files;
}

}  // namespace faultline::folder
