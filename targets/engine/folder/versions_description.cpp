// Reads the fields 'programs', 'versions' and 'upgrade' of a description.
#include "targets/engine/folder/description_parts.hpp"
#include "targets/engine/folder/roles.hpp"
#include "targets/engine/version_source.hpp"

namespace faultline::folder {
namespace {

VersionDescription read_version(const std::string& name, const Place& place,
                                const DescriptionParts& parts) {
  if (const Result<void> named = check_version_name(name); !named) {
    place.refuse(named.error().message);
  }
  VersionDescription version;
  version.name = name;
  Fields fields(place,
                R"({"folder": PATH}, {"package": FILE}, {"image": NAME} or {"prepare": [...]})");
  const auto folder = fields.find("folder");
  const auto package = fields.find("package");
  const auto prepare = fields.find("prepare");
  const auto image = fields.find("image");
  if (image) version.image = image->text("the name of an image, such as kv:2").value_or("");
  if (folder) version.path = folder->text("a path").value_or("");
  if (package) {
    version.path = package->text("the path of a .deb file").value_or(".deb");
    if (!version.path.ends_with(".deb")) package->refuse("expected the path of a .deb file");
  }
  if (version.path.find('{') != std::string::npos) {
    place.refuse(
        "a path cannot have placeholders here; a relative one begins at the target's folder");
  }
  if (prepare) version.prepare = parts.command(*prepare, {"target", "version"});
  fields.refuse_unknown();
  const int sources = (folder ? 1 : 0) + (package ? 1 : 0) + (prepare ? 1 : 0) + (image ? 1 : 0);
  if (place.value().is_object() && sources != 1) {
    place.refuse("expected one of 'folder', 'package', 'image' and 'prepare'");
  }
  return version;
}

void read_upgrade_rules(const Place& place, TargetDescription& target) {
  Fields fields(place, R"({"back": "mixed", "leader": "last", "skip": false})");
  if (const auto back = fields.find("back")) {
    if (back->value() == "mixed") {
      target.upgrade.back = UpgradeRules::Back::while_mixed;
    } else if (back->value() == "always") {
      target.upgrade.back = UpgradeRules::Back::always;
    } else if (back->value() != "never") {
      back->refuse(R"(expected "never", "mixed" or "always")");
    }
  }
  if (const auto leader = fields.find("leader")) {
    target.upgrade.leader_last = leader->value() == "last";
    if (!target.upgrade.leader_last && leader->value() != "any") {
      leader->refuse(R"(expected "any" or "last")");
    } else if (target.upgrade.leader_last && !asks_for(target, &Role::leader)) {
      leader->refuse("this needs a 'leader' in target.json");
    }
  }
  if (const auto skip = fields.find("skip")) target.skips_versions = skip->flag().value_or(true);
  fields.refuse_unknown();
}

void read_programs(const Place& place, std::vector<PackagedProgram>& programs) {
  for (const Place& item : place.items(R"(a list such as ["conda:mongodb@8.0.23"])")) {
    const std::optional<std::string> text = item.text("SOURCE:NAME@VERSION");
    if (!text) continue;
    const Result<PackagedProgram> program = parse_program(*text);
    if (!program) {
      item.refuse(program.error().message);
      continue;
    }
    for (const PackagedProgram& earlier : programs) {
      if (earlier.source != program->source || earlier.name != program->name) continue;
      item.refuse("the list has this program already");
    }
    programs.push_back(*program);
  }
}

}  // namespace

void read_versions(Fields& fields, const DescriptionParts& parts, TargetDescription& description) {
  if (const auto programs = fields.find("programs")) read_programs(*programs, description.programs);
  if (const auto releases = fields.find("releases")) {
    read_programs(*releases, description.releases);
    if (!description.programs.empty()) releases->refuse("'programs' gives the releases already");
  }
  if (const auto versions = fields.find("versions")) {
    Fields all(*versions, R"(an object such as {"1.0": {"folder": "old"}, "1.1": {...}})");
    for (const auto& [name, place] : all.all()) {
      description.versions.push_back(read_version(name, place, parts));
    }
  }
  if (const auto upgrade = fields.find("upgrade")) read_upgrade_rules(*upgrade, description);
}

}  // namespace faultline::folder
