#include "harness/run/assertion_line.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <vector>

#include "harness/run/assertion_reader.hpp"

namespace faultline {
namespace {

using Json = nlohmann::ordered_json;

// Returns the object that the line has under this name, or null. Details that are nested so deeply
// that they could exhaust the stack are left out.
Json object_in(std::string_view line, const char* name) {
  constexpr int kDeepest = 50;
  const auto is_kept = [](int depth, Json::parse_event_t, const Json&) { return depth < kDeepest; };
  if (line.find(name) == std::string_view::npos) return {};
  const Json json = Json::parse(line.begin(), line.end(), is_kept, false);
  const Json told = json.is_object() ? json.value(name, Json()) : Json();
  return told.is_object() ? told : Json();
}

// Returns the letters of a name in lower case: "AlwaysOrUnreachable" and "always or unreachable"
// are the same.
std::string letters(const Json& name) {
  std::string text;
  if (!name.is_string()) return text;
  for (const char c : name.get_ref<const std::string&>()) {
    const auto letter = static_cast<unsigned char>(c);
    if (std::isalpha(letter) != 0) text += static_cast<char>(std::tolower(letter));
  }
  return text;
}

std::optional<AssertionKind> kind_named(std::string_view name) {
  using Kind = AssertionKind;
  static const std::map<std::string_view, Kind> kKinds{
      {"always", Kind::always},
      {"alwaysorunreachable", Kind::always_or_unreachable},
      {"sometimes", Kind::sometimes},
      {"reachable", Kind::reachable},
      {"unreachable", Kind::unreachable}};
  const auto found = kKinds.find(name);
  return found == kKinds.end() ? std::nullopt : std::optional(found->second);
}

// The SDKs tell "always" from "always or unreachable", and "reachable" from "unreachable", by
// whether the program must come there.
std::optional<AssertionKind> kind_of(const Json& told) {
  using Kind = AssertionKind;
  if (const auto shown = kind_named(letters(told.value("display_type", Json())))) return shown;
  const std::string type = letters(told.value("assert_type", Json()));
  const bool must_hit = told.value("must_hit", Json(true)) != Json(false);
  if (type == "always" && !must_hit) return Kind::always_or_unreachable;
  if (type == "reachability") return must_hit ? Kind::reachable : Kind::unreachable;
  return kind_named(type);
}

std::string place_of(const Json& told) {
  const Json location = told.value("location", Json());
  if (!location.is_object()) return "";
  const Json file = location.value("file", Json());
  const Json line = location.value("begin_line", Json());
  if (!file.is_string() || file.get_ref<const std::string&>().empty()) return "";
  const std::string path = file.get<std::string>();
  const std::string name = path.substr(path.rfind('/') + 1);
  return line.is_number_integer() ? fmt::format("{}:{}", name, line.get<std::int64_t>()) : name;
}

std::string message_of(const Json& told) {
  for (const char* field : {"message", "id"}) {
    const Json text = told.value(field, Json());
    if (text.is_string() && !text.get_ref<const std::string&>().empty()) {
      return text.get<std::string>();
    }
  }
  return "";
}

// The SDK for Python passes on whatever the program gave as the condition, such as the length of a
// list. Without an SDK 0 may as well be an exit status, so only true and false count there.
std::optional<bool> condition_of(const Json& told) {
  const auto found = told.find("condition");
  if (found == told.end()) return std::nullopt;
  if (found->is_boolean()) return found->get<bool>();
  if (!told.contains("display_type") || letters(*found) == "false") return std::nullopt;
  if (found->is_number()) return *found != 0;
  return found->is_string() ? !found->get<std::string>().empty() : !found->empty();
}

// The SDK for Go asserts that it was built with cgo, which only Antithesis's own machines need.
bool is_about_the_sdk(const Json& told) {
  static const std::vector<Json> kIds{"Go application under test compiled with CGO enabled"};
  return std::ranges::count(kIds, told.value("id", Json())) > 0;
}

// Numeric guidance has two numbers, whose difference is to grow or to shrink. Boolean guidance has
// named conditions, of which all or none are to be true.
std::optional<double> measure_of(const Json& type, const Json& data) {
  if (!data.is_object()) return std::nullopt;
  if (type == "boolean") return static_cast<double>(std::count(data.begin(), data.end(), true));
  const Json left = data.value("left", Json());
  const Json right = data.value("right", Json(0));
  if (type != "numeric" || !left.is_number() || !right.is_number()) return std::nullopt;
  return left.get<double>() - right.get<double>();
}

}  // namespace

bool AssertionLine::breaks() const {
  using Kind = AssertionKind;
  const bool is_always = kind == Kind::always || kind == Kind::always_or_unreachable;
  return is_hit && (kind == Kind::unreachable || (is_always && !holds));
}

bool AssertionLine::reaches() const {
  return is_hit && (kind != AssertionKind::sometimes || holds);
}

std::optional<AssertionLine> parse_assertion(std::string_view line) {
  const Json told = object_in(line, "antithesis_assert");
  const std::optional<AssertionKind> kind = told.is_object() ? kind_of(told) : std::nullopt;
  if (!kind || is_about_the_sdk(told)) return std::nullopt;
  AssertionLine read;
  read.kind = *kind;
  read.message = message_of(told);
  if (read.message.empty()) return std::nullopt;
  read.place = place_of(told);
  read.is_hit = told.value("hit", Json(true)) != Json(false);
  read.holds = condition_of(told).value_or(true);
  if (const Json reason = told.value("reason", Json()); reason.is_string()) read.reason = reason;
  if (const Json details = told.value("details", Json()); !details.empty()) {
    read.details = details.dump(-1, ' ', false, Json::error_handler_t::replace);
  }
  return read;
}

std::string with_readable_details(std::string_view line) {
  std::string changed(line);
  const std::size_t begin = line.find('{', line.find(R"("details")"));
  if (begin == std::string_view::npos || Json::accept(changed)) return changed;
  const std::vector<std::string> objects = AssertionReader().read(line.substr(begin));
  if (objects.empty()) return changed;
  const std::string& details = objects.front();
  changed.replace(begin, details.size(),
                  Json(details).dump(-1, ' ', false, Json::error_handler_t::replace));
  return Json::accept(changed) ? changed : std::string(line);
}

std::string mistake_in_assertion(std::string_view line) {
  const std::size_t last = line.find_last_not_of(" \t\r");
  const bool is_whole = last != std::string_view::npos && line[last] == '}';
  if (!is_whole || line.find("antithesis_assert") == std::string_view::npos) return "";
  if (!Json::accept(line.begin(), line.end())) return "it is not JSON";
  const Json told = object_in(line, "antithesis_assert");
  if (!told.is_object()) return "";  // an event that only speaks of assertions
  const std::optional<AssertionKind> kind = kind_of(told);
  if (!kind) return "its assert_type is none of those that there are";
  if (message_of(told).empty()) return "it has no message";
  const bool has_condition = kind != AssertionKind::reachable && kind != AssertionKind::unreachable;
  const bool is_hit = told.value("hit", Json(true)) != Json(false);
  if (has_condition && is_hit && !condition_of(told).has_value()) {
    return "its condition is neither true nor false";
  }
  return "";
}

std::string assertion_without_outcome(std::string_view message) {
  const Json told{{"assert_type", "always or unreachable"}, {"message", message}};
  return Json{{"antithesis_assert", told}}.dump();
}

std::optional<GuidanceLine> parse_guidance(std::string_view line) {
  const Json told = object_in(line, "antithesis_guidance");
  if (!told.is_object() || told.value("hit", Json(true)) == Json(false)) return std::nullopt;
  const std::string message = message_of(told);
  const std::optional<double> measure =
      measure_of(told.value("guidance_type", Json("numeric")), told.value("guidance_data", Json()));
  if (message.empty() || !measure || !std::isfinite(*measure)) return std::nullopt;
  const bool maximizes = told.value("maximize", Json(true)) != Json(false);
  return GuidanceLine{message, maximizes ? *measure : -*measure};
}

}  // namespace faultline
