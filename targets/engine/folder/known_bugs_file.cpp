#include "targets/engine/folder/known_bugs_file.hpp"

#include <fmt/format.h>

#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "targets/engine/folder/checked_json.hpp"

namespace faultline::folder {
namespace {

Release read_release(const Place& place) {
  constexpr std::string_view kExpected = R"(a version such as "3.5.16")";
  const auto text = place.text(kExpected);
  Release release = Release::in(text.value_or(""));
  if (text && release.text != *text) place.refuse(fmt::format("expected {}", kExpected));
  return release;
}

BugSigns read_signs(const Place& place) {
  constexpr std::int64_t kMaxNodes = 1'000;
  constexpr std::int64_t kMaxSeconds = 1'000'000;
  constexpr std::int64_t kMaxTimes = 1'000'000;
  Fields fields(place, "an object with the signs of the bug");
  const auto names = [&](const char* name) {
    const auto list = fields.find(name);
    return list ? list->texts("a list of names") : std::vector<std::string>();
  };
  BugSigns signs{names("kinds"),  names("identities"), names("operations"),
                 names("errors"), names("facts"),      names("workloads"),
                 names("after"),  names("settings"),   names("unless")};
  if (const auto within = fields.find("within")) {
    signs.within_seconds = within->whole(1, kMaxSeconds).value_or(0);
    if (signs.after.empty()) within->refuse(R"(expected "after" beside it)");
  }
  if (const auto min = fields.find("min-nodes"))
    signs.min_nodes = min->whole(1, kMaxNodes).value_or(1);
  if (const auto max = fields.find("max-nodes"))
    signs.max_nodes = max->whole(signs.min_nodes, kMaxNodes).value_or(1);
  signs.logged = names("logged");
  if (const auto min = fields.find("min-logged")) {
    signs.min_logged = min->whole(1, kMaxTimes).value_or(1);
    if (signs.logged.empty()) min->refuse(R"(expected "logged" beside it)");
  }
  if (place.value().is_object() && signs.kinds.empty() && signs.facts.empty()) {
    place.refuse(R"(expected "kinds" or "facts": without them every finding would fit)");
  }
  fields.refuse_unknown();
  return signs;
}

template <class Item>
std::vector<Item> read_each(Fields& fields, const char* name, Item (*read)(const Place&)) {
  std::vector<Item> all;
  if (const auto list = fields.find(name)) {
    for (const Place& item : list->items("a list")) all.push_back(read(item));
  }
  return all;
}

KnownBug read_bug(const Place& place) {
  Fields fields(place, "an object that describes a bug");
  const auto text = [](const std::optional<Place>& field) {
    return field ? field->text("a string").value_or("") : "";
  };
  KnownBug bug;
  bug.name = text(fields.need("name", "such as the number of its issue"));
  bug.about = text(fields.need("about", "what goes wrong"));
  bug.link = text(fields.find("link"));
  if (const auto since = fields.find("since")) bug.since = read_release(*since);
  bug.fixed_in = read_each(fields, "fixed-in", read_release);
  bug.not_in = read_each(fields, "not-in", read_release);
  bug.matches = read_each(fields, "matches", read_signs);
  bug.may_be = read_each(fields, "may-be", read_signs);
  if (place.value().is_object() && bug.matches.empty() && bug.may_be.empty()) {
    place.refuse(R"(expected "matches" or "may-be", with the signs of the bug)");
  }
  fields.refuse_unknown();
  return bug;
}

}  // namespace

Result<KnownBugs> parse_known_bugs(std::string text) {
  Problems problems;
  const Result<Json> json = parse_relaxed(std::move(text), problems);
  if (!json) return json.error();
  KnownBugs bugs;
  if (*json == Json::array()) return bugs;
  for (const Place& bug : Place(*json, problems).items("a list of bugs")) {
    bugs.all.push_back(read_bug(bug));
  }
  if (!problems.empty()) return Error{problems.text()};
  return bugs;
}

Result<KnownBugs> read_known_bugs(const std::filesystem::path& folder) {
  const std::filesystem::path path = folder / "known-bugs.json";
  std::error_code ignored;
  if (!std::filesystem::exists(path, ignored)) return KnownBugs();
  std::ifstream file(path);
  if (!file || !std::filesystem::is_regular_file(path, ignored)) {
    return Error{path.string() + ": it cannot be read"};
  }
  Result<KnownBugs> bugs = parse_known_bugs({std::istreambuf_iterator<char>(file), {}});
  if (!bugs) return Error{fmt::format("{}: {}", path.string(), bugs.error().message)};
  return bugs;
}

}  // namespace faultline::folder
