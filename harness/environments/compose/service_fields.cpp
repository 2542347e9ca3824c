#include "harness/environments/compose/service_fields.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/environments/compose/texts.hpp"
#include "harness/environments/images/signal_name.hpp"

namespace faultline::compose_spec {
namespace {

using Command = std::optional<std::vector<std::string>>;

Command read_command(FieldReader& fields, const YamlNode& node) {
  if (node.is_null()) return {};
  if (!node.is_scalar()) return fields.texts(node);
  const auto command = split_command(node.text);
  if (!command) {
    fields.refuse(node, command.error().message);
    return {};
  }
  if (command->is_cut) {
    fields.add_note(node.key + " ends at its first ; & | < or >, as in Compose: no shell runs it");
  }
  return command->words;
}

void read_env_file(Reading& reading, const YamlNode& node, const Layer& layer, Service& service) {
  FieldReader& fields = reading.fields;
  if (node.is_map()) fields.check_fields(node, kEnvFileFields);
  const std::string name = fields.text(node.is_map() ? node["path"] : node);
  const auto file = host_path(reading, node, name, layer.folder);
  std::error_code ignored;
  if (!fields.flag(node["required"], true) && !exists(file, ignored)) return;
  const auto text = read_text(file);
  if (!text) return fields.refuse(node, fmt::format("{} {}", file.string(), text.error().message));
  auto all = reading.interpolator.read_assignments(*text, service.environment);
  if (!all) return fields.refuse(node, fmt::format("{}, {}", name, all.error().message));
  service.environment = std::move(*all);
}

void read_environment(Reading& reading, std::span<const Layer> layers, Service& service) {
  FieldReader& fields = reading.fields;
  Variables& variables = reading.interpolator.variables;
  Variables own;
  std::set<std::string> removed;
  for (const Layer& layer : layers) {
    for (const YamlNode& entry : fields.entries((*layer.node)["environment"], "=")) {
      if (entry.key.empty() || entry.key.find('=') != std::string::npos) {
        fields.refuse(entry, "the name of a variable must not be empty or have a =");
      }
      if (entry.is_null() && !variables.contains(entry.key)) {
        own.erase(entry.key);
        removed.insert(entry.key);
        continue;
      }
      if (entry.is_null()) reading.interpolator.used.insert(entry.key);
      own[entry.key] = entry.is_null() ? variables[entry.key] : fields.text(entry);
      if (!is_text(own[entry.key])) fields.refuse(entry, "the variable is not valid UTF-8");
    }
  }
  // An env_file can refer to the service's own variables, but the project's come first.
  const Variables of_project = variables;
  variables.insert(own.begin(), own.end());
  for (const Layer& layer : layers) {
    for (const YamlNode& node : fields.one_or_list((*layer.node)["env_file"])) {
      read_env_file(reading, node, layer, service);
    }
  }
  variables = of_project;
  for (const std::string& name : removed) service.environment.erase(name);
  for (const auto& [name, value] : own) service.environment[name] = value;
}

Command read_health_test(FieldReader& fields, const YamlNode& node) {
  if (node.is_scalar()) return std::vector<std::string>{"/bin/sh", "-c", node.text};
  std::vector<std::string> words = fields.texts(node);
  if (words.empty()) return {};
  if (words[0] == "NONE") return std::vector<std::string>();
  if (!is_among(words[0], "CMD CMD-SHELL") || words.size() == 1) {
    fields.refuse(node, "expected NONE, or CMD or CMD-SHELL and then a command");
  }
  if (words[0] == "CMD-SHELL") words.insert(words.begin() + 1, {"/bin/sh", "-c"});
  words.erase(words.begin());
  return words;
}

// Docker takes the image's value in place of a zero.
images::HealthCheck read_health(FieldReader& fields, std::span<const Layer> layers) {
  const auto field = [&](std::string_view key) -> const YamlNode& {
    return last_value(layers, "healthcheck", key);
  };
  const auto duration = [&](std::string_view key) -> std::optional<Duration> {
    if (field(key).is_null()) return {};
    const std::optional<Duration> value = parse_duration(field(key).text);
    if (!value) fields.refuse(field(key), "expected a duration such as 500ms or 1m30s");
    return value == 0 ? std::nullopt : value;
  };
  images::HealthCheck health{read_health_test(fields, field("test")),
                             duration("interval"),
                             duration("timeout"),
                             duration("start_period"),
                             duration("start_interval"),
                             fields.number(field("retries"))};
  if (health.retries == 0) health.retries.reset();
  if (fields.flag(field("disable"), false)) health.command.emplace();
  return health;
}

Restart read_restart(FieldReader& fields, std::span<const Layer> layers) {
  const YamlNode& policy = last_value(layers, "deploy", "restart_policy");
  fields.check_fields(policy, kRestartFields, "deploy.restart_policy.");
  const YamlNode& node = policy.is_null() ? last_value(layers, "restart") : policy["condition"];
  const std::string word = fields.text(node, policy.is_null() ? "no" : "any");
  if (is_among(word, "always any unless-stopped")) return Restart::always;
  if (word == "on-failure") return Restart::on_failure;
  if (word.starts_with("on-failure:")) {
    fields.note_no_effect("the limit in restart: on-failure:N");
    return Restart::on_failure;
  }
  if (!word.empty() && !is_among(word, "no none false")) {
    fields.refuse(node, policy.is_null() ? "expected no, always, on-failure or unless-stopped"
                                         : "expected none, on-failure or any");
  }
  return Restart::never;
}

void read_stopping(FieldReader& fields, std::span<const Layer> layers, Service& service) {
  constexpr Duration kMaxGracePeriod = 600 * kSecond;
  const YamlNode& signal = last_value(layers, "stop_signal");
  service.stop_signal = fields.text(signal);
  if (!service.stop_signal.empty() && images::signal_named(service.stop_signal) == 0) {
    fields.refuse(signal, "expected a signal such as SIGINT");
  }
  const YamlNode& period = last_value(layers, "stop_grace_period");
  if (period.is_null()) return;
  const std::optional<Duration> given = parse_duration(period.text);
  if (!given) return fields.refuse(period, "expected a duration such as 500ms or 1m30s");
  if (*given > kMaxGracePeriod) fields.add_note("stop_grace_period is cut to ten minutes");
  service.stop_grace_period = std::min(*given, kMaxGracePeriod);
}

// The input of a terminal does not end, even without stdin_open.
void read_input(FieldReader& fields, std::span<const Layer> layers, Service& service) {
  const bool has_terminal = fields.flag(last_value(layers, "tty"), false);
  service.keeps_input_open = fields.flag(last_value(layers, "stdin_open"), false) || has_terminal;
  if (has_terminal) {
    fields.add_note("tty only keeps the input open; without a terminal, output may be buffered");
  }
}

void read_hooks(FieldReader& fields, const YamlNode& hooks, Service& service) {
  for (const YamlNode& node : fields.list(hooks)) {
    fields.check_fields(node, kHookFields, "post_start.");
    Hook& hook = service.post_start.emplace_back();
    hook.command = read_command(fields, node["command"]).value_or(hook.command);
    if (hook.command.empty()) fields.refuse(node, "a hook needs a command");
    for (const YamlNode& entry : fields.entries(node["environment"], "=")) {
      if (!entry.is_null()) hook.environment[entry.key] = fields.text(entry);
    }
  }
}

// The value may name single faults. A service gets all of ours or none, so any of them counts.
void read_exemption(FieldReader& fields, const YamlNode& labels, Service& service) {
  for (const YamlNode& entry : fields.entries(labels, "=")) {
    if (!is_among(entry.key, "com.antithesis.exclude.faults com.antithesis.exclude_from_faults"))
      continue;
    const std::string faults = fields.text(entry);
    service.is_spared = !faults.empty() && !is_among(faults, "none false");
  }
}

}  // namespace

const YamlNode& last_value(std::span<const Layer> layers, std::string_view key,
                           std::string_view inner_key) {
  const YamlNode& outer = (*layers.back().node)[key];
  const YamlNode& value = inner_key.empty() ? outer : outer[inner_key];
  if (!value.is_null() || layers.size() == 1) return value;
  return last_value(layers.first(layers.size() - 1), key, inner_key);
}

void read_service(Reading& reading, std::span<const Layer> layers, Service& service) {
  FieldReader& fields = reading.fields;
  for (const Layer& layer : layers) {
    const YamlNode& node = *layer.node;
    fields.check_fields(node, kServiceFields);
    fields.check_fields(node["deploy"], kDeployFields, "deploy.");
    fields.check_fields(node["healthcheck"], kHealthFields);
    const YamlNode& devices = node["deploy"]["resources"]["reservations"]["devices"];
    if (!devices.children.empty()) fields.refuse(devices);
    for (const std::string& group : fields.texts(node["group_add"]))
      service.groups.push_back(group);
    read_mounts(reading, layer, service);
    read_hooks(fields, node["post_start"], service);
    for (const char* key : {"labels", "annotations"}) read_exemption(fields, node[key], service);
    if (!node["ports"].children.empty()) service.publishes_ports = true;
  }
  const YamlNode& platform = last_value(layers, "platform");
  const std::string machine = fields.text(platform);
  if (!machine.empty() && !machine.starts_with("linux/amd64") &&
      !is_among(machine, "linux amd64 x86_64 linux/x86_64")) {
    fields.refuse(platform, "only linux/amd64 is supported");
  }
  service.image = fields.text(last_value(layers, "image"));
  service.user = fields.text(last_value(layers, "user"));
  const YamlNode& working_dir = last_value(layers, "working_dir");
  service.working_dir = fields.text(working_dir);
  if (!service.working_dir.empty() && !service.working_dir.starts_with('/')) {
    fields.refuse(working_dir, "expected an absolute path");
  }
  service.entrypoint = read_command(fields, last_value(layers, "entrypoint"));
  service.command = read_command(fields, last_value(layers, "command"));
  service.health = read_health(fields, layers);
  service.restart = read_restart(fields, layers);
  read_stopping(fields, layers, service);
  read_input(fields, layers, service);
  read_environment(reading, layers, service);
  read_networks(reading, layers, service);
}

}  // namespace faultline::compose_spec
