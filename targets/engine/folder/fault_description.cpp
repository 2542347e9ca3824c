// Reads the field 'faults' of a description.
#include <algorithm>
#include <cctype>

#include "harness/core/faults/fault_kinds.hpp"
#include "targets/engine/folder/description_parts.hpp"

namespace faultline::folder {
namespace {

// The name stands in lists of --nemesis, and in the functions of a history.
void check_fault_name(const std::string& name, const Place& place) {
  const auto is_allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '_';
  };
  if (name.empty() || name.front() == '-' || !std::ranges::all_of(name, is_allowed)) {
    place.refuse("expected a name of letters, digits, '-' and '_', such as step-down");
  }
  // A built-in fault is counted under the name of its nemesis, or of its function.
  const bool is_taken =
      name == "none" || std::ranges::any_of(fault_kinds(), [&](const FaultKind& kind) {
        return kind.name == name ||
               std::ranges::count(kind.blows, Symbol::of(name), &FaultFunction::f) > 0;
      });
  // Folders had these names before the nemeses did. The folder's fault takes the place of ours.
  const bool may_shadow = name == kPointNemesis || name == kWipeNemesis ||
                          name == kFileDamageNemesis || name == kSlowDiskNemesis ||
                          name == kHoldNemesis;
  if (is_taken && !may_shadow && !has_built_in_nemesis(name)) {
    place.refuse("a built-in fault has this name; choose another one");
  }
}

OwnFault::On read_on(const Place& place) {
  if (place.value() == Json("leader")) return OwnFault::On::leader;
  if (place.value() == Json("all")) return OwnFault::On::all;
  if (place.value() != Json("any")) place.refuse(R"(expected "any", "leader" or "all")");
  return OwnFault::On::any;
}

FaultDescription read_fault(const std::string& name, const Place& place,
                            const DescriptionParts& parts) {
  constexpr std::int64_t kMaxEntries = 1'000'000;
  constexpr std::int64_t kMaxSeconds = 3'600;
  check_fault_name(name, place);
  const bool is_lag = name == kLagNemesis;
  Names names = names_of_nodes();
  if (name == "compaction") names.emplace_back("kept");
  if (is_lag) names.emplace_back("entries");
  FaultDescription fault;
  fault.name = name;
  Fields fields(place, R"({"inject": [...], "heal": [...]})");
  if (const auto inject = fields.need("inject", "the command that injects the fault")) {
    fault.inject = parts.command(*inject, names);
  }
  if (const auto heal = fields.find("heal")) {
    fault.heal = parts.command(*heal, names);
    if (has_built_in_nemesis(name)) heal->refuse("this built-in nemesis needs no command to heal");
  }
  if (const auto on = fields.find("on")) {
    fault.on = read_on(*on);
    if (is_lag || name == "defragmentation")
      on->refuse("this built-in nemesis chooses its own nodes");
  }
  if (const auto role = fields.find("role")) fault.role = parts.role(*role);
  if (const auto drawn = fields.find("default")) fault.is_default = drawn->flag().value_or(false);
  fault.timeout = (is_lag ? 30 : 10) * kSecond;
  if (const auto timeout = fields.find("timeout")) {
    fault.timeout = timeout->whole(1, kMaxSeconds).value_or(0) * kSecond;
  }
  const auto entries = is_lag ? fields.need("entries", "how many missed entries force a snapshot")
                              : fields.find("entries");
  if (entries) fault.entries = entries->whole(1, kMaxEntries).value_or(0);
  if (entries && !is_lag) entries->refuse("only the fault 'lag' has this field");
  fields.refuse_unknown();
  return fault;
}

}  // namespace

std::vector<FaultDescription> read_faults(const Place& place, const DescriptionParts& parts) {
  std::vector<FaultDescription> faults;
  for (const auto& [name, value] : Fields(place, R"({"step-down": {"inject": [...]}})").all()) {
    faults.push_back(read_fault(name, value, parts));
  }
  return faults;
}

}  // namespace faultline::folder
