#include "targets/engine/folder/description.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/tools/utf8.hpp"
#include "targets/engine/api/api_description.hpp"
#include "targets/engine/folder/description_parts.hpp"
#include "targets/engine/folder/protocol_description.hpp"

namespace faultline::folder {
namespace {

// {"quick": "100", "usual": "5000"}: each choice stands for a text.
void read_choices(const Place& place, Choice& setting) {
  if (!place.value().is_object()) {
    setting.values = place.texts("a list of strings, the default first");
    return;
  }
  for (const auto& [choice, text] : Fields(place, "").all()) {
    if (choice.empty() || !text.value().is_string()) {
      text.refuse("expected the name of a choice, and the text that it stands for");
      continue;
    }
    setting.values.push_back(choice);
    setting.texts[choice] = text.value().get<std::string>();
  }
  if (place.value().empty()) place.refuse("expected at least one choice");
}

// The choices of a range are its default, its two ends, and two numbers between them. Those are
// spaced by ratio, since 10 and 100 differ as much as 100 and 1000 do.
void read_range(const Place& place, const std::optional<Place>& standard, Choice& setting) {
  constexpr std::int64_t kMax = std::int64_t{1} << 53;
  if (!place.value().is_array() || place.value().size() != 2)
    return place.refuse("expected the least and the greatest value, such as [1, 1000]");
  const std::int64_t least = place.at(0).whole(-kMax, kMax).value_or(0);
  const std::int64_t most = place.at(1).whole(least, kMax).value_or(least);
  setting.range = {least, most};
  const double ratio = std::cbrt(static_cast<double>(most - least + 1));
  for (const std::int64_t number : {standard ? standard->whole(least, most).value_or(least) : least,
                                    least, most, least - 1 + std::int64_t{std::llround(ratio)},
                                    least - 1 + std::int64_t{std::llround(ratio * ratio)}}) {
    if (std::ranges::count(setting.values, std::to_string(number)) == 0)
      setting.values.push_back(std::to_string(number));
  }
}

std::vector<Choice> read_settings(Fields& fields) {
  std::vector<Choice> settings;
  const auto place = fields.find("settings");
  if (!place) return settings;
  for (const auto& [name, value] :
       Fields(*place, R"(an object such as {"reads": {"choices": ["log", "local"]}})").all()) {
    check_name(name, value);
    Choice setting;
    setting.name = name;
    Fields field(value, R"({"choices": [...]})");
    if (const auto about = field.find("about")) setting.about = about->text("a line").value_or("");
    const auto range = field.find("range");
    const auto standard = field.find("default");
    if (standard && !range) standard->refuse("it needs 'range'; the first choice is the default");
    if (range) {
      read_range(*range, standard, setting);
      if (const auto choices = field.find("choices")) choices->refuse("it cannot go with 'range'");
    } else if (const auto choices =
                   field.need("choices", "the values it may have, the default first")) {
      read_choices(*choices, setting);
    }
    for (const std::string& choice : setting.values) {
      if (choice.find_first_of(", ") != std::string::npos)
        value.refuse("a choice must not contain a comma or a space");
    }
    if (const auto drawn = field.find("drawn")) setting.drawn = drawn->flag().value_or(false);
    if (const auto in_scenarios = field.find("in_scenarios"))
      setting.in_scenarios = in_scenarios->flag().value_or(true);
    field.refuse_unknown();
    if (setting.values.empty()) setting.values.emplace_back();  // it was refused
    settings.push_back(std::move(setting));
  }
  return settings;
}

SnapshotSign read_snapshot(const Place& place, const std::vector<Choice>& settings) {
  SnapshotSign sign;
  Fields fields(place, R"({"log": "saved a snapshot", "set": ["snapshots=frequent"]})");
  if (const auto log = fields.need("log", "what a node logs when it takes a snapshot"))
    sign.line = log->text("a part of a line").value_or("");
  if (const auto set = fields.find("set")) sign.settings = read_chosen_settings(*set, settings);
  fields.refuse_unknown();
  return sign;
}

std::string read_environment(const Place& place) {
  if (place.value() == Json("virtual") || place.value() == Json("local")) return place.value();
  place.refuse(R"(expected "virtual" or "local")");
  return "";
}

Timeouts read_timeouts(const Place& place, const DescriptionParts& parts) {
  Timeouts timeouts;
  Fields fields(place, R"(seconds, such as {"answer": 5, "start": 300, "recovery": 60})");
  if (const auto found = fields.find("answer")) timeouts.answer = parts.seconds(*found);
  if (const auto found = fields.find("start")) timeouts.start = parts.seconds(*found);
  if (const auto found = fields.find("recovery")) timeouts.recovery = parts.seconds(*found);
  fields.refuse_unknown();
  return timeouts;
}

std::vector<Template> read_shared(const Place& place, const DescriptionParts& parts) {
  std::vector<Template> folders;
  for (const Place& folder : place.items(R"(a list of folders, such as ["{target}/out"])")) {
    folders.push_back(
        parts.text(folder, folder.text("the path of a folder").value_or(""), {"target"}));
  }
  return folders;
}

Members read_members(const Place& place, const DescriptionParts& parts,
                     const TargetDescription& target) {
  const Names names = with(names_of_nodes(), {"member", "member_index", "member_address"});
  Members members;
  Fields fields(place, R"({"list": {...}, "add": [...], "remove": [...]})");
  const auto question = [&](const Place& list, const char* function) {
    Fields asking(list, R"({"http": URL, "json": POINTER} or {"run": [...]})");
    Question read = parts.question(list, asking, function, target.clients);
    if (const auto json = asking.find("json")) read.json = parts.pointer(*json);
    asking.refuse_unknown();
    return read;
  };
  if (const auto list = fields.need("list", "how to ask a node for the list of members"))
    members.list = question(*list, "members");
  if (const auto list = fields.find("learners")) members.learners = question(*list, "learners");
  const auto command = [&](const char* name, const char* what) {
    const auto found = fields.need(name, what);
    return found ? parts.command(*found, names) : Command();
  };
  members.add = command("add", "the command that adds {member}");
  members.remove = command("remove", "the command that removes {member}");
  if (const auto lead = fields.find("lead")) members.lead = parts.command(*lead, names);
  if (const auto add = fields.find("add_learner")) members.add_learner = parts.command(*add, names);
  fields.refuse_unknown();
  return members;
}

// The field is used when a run is judged, from the run's own copy of the file.
void check_may_stay_down(const Place& place, const TargetDescription& target) {
  if (place.value().is_boolean()) return;
  std::vector<std::string_view> known;
  for (const FaultKind& kind : fault_kinds()) known.push_back(kind.name);
  for (const FaultDescription& own : target.faults) {
    if (!has_built_in_nemesis(own.name)) known.push_back(own.name);
  }
  for (const std::string& name : place.texts(R"(true, or nemeses such as ["disk-corruption"])")) {
    if (std::ranges::count(known, name) > 0) continue;
    place.refuse(fmt::format("there is no nemesis '{}'; there are: {}", printable(name),
                             fmt::join(known, ", ")));
  }
}

FailureRules read_failures(const Place& place) {
  FailureRules rules;
  Fields fields(place, R"({"log": [TEXT, ...], "ignore": [TEXT, ...]})");
  const auto texts = [&](const char* name) {
    const auto found = fields.find(name);
    return found ? found->texts("a list of strings, each a part of a line of the log")
                 : std::vector<std::string>();
  };
  rules.log = texts("log");
  rules.ignore = texts("ignore");
  fields.refuse_unknown();
  if (place.value().is_object() && place.value().empty()) place.refuse("it names no text");
  return rules;
}

// Reads the condition of an entry such as "power-failures if sync=always".
void add_conditional(const Place& place, const Hardship& hardship, const std::string& condition,
                     const std::vector<Choice>& settings, Survival& survival) {
  if (hardship.name == kKills || hardship.name == kMinorityDown ||
      hardship.name == kPartialPartitions) {
    return place.refuse(fmt::format("'{}' cannot depend on a setting", hardship.name));
  }
  for (const Choice& setting : settings) {
    for (const std::string& choice : setting.values) {
      if (setting.drawn || condition != fmt::format("{}={}", setting.name, choice)) continue;
      for (const std::string& ingredient : hardship.ingredients) {
        survival.conditional.push_back({ingredient, condition, choice == setting.values.front()});
      }
      return;
    }
  }
  place.refuse(fmt::format("'{}': expected NAME=CHOICE of a setting that is not drawn",
                           printable(condition)));
}

Survival read_survival(const Place& place, const std::vector<Choice>& settings) {
  std::vector<std::string> names;
  if (!place.value().is_array() || !place.value().empty()) {
    names = place.texts(R"(a list such as ["kills", "power-failures"])");
  }
  const bool has_kills = std::ranges::count(names, kKills) > 0;
  Survival survival;
  std::vector<std::string_view> known;
  for (const Hardship& hardship : hardships()) {
    known.push_back(hardship.name);
    const bool is_named = std::erase(names, hardship.name) > 0;
    const std::string start = hardship.name + " if ";
    const auto has_condition = [&](const std::string& name) { return name.starts_with(start); };
    for (const std::string& name : names) {
      if (!has_condition(name)) continue;
      add_conditional(place, hardship, name.substr(start.size()), settings, survival);
    }
    const bool is_conditional = std::erase_if(names, has_condition) > 0;
    if ((is_named || is_conditional) && hardship.needs_kills && !has_kills) {
      place.refuse(
          fmt::format("'{}' needs 'kills', since it is tested by killing nodes", hardship.name));
    }
    if (is_conditional && !is_named) continue;
    std::vector<std::string>& list = is_named ? survival.promised : survival.excluded;
    list.insert(list.end(), hardship.ingredients.begin(), hardship.ingredients.end());
  }
  for (const std::string& name : names) {
    place.refuse(fmt::format("'{}' is not one of: {}", printable(name), fmt::join(known, ", ")));
  }
  return survival;
}

void add_secrets(const Place& all, DescriptionParts& parts) {
  const Names secrets = names_of_secrets(all.value());
  parts.add_secrets(secrets);
  for (const std::string& name : std::set(secrets.begin(), secrets.end())) {
    if (std::ranges::count(secrets, name) > 1)
      all.refuse(fmt::format("the secret '{}' is taken twice; give one another name", name));
  }
}

void read_software(Fields& fields, const DescriptionParts& parts, TargetDescription& target) {
  if (const auto packages = fields.find("packages"))
    target.packages = packages->texts(R"(names of Debian packages: ["redis-server"])");
  if (const auto version = fields.find("version"))
    target.version = parts.command(*version, {"target", "version"});
}

TargetDescription read_target(const Place& all, const std::filesystem::path& folder,
                              std::span<const KnownWorkload> workloads, bool has_own_nodes) {
  TargetDescription target;
  Fields fields(all, "an object: { ... }");
  (void)fields.find("$schema");  // for editors
  if (const auto about = fields.find("about")) target.about = about->text("a line").value_or("");
  target.settings = read_settings(fields);
  if (const auto sign = fields.find("snapshot"))
    target.snapshot = read_snapshot(*sign, target.settings);
  const auto install = fields.find("install");
  DescriptionParts parts(folder, target.settings, install.has_value());
  if (has_own_nodes) parts.expect_images();
  add_secrets(all, parts);
  if (const auto tls = fields.find("tls"); tls && tls->value() != Json(false)) {
    target.tls = read_tls(*tls, parts);
    parts.expect_tls();
  }
  read_images(fields, parts, target);
  read_lists(fields, parts, target);
  if (install) target.install = parts.command(*install, names_of_nodes());
  if (const auto shared = fields.find("shared")) target.shared = read_shared(*shared, parts);
  if (const auto restart = fields.find("restart")) {
    target.restart = restart->flag().value_or(false);
  }
  if (const auto failures = fields.find("failures")) target.failures = read_failures(*failures);
  if (const auto faults = fields.find("faults")) target.faults = read_faults(*faults, parts);
  if (const auto allowed = fields.find("may_stay_down")) check_may_stay_down(*allowed, target);
  if (const auto survives = fields.find("survives")) {
    target.survival = read_survival(*survives, target.settings);
    if (target.survival.promises(kMinorityDown) && fields.find("roles"))
      survives->refuse(
          "'minority-down' needs nodes that are all alike, so it cannot go with 'roles'");
    if (target.survival.promises(kPartialPartitions) && !target.survival.promises(kMinorityDown))
      survives->refuse("'partial-partitions' needs 'minority-down', since it promises more");
  }
  read_clients(fields, parts, workloads, target);
  read_nodes(fields, parts, target);
  const auto sync = fields.find("sync");
  target.states_sync = sync.has_value();
  if (sync) target.sync = parts.flag(*sync);
  if (const auto limits = fields.find("timeouts")) target.timeouts = read_timeouts(*limits, parts);
  if (const auto keeps = fields.find("keep_clients")) {
    target.keeps_clients = keeps->flag().value_or(false);
  }
  if (const auto one = fields.find("one_key")) target.has_one_key = one->flag().value_or(false);
  if (const auto name = fields.find("env")) target.usual_environment = read_environment(*name);
  read_software(fields, parts, target);
  read_versions(fields, parts, target);
  if (const auto members = fields.find("members"))
    target.members = read_members(*members, parts, target);
  if (const auto protocol = fields.find("protocol")) {
    ProtocolDescription read = read_protocol(*protocol, folder);
    target.protocol = std::move(read.mapping);
    if (read.decoder) target.decoder = parts.command(*read.decoder, {"target", "cache"});
    if (uses_placeholder(target.decoder, "set"))
      read.decoder->refuse("the decoder is the same for all settings, so {set:...} has no value");
  }
  if (const auto api = fields.find("api")) read_api(*api, parts, target);
  if (const auto paths = fields.find("coverage"))
    target.covered_paths = paths->texts(R"(parts of paths, such as ["src/", "!_generated"])");
  check_images(all, target);
  fields.refuse_unknown();
  return target;
}

}  // namespace

std::vector<std::string> read_chosen_settings(const Place& place,
                                              const std::vector<Choice>& settings) {
  std::vector<std::string> chosen = place.texts(R"(settings, such as ["snapshots=frequent"])");
  for (const std::string& text : chosen) {
    const std::size_t equals = text.find('=');
    const auto setting = std::ranges::find(settings, text.substr(0, equals), &Choice::name);
    if (setting == settings.end() ||
        !Setting{.values = {setting->values.begin(), setting->values.end()},
                 .range = setting->range}
             .allows(text.substr(equals + 1)))
      place.refuse(fmt::format("'{}' is not a choice of one of the 'settings'", printable(text)));
  }
  return chosen;
}

const std::string& text_of_setting(const TargetDescription& target, const Settings& settings,
                                   const std::string& name) {
  return std::ranges::find(target.settings, name, &Choice::name)->text_of(settings.text(name));
}

Result<TargetDescription> read_description(const std::string& text,
                                           const std::filesystem::path& folder,
                                           std::span<const KnownWorkload> workloads,
                                           bool has_own_nodes) {
  Problems problems;
  const auto document = parse_relaxed(text, problems);
  if (!document) return document.error();
  TargetDescription target =
      read_target(Place(*document, problems), folder, workloads, has_own_nodes);
  // After a mistake some fields have not been read, so their placeholders would seem unfilled.
  if (problems.empty()) refuse_unfilled_placeholders(Place(*document, problems));
  if (!problems.empty()) return Error{problems.text()};
  return target;
}

std::shared_ptr<const messages::Mapping> mapping_of(const TargetDescription& description,
                                                    const std::string& folder,
                                                    const std::string& cache) {
  if (!description.protocol) return nullptr;
  const auto mapping = std::make_shared<messages::Mapping>(*description.protocol);
  const auto value = [&](const Placeholder& placeholder, Quoting) {
    return placeholder.name == "cache" ? cache : folder;
  };
  for (const Template& word : description.decoder) mapping->decoder.push_back(word.fill(value));
  return mapping;
}

}  // namespace faultline::folder
