// The workloads that a description states itself: their operations, and how they are judged.
#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <optional>
#include <set>
#include <sstream>
#include <system_error>

#include "harness/core/test_commands.hpp"
#include "harness/core/tools/utf8.hpp"
#include "targets/engine/folder/description_parts.hpp"

namespace faultline::folder {
namespace {

constexpr std::int64_t kMostWeight = 1'000'000;
constexpr std::int64_t kMostNumber = std::int64_t{1} << 53;  // as far as all languages read it
constexpr const char* kHowValues =
    R"(a value is a number, a string, a boolean, null, a list, {"from": 1, "to": 5}, )"
    R"({"any": [...]}, {"unique": true} or {"object": {...}})";

DrawnValue read_value(const Place& place);

std::vector<DrawnValue> read_parts(const Place& list) {
  std::vector<DrawnValue> parts;
  for (std::size_t i = 0; i < list.value().size(); ++i) parts.push_back(read_value(list.at(i)));
  return parts;
}

DrawnValue read_object(const Place& place) {
  DrawnValue drawn{.kind = DrawnValue::Kind::object};
  std::vector<std::string> names;
  if (!place.value().is_object()) {
    place.refuse(R"(expected the members and their values, such as {"amount": {"any": [1, 2]}})");
    return drawn;
  }
  for (const auto& member : place.value().items()) {
    names.push_back(member.key());
    drawn.parts.push_back(read_value(place.at(member.key())));
  }
  drawn.as_object = [names](const Value::List& values) {
    Json object = Json::object();
    for (std::size_t i = 0; i < names.size(); ++i) object[names[i]] = to_json(values[i]);
    return any_value(object).value();
  };
  return drawn;
}

DrawnValue read_drawn(const Place& place) {
  DrawnValue drawn;
  Fields fields(place, "");
  if (const auto any = fields.find("any")) {
    drawn.kind = DrawnValue::Kind::choice;
    if (any->value().is_array()) drawn.parts = read_parts(*any);
    if (drawn.parts.empty()) any->refuse("expected a list of values, of which one is chosen");
  } else if (const auto object = fields.find("object")) {
    drawn = read_object(*object);
  } else if (const auto unique = fields.find("unique")) {
    drawn.kind = DrawnValue::Kind::unique;
    if (unique->flag() == false) unique->refuse("expected true; otherwise leave it out");
  } else {
    drawn.kind = DrawnValue::Kind::range;
    const auto from = fields.need("from", "the smallest number");
    const auto to = fields.need("to", "the largest number");
    if (from) drawn.from = from->whole(-kMostNumber, kMostNumber).value_or(0);
    if (to) drawn.to = to->whole(-kMostNumber, kMostNumber).value_or(drawn.from);
    if (drawn.to < drawn.from && to) to->refuse("it is smaller than 'from'");
  }
  fields.refuse_unknown();
  return drawn;
}

DrawnValue read_value(const Place& place) {
  if (place.value().is_object()) return read_drawn(place);
  if (place.value().is_array()) return {.kind = DrawnValue::Kind::list, .parts = read_parts(place)};
  const std::optional<Value> constant = any_value(place.value());
  if (!constant) place.refuse(kHowValues);
  return {.constant = constant.value_or(Value())};
}

StatedOperations::Operation read_operation(const Place& place) {
  StatedOperations::Operation operation;
  Fields fields(place, R"({"f": "buy", "weight": 3, "value": ...})");
  if (const auto f = fields.need("f", "the name of the function")) {
    operation.f = Symbol::of(f->text("the name of a function").value_or(""));
  }
  if (const auto weight = fields.find("weight")) {
    operation.weight = static_cast<std::uint32_t>(weight->whole(1, kMostWeight).value_or(1));
  }
  if (const auto value = fields.find("value")) operation.value = read_value(*value);
  fields.refuse_unknown();
  return operation;
}

// {"run": ["python3", "{target}/operations.py"], "functions": ["buy", "stock"]}
void read_program(const Place& place, const DescriptionParts& parts, StatedDescription& stated) {
  Fields fields(place, "");
  if (const auto run = fields.need("run", "the command that prints the operations")) {
    stated.run = parts.command(*run, {"target"});
  }
  if (const auto functions = fields.need("functions", "the functions that it uses")) {
    for (const std::string& f : functions->texts("names of functions")) {
      stated.table.operations.push_back({Symbol::of(f)});
    }
  }
  fields.refuse_unknown();
}

// Returns why the kernel would not start a script, or an empty text. It would say only that the
// script is not found.
std::string mistake_in_first_line(const std::filesystem::path& script, bool is_in_image) {
  std::array<char, 256> head{};  // the kernel reads no more of that line
  std::ifstream(script, std::ios::binary).getline(head.data(), head.size());
  const std::string line = head.data();
  if (!line.starts_with("#!")) return "";
  if (line.ends_with('\r')) return "it has Windows line endings; save it with LF alone";
  std::string interpreter;
  std::istringstream(line.substr(2)) >> interpreter;
  if (is_in_image || ::access(interpreter.c_str(), X_OK) == 0) return "";
  return fmt::format("its first line names {}, which does not exist", printable(interpreter));
}

// Returns the names of the test commands in the folder. Other files are their helpers, or what an
// editor has left behind.
std::set<std::string> commands_in(const std::filesystem::path& folder, const Place& place,
                                  bool is_in_image) {
  std::set<std::string> names;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
    const std::string name = entry.path().filename().string();
    std::error_code ignored;
    if (!test_commands::role_of(name) || name.ends_with('~') || entry.is_directory(ignored)) {
      continue;
    }
    names.insert(name);
    const std::string mistake = ::access(entry.path().c_str(), X_OK) == 0
                                    ? mistake_in_first_line(entry.path(), is_in_image)
                                    : "chmod +x makes it executable";
    if (!mistake.empty()) {
      place.refuse(fmt::format("{} cannot be run; {}", printable(name), mistake));
    }
  }
  if (error) place.refuse(fmt::format("{}: {}", printable(folder.string()), error.message()));
  return names;
}

}  // namespace

