// Refuses placeholders in those parts of a description that are taken literally.
#include <algorithm>

#include "targets/engine/folder/description_parts.hpp"

namespace faultline::folder {
namespace {

// Other words in braces may be meant literally, as in the JSON pointer "/jobs{all}".
void refuse_placeholders_in(const std::string& text, const Place& place) {
  static const Names names =
      with(names_of_nodes(),
           {"set", "key", "process", "request", "value", "old", "new", "from", "to", "amount",
            "taken", "member", "member_index", "member_address", "kept", "entries"});
  for (const Placeholder& each : Template(text).placeholders()) {
    if (std::ranges::count(names, each.name) == 0) continue;
    place.refuse(each.text() + " is not filled in here, since this text is taken literally");
  }
}

}  // namespace

void refuse_unfilled_placeholders(const Place& place) {
  if (place.has_placeholders_filled()) return;
  const Json& value = place.value();
  if (value.is_string()) refuse_placeholders_in(value.get<std::string>(), place);
  for (std::size_t i = 0; value.is_array() && i < value.size(); ++i) {
    refuse_unfilled_placeholders(place.at(i));
  }
  if (!value.is_object()) return;
  for (const auto& [name, field] : Fields(place, "").all()) {
    if (name == "about" || name == "$schema") continue;  // Only people and editors read these.
    refuse_placeholders_in(name, field);
    refuse_unfilled_placeholders(field);
  }
}

}  // namespace faultline::folder
