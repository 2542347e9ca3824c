#include "targets/folder/description.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/core/fault_kinds.hpp"
#include "harness/core/tools/utf8.hpp"
#include "targets/folder/description_parts.hpp"

namespace faultline::folder {
namespace {

constexpr std::int64_t kMostNodes = 99;

bool is_name(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.';
  });
}

std::vector<Choice> read_settings(Fields& fields) {
  std::vector<Choice> settings;
  const auto place = fields.find("settings");
  if (!place) return settings;
  for (const auto& [name, value] :
       Fields(*place, R"(an object such as {"reads": {"choices": ["log", "local"]}})").all()) {
    if (!is_name(name)) value.refuse("a name of letters, digits, '-', '_' and '.' is expected");
    Choice setting;
    setting.name = name;
    Fields field(value, R"({"choices": [...]})");
    if (const auto about = field.find("about")) setting.about = about->text("a line").value_or("");
    if (const auto choices = field.need("choices", "the values it may have, the default first")) {
      setting.values = choices->texts("a list of texts, the default first");
    }
    for (const std::string& choice : setting.values) {
      if (choice.find_first_of(", ") != choice.npos) value.refuse("a choice has no comma or blank");
    }
    if (const auto drawn = field.find("drawn")) setting.drawn = drawn->flag().value_or(false);
    field.refuse_unknown();
    if (setting.values.empty()) setting.values.emplace_back();  // it was refused
    settings.push_back(std::move(setting));
  }
  return settings;
}

void read_environment(Fields& fields, const DescriptionParts& parts, TargetDescription& target) {
  const auto place = fields.find("environment");
  if (!place) return;
  for (const auto& [name, value] :
       Fields(*place, R"(an object such as {"LEVEL": "debug"})").all()) {
    if (name.empty() || name.find('=') != name.npos) value.refuse("this is no variable's name");
    if (!value.value().is_string()) {
      value.refuse("expected a text");
      continue;
    }
    target.environment.emplace_back(
        name, parts.text(value, value.value().get<std::string>(), names_of_nodes()));
  }
}

Ready read_ready(const Place& place, const DescriptionParts& parts) {
  Ready ready;
  Fields fields(place, R"({"http": URL}, {"tcp": PORT}, {"log": TEXT} or {"run": [...]})");
  ready.asked = parts.question(place, fields, names_of_nodes());
  if (const auto port = fields.find("tcp")) {
    constexpr std::int64_t kMostPorts = 65'535;
    ready.port = static_cast<std::uint16_t>(port->whole(1, kMostPorts).value_or(0));
  }
  if (const auto log = fields.find("log")) ready.log = log->text("a part of a line").value_or("");
  fields.refuse_unknown();
  const bool says_how = place.value().is_object() && !place.value().empty();
  if (place.value().is_object() && !says_how) place.refuse("it does not say how to find out");
  return ready;
}

// 'leader' or 'contents', with the name of the number that belongs to it. The field 'always' is
// read into `always`, unless that is null.
Question read_question(const Place& place, const char* number, const DescriptionParts& parts,
                       Command* always = nullptr) {
  Fields fields(place, R"({"http": URL, "json": POINTER} or {"run": [...]})");
  Question question = parts.question(place, fields, names_of_nodes());
  if (const auto json = fields.find("json")) question.json = parts.pointer(*json);
  if (const auto found = fields.find(number)) question.number = parts.pointer(*found);
  if (const auto found = always == nullptr ? std::nullopt : fields.find("always")) {
    *always = parts.command(*found, {"target", "cache"});
  }
  fields.refuse_unknown();
  if (place.value().is_object() && !place.value().contains("run") &&
      !place.value().contains("http")) {
    place.refuse("it does not say whom to ask: 'run' or 'http'");
  }
  return question;
}