StatedDescription read_commands(const std::string& name, const Place& place,
                                const DescriptionParts& parts) {
  constexpr std::string_view kOwnFolder = "{target}";
  StatedDescription stated;
  stated.name = name;
  std::string path = place.text(R"(a folder such as "{target}/commands")").value_or("");
  if (path.empty()) return stated;
  place.mark_placeholders_filled();  // With any other placeholder the folder is not found.
  if (path.starts_with(kOwnFolder)) path.replace(0, kOwnFolder.size(), parts.folder().string());
  stated.commands = (parts.folder() / path).string();
  bool has_work = false;
  for (const std::string& command : commands_in(stated.commands, place, parts.has_images())) {
    const auto role = test_commands::role_of(command);
    has_work = has_work || test_commands::is_driver(role) || role == test_commands::Role::anytime;
    stated.table.operations.push_back({Symbol::of(command)});
  }
  stated.table.operations.push_back({test_commands::kNodesReady});
  if (!has_work) {
    place.refuse(
        "expected a program there whose name begins with parallel_driver_, serial_driver_, "
        "singleton_driver_ or anytime_");
  }
  return stated;
}

StatedDescription read_stated(const std::string& name, Fields& fields,
                              const DescriptionParts& parts) {
  StatedDescription stated;
  stated.name = name;
  const auto operations = fields.need("operations", "what clients are asked to do");
  if (operations && operations->value().is_object()) {
    read_program(*operations, parts, stated);
  } else if (operations) {
    for (const Place& each : operations->items(R"(a list such as [{"f": "buy", "value": 1}])")) {
      stated.table.operations.push_back(read_operation(each));
    }
  }
  if (const auto last = fields.find("last")) {
    for (const std::string& f : last->texts(R"(names of functions: ["stock"])")) {
      stated.table.last.push_back(Symbol::of(f));
    }
  }
  const auto model = fields.find("model");
  if (model) stated.model = parts.command(*model, {"target"});
  const auto check = model ? fields.find("check")
                           : fields.need("check", "the command that judges a run, or a 'model'");
  if (check) stated.check = parts.command(*check, {"target"});
  if (check && model) check->refuse("a workload has either a 'check' or a 'model'");
  return stated;
}

}  // namespace faultline::folder
