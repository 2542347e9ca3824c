// targets/target.schema.json says the same as the code that reads the file.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>

#include "targets/engine/folder/description.hpp"
#include "tests/paths.hpp"

namespace faultline::folder {
namespace {

using nlohmann::json;
using Names = std::set<std::string>;

json schema() {
  std::ifstream file(source_root() + "/targets/target.schema.json");
  return json::parse(file);
}

// The names that the reader knows in the object at that place, as it tells whoever misspells one.
Names names_read_at(const json::json_pointer& place) {
  const std::string nonsense = "qqqqqqqqqqqq";
  json document;
  document[place / nonsense] = 1;
  const std::vector<KnownWorkload> workloads{{"register", {"register", {Symbol::of("read")}}}};
  const auto read = read_description(document.dump(), "/nowhere", workloads);
  std::istringstream lines(read ? "" : read.error().message);
  for (std::string line; std::getline(lines, line);) {
    constexpr std::string_view kList = "there are: ";
    if (line.find(", " + (place / nonsense).to_string() + ": ") == line.npos) continue;
    std::istringstream list(line.substr(line.find(kList) + kList.size()));
    Names names;
    for (std::string name; list >> name;) {
      names.insert(name.substr(0, name.find(',')));
    }
    return names;
  }
  ADD_FAILURE() << "nobody minds " << nonsense << " at " << place << ": " << document;
  return {};
}

TEST(TargetSchema, HasTheNamesThatTheReaderKnows) {
  const json definitions = schema().at("$defs");
  const std::pair<const char*, const char*> places[] = {{"target", ""},
                                                        {"setting", "/settings/a"},
                                                        {"ready", "/ready"},
                                                        {"role", "/roles/a"},
                                                        {"list", "/lists/a"},
                                                        {"timeouts", "/timeouts"},
                                                        {"failures", "/failures"},
                                                        {"leader", "/leader"},
                                                        {"contents", "/contents"},
                                                        {"version", "/versions/a"},
                                                        {"upgrade", "/upgrade"},
                                                        {"members", "/members"},
                                                        {"question", "/members/list"},
                                                        {"fault", "/faults/a"},
                                                        {"first", "/client/http/read/first"},
                                                        {"take", "/client/http/read/first/take/a"},
                                                        {"outcomes", "/client/http/read/outcomes"},
                                                        {"call", "/client/http/read"}};
  for (const auto& [definition, place] : places) {
    Names in_schema;
    for (const auto& [name, value] : definitions.at(definition).at("properties").items()) {
      in_schema.insert(name);
    }
    EXPECT_EQ(names_read_at(json::json_pointer(place)), in_schema) << definition;
    EXPECT_EQ(definitions.at(definition).at("additionalProperties"), false) << definition;
  }
}

// A workload of the user's own has functions that nobody else knows.
TEST(TargetSchema, HttpClientsMayHaveAnyFunction) {
  const json client = schema().at("$defs").at("client").at("anyOf").at(1);
  const json others = client.at("properties").at("http").at("additionalProperties");
  ASSERT_TRUE(others.is_object()) << others;
  EXPECT_EQ(others.at("$ref"), "#/$defs/call");
}

// What the schema requires the reader misses, too.
TEST(TargetSchema, RequiresWhatTheReaderNeeds) {
  const json definitions = schema().at("$defs");
  const std::pair<const char*, const char*> places[] = {{"target", ""},
                                                        {"setting", "/settings/a"},
                                                        {"members", "/members"},
                                                        {"call", "/client/http/read"}};
  for (const auto& [definition, place] : places) {
    json document = json::object();
    document[json::json_pointer(place)] = json::object();
    const std::vector<KnownWorkload> workloads{{"register", {"register", {Symbol::of("read")}}}};
    const auto read = read_description(document.dump(), "/nowhere", workloads);
    ASSERT_FALSE(read.has_value());
    const json& rules = definitions.at(definition);
    for (const json& name : rules.value("then", rules).at("required").get<std::vector<json>>()) {
      const std::string line = (*place == '\0' ? "/" : place) + std::string(": '") +
                               name.get<std::string>() + "' is missing";
      EXPECT_THAT(read.error().message, testing::HasSubstr(line));
    }
  }
}

}  // namespace
}  // namespace faultline::folder