Members read_members(const Place& place, const DescriptionParts& parts) {
  const Names names = with(names_of_nodes(), {"member", "member_index", "member_address"});
  Members members;
  Fields fields(place, R"({"list": {...}, "add": [...], "remove": [...]})");
  if (const auto list = fields.need("list", "how a node tells who the members are")) {
    Fields asking(*list, R"({"http": URL, "json": POINTER} or {"run": [...]})");
    members.list = parts.question(*list, asking, names_of_nodes());
    if (const auto json = asking.find("json")) members.list.json = parts.pointer(*json);
    asking.refuse_unknown();
  }
  const auto command = [&](const char* name, const char* what) {
    const auto found = fields.need(name, what);
    return found ? parts.command(*found, names) : Command();
  };
  members.add = command("add", "the command that makes {member} one");
  members.remove = command("remove", "the command after which {member} is none");
  if (const auto lead = fields.find("lead")) members.lead = parts.command(*lead, names);
  fields.refuse_unknown();
  return members;
}

// The field is used when a run is judged, from the run's own copy of the file.
void check_may_stay_down(const Place& place) {
  if (place.value().is_boolean()) return;
  std::vector<std::string_view> known;
  for (const FaultKind& kind : fault_kinds()) known.push_back(kind.name);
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
    return found ? found->texts("a list of texts, each a part of a line of the log")
                 : std::vector<std::string>();
  };
  rules.log = texts("log");
  rules.ignore = texts("ignore");
  fields.refuse_unknown();
  if (place.value().is_object() && place.value().empty()) place.refuse("it names no text");
  return rules;
}

TargetDescription read_target(const Place& all, const std::filesystem::path& folder,
                              std::span<const KnownWorkload> workloads) {
  TargetDescription target;
  Fields fields(all, "an object: { ... }");
  (void)fields.find("$schema");  // for editors
  if (const auto about = fields.find("about")) target.about = about->text("a line").value_or("");
  target.settings = read_settings(fields);
  const auto install = fields.find("install");
  const DescriptionParts parts(folder, target.settings, install.has_value());
  if (install) target.install = parts.command(*install, names_of_nodes());
  if (const auto start = fields.need("start", "the command that runs a node")) {
    target.start = parts.command(*start, names_of_nodes());
  }
  if (const auto restart = fields.find("restart")) {
    target.restart = restart->flag().value_or(false);
  }
  if (const auto failures = fields.find("failures")) target.failures = read_failures(*failures);
  if (const auto allowed = fields.find("may_stay_down")) check_may_stay_down(*allowed);
  if (const auto nodes = fields.find("nodes")) {
    target.nodes = static_cast<int>(nodes->whole(1, kMostNodes).value_or(0));
  }
  read_clients(fields, parts, workloads, target);
  if (const auto ready = fields.find("ready")) target.ready = read_ready(*ready, parts);
  if (const auto leader = fields.find("leader")) {
    target.leader = read_question(*leader, "term", parts);
  }
  if (const auto contents = fields.find("contents")) {
    target.contents = read_question(*contents, "position", parts, &target.invariant);
  }
  read_environment(fields, parts, target);
  if (const auto packages = fields.find("packages")) {
    target.packages = packages->texts(R"(names of Debian packages: ["redis-server"])");
  }
  if (const auto version = fields.find("version")) {
    target.version = parts.command(*version, {"target", "version"});
  }
  read_versions(fields, parts, target);
  if (const auto members = fields.find("members")) target.members = read_members(*members, parts);
  fields.refuse_unknown();
  return target;
}

}  // namespace

Result<TargetDescription> read_description(const std::string& text,
                                           const std::filesystem::path& folder,
                                           std::span<const KnownWorkload> workloads) {
  Problems problems;
  const auto document = parse_relaxed(text, problems);
  if (!document) return document.error();
  TargetDescription target = read_target(Place(*document, problems), folder, workloads);
  if (!problems.empty()) return Error{problems.text()};
  return target;
}

}  // namespace faultline::folder
