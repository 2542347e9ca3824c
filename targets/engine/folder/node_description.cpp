// Reads the fields of a description that say what runs on the nodes, for all of them or by role.
#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <sstream>
#include <system_error>

#include "targets/engine/folder/description_parts.hpp"
#include "targets/engine/folder/roles.hpp"

namespace faultline::folder {
namespace {

constexpr std::int64_t kMaxNodes = 99;

NodeList read_list(const Place& place, const DescriptionParts& parts) {
  Names names = names_of_clients();
  std::erase(names, "list");
  NodeList list;
  Fields fields(place, R"({"each": "{node}={address}:7000", "separator": ","})");
  if (const auto each = fields.need("each", "the text for one node")) {
    list.is_words = each->value().is_array();
    constexpr const char* kExpected = "a string, or a list of words";
    for (const Place& word : list.is_words ? each->items(kExpected) : std::vector{*each}) {
      list.each.push_back(parts.text(word, word.text(kExpected).value_or(""), names));
    }
  }
  if (const auto separator = fields.find("separator")) {
    if (separator->value().is_string() && !list.is_words) {
      list.separator = separator->value().get<std::string>();
    } else {
      separator->refuse(list.is_words ? "a list of words has no separator" : "expected a string");
    }
  }
  if (const auto role = fields.find("role")) list.role = parts.role(*role);
  if (const auto others = fields.find("others")) {
    list.leaves_out_own_node = others->flag().value_or(false);
  }
  fields.refuse_unknown();
  return list;
}

// A role's entry takes the place of the common one with that name.
void put(std::vector<std::pair<std::string, Template>>& all, const std::string& name,
         Template text) {
  std::erase_if(all, [&name](const auto& entry) { return entry.first == name; });
  all.emplace_back(name, std::move(text));
}

bool stays_in_directory(const std::filesystem::path& path) {
  return path.is_relative() && path.has_filename() && path.filename() != "." &&
         std::count(path.begin(), path.end(), "..") == 0;
}

class NodeReader {
 public:
  NodeReader(const DescriptionParts& parts, TargetDescription& target)
      : parts_(parts), target_(target) {}

  void read_all(Fields& fields) {
    const auto roles = fields.find("roles");
    if (!roles && !parts_.has_images()) {
      (void)fields.need("start",
                        "the command that runs a node, unless it has an 'image' or 'compose'");
    }
    read_node(fields, target_);
    const auto nodes = fields.find("nodes");
    if (nodes) target_.nodes = static_cast<int>(nodes->whole(1, kMaxNodes).value_or(0));
    if (const auto least = fields.find("min_nodes")) {
      const int most = target_.nodes > 0 ? target_.nodes : 5;
      target_.min_nodes = static_cast<int>(least->whole(1, most).value_or(0));
      if (roles) least->refuse("a target with 'roles' has the numbers of nodes that those name");
    }
    if (const auto bootstrap = fields.find("bootstrap")) read_bootstrap(*bootstrap);
    if (roles) read_roles(*roles, nodes);
    if (target_.roles.empty()) target_.roles.push_back(common_role());
    target_.sync.fixed = has_setup(target_);
  }

 private:
  void read_bootstrap(const Place& place) {
    if (place.value() == Json(false)) return;
    if (parts_.has_images())
      return place.refuse("nodes in images start as 'depends_on' of their Compose file says");
    Bootstrap& bootstrap = target_.bootstrap.emplace();
    if (place.value().is_boolean()) return;
    Fields fields(place, R"(true, or {"first": ["--bootstrap"], "others": ["--join", "{first}"]})");
    for (const auto& [name, words] :
         {std::pair("first", &bootstrap.first), std::pair("others", &bootstrap.others)}) {
      const auto list = fields.find(name);
      if (!list) continue;
      for (const Place& word : list->items("a list of words for the start command"))
        words->push_back(parts_.text(word, word.text("a word").value_or(""), names_));
    }
    fields.refuse_unknown();
  }

  Role common_role() const {
    const NodeDescription& common = target_;
    Role role;
    static_cast<NodeDescription&>(role) = common;
    role.setup.clear();
    return role;
  }

  void read_roles(const Place& place, const std::optional<Place>& total) {
    std::vector<Role>& roles = target_.roles;
    Fields all(place, R"(an object such as {"broker": {"nodes": 3, "start": [...]}})");
    for (const auto& [name, own] : all.all()) {
      Role role = read_role(name, own);
      const auto without_clients = std::ranges::find(roles, false, &Role::has_clients);
      const auto position = role.has_clients ? without_clients : roles.end();
      roles.insert(position, std::move(role));
    }
    if (roles.empty() || !roles.front().has_clients) {
      return place.refuse("expected at least one role that has clients");
    }
    int stated = 0;
    for (const Role& role : roles) stated += role.nodes;
    const auto open = std::ranges::count(roles, 0, &Role::nodes);
    if (open > 1) place.refuse("only one role may leave out 'nodes'; it gets the remaining nodes");
    if (stated + open > kMaxNodes) place.refuse("a cluster has at most 99 nodes");
    if (total && target_.nodes > 0 &&
        (open > 0 ? target_.nodes <= stated : target_.nodes != stated)) {
      total->refuse(fmt::format("the roles need {}{} nodes", open > 0 ? "more than " : "", stated));
    }
    if (!total) target_.nodes = stated + (open > 0 ? 1 : 0);
    if (open == 0) roles.front().nodes = 0;  // so that --nodes changes this role
  }

  Role read_role(const std::string& name, const Place& place) {
    check_name(name, place);
    Role role = common_role();
    role.name = name;
    Fields fields(place, R"({"nodes": 3, "start": [...]})");
    if (role.start.empty() && !parts_.has_images()) {
      (void)fields.need("start", "the command that runs a node");
    }
    read_node(fields, role);
    if (parts_.has_images() && role.image.empty()) role.nodes = 1;  // until its services say more
    if (const auto nodes = fields.find("nodes")) {
      role.nodes = static_cast<int>(nodes->whole(1, kMaxNodes).value_or(1));
    }
    if (const auto found = fields.find("clients")) role.has_clients = found->flag().value_or(true);
    if (const auto found = fields.find("faults")) role.has_faults = parts_.flag(*found);
    fields.refuse_unknown();
    return role;
  }

  // Changes those parts of `node` that the fields name.
  void read_node(Fields& fields, NodeDescription& node) {
    if (const auto found = fields.find("start")) node.start = parts_.command(*found, names_);
    if (const auto found = fields.find("image")) {
      node.image = found->text("the name of an image, such as kv:2").value_or("");
    }
    if (const auto found = fields.find("services")) {
      node.node_services = found->texts(R"(names of services: ["kv1", "kv2", "kv3"])");
    }
    if (const auto found = fields.find("environment")) read_environment(*found, node);
    if (const auto found = fields.find("files")) read_files(*found, node);
    if (const auto found = fields.find("setup")) node.setup = read_setup(*found, parts_);
    if (const auto found = fields.find("ready")) node.ready = read_ready(*found);
    if (const auto found = fields.find("leader")) node.leader = read_leader(*found);
    if (const auto found = fields.find("contents")) node.contents = read_contents(*found);
  }

  void read_environment(const Place& place, NodeDescription& node) const {
    for (const auto& [name, value] :
         Fields(place, R"(an object such as {"LEVEL": "debug"})").all()) {
      if (name.empty() || name.find('=') != std::string::npos) {
        value.refuse("this is not a valid variable name");
      }
      if (!value.value().is_string()) {
        value.refuse("expected a string");
        continue;
      }
      put(node.environment, name, parts_.text(value, value.value().get<std::string>(), names_));
    }
  }

  void read_files(const Place& place, NodeDescription& node) const {
    for (const auto& [name, source] :
         Fields(place, R"(an object such as {"db.conf": "{target}/db.conf"})").all()) {
      if (!stays_in_directory(name)) source.refuse("expected a file within the node's directory");
      if (!Template(name).placeholders().empty()) {
        source.refuse(
            "the name of a file cannot have placeholders; its template goes after the colon");
      }
      const Template text = parts_.text(source, read_template(source), names_);
      if (uses_placeholder({text}, "secret"))
        source.refuse("it is written before any secret exists; pass those in 'environment'");
      put(node.files, name, text);
    }
  }

  std::string read_template(const Place& place) const {
    constexpr std::uintmax_t kMaxSize = 60'000;  // The text is an argument of a command.
    constexpr std::string_view kPrefix = "{target}/";
    std::string name = place.text("a template, such as {target}/db.conf").value_or("");
    if (name.empty()) return {};
    if (name.starts_with(kPrefix)) name.erase(0, kPrefix.size());
    const std::filesystem::path path = parts_.folder() / name;
    std::error_code error;
    const std::uintmax_t size = std::filesystem::file_size(path, error);
    const std::ifstream file = error ? std::ifstream() : std::ifstream(path, std::ios::binary);
    if (!file.is_open() || size > kMaxSize) {
      place.refuse(file.is_open() ? fmt::format("a template has at most {} bytes", kMaxSize)
                                  : fmt::format("there is no readable file {} in {}", name,
                                                parts_.folder().string()));
      return {};
    }
    std::ostringstream text;
    text << file.rdbuf();
    if (text.str().find('\0') == std::string::npos) return text.str();
    place.refuse(name + " contains zero bytes, like UTF-16; save it as UTF-8");
    return {};
  }

  Ready read_ready(const Place& place) const {
    Ready ready;
    Fields fields(place, R"({"http": URL}, {"tcp": PORT}, {"log": TEXT} or {"run": [...]})");
    ready.asked = parts_.question(place, fields, "ready", target_.clients);
    if (const auto port = fields.find("tcp")) {
      constexpr std::int64_t kMaxPort = 65'535;
      ready.port = static_cast<std::uint16_t>(port->whole(1, kMaxPort).value_or(0));
    }
    if (const auto log = fields.find("log")) ready.log = log->text("a part of a line").value_or("");
    fields.refuse_unknown();
    if (place.value().is_object() && place.value().empty()) {
      place.refuse("it does not say how to check that a node is ready");
    }
    return ready;
  }

  static std::string read_value_of_leader(Fields& fields) {
    const auto is = fields.find("is");
    if (!is) return "";
    if (is->value().is_number() || is->value().is_boolean()) return is->value().dump();
    return is->text("the value that only a leader answers").value_or("");
  }

  Question read_leader(const Place& place) const {
    if (place.value() == false) return {};
    Fields fields(place, kQuestionForm);
    const std::string of_leader = read_value_of_leader(fields);
    Question question = read_answered_question(place, fields, "leader", "term");
    question.of_leader = of_leader;
    return question;
  }

  Question read_contents(const Place& place) {
    if (place.value() == false) return {};
    Fields fields(place, kQuestionForm);
    if (const auto always = fields.find("always")) {
      if (!target_.invariant.empty()) always->refuse("a target has only one 'always'");
      target_.invariant = parts_.command(*always, {"target", "cache"});
    }
    return read_answered_question(place, fields, "contents", "position");
  }

  // `number` is the name of the field that points to a number in the answer.
  Question read_answered_question(const Place& place, Fields& fields, const char* function,
                                  const char* number) const {
    Question question = parts_.question(place, fields, function, target_.clients);
    if (const auto json = fields.find("json")) question.json = parts_.pointer(*json);
    if (const auto found = fields.find(number)) question.number = parts_.pointer(*found);
    fields.refuse_unknown();
    const Json& json = place.value();
    if (json.is_object() && !json.contains("run") && !json.contains("http") &&
        !json.contains("client")) {
      place.refuse("it does not say how to ask: 'run' or 'http', or 'client'");
    }
    return question;
  }

  static constexpr const char* kQuestionForm =
      R"({"http": URL, "json": POINTER} or {"run": [...]})";

  const DescriptionParts& parts_;
  TargetDescription& target_;
  const Names& names_ = names_of_nodes();
};

}  // namespace

void read_lists(Fields& fields, DescriptionParts& parts, TargetDescription& description) {
  const auto add_files = [&parts](const Json& files) {
    if (!files.is_object()) return;
    for (const auto& file : files.items()) parts.add_node_file(file.key());
  };
  if (const auto files = fields.find("files")) add_files(files->value());
  if (const auto roles = fields.find("roles"); roles && roles->value().is_object()) {
    Names names;
    for (const auto& role : roles->value().items()) {
      names.push_back(role.key());
      if (role.value().contains("files")) add_files(role.value().at("files"));
    }
    parts.add_roles(std::move(names));
  }
  const auto lists = fields.find("lists");
  if (!lists) return;
  for (const auto& [name, place] :
       Fields(*lists, R"(an object such as {"peers": {"each": "{node}={address}"}})").all()) {
    check_name(name, place);
    description.lists[name] = read_list(place, parts);
  }
  parts.add_lists(description.lists);
}

void read_nodes(Fields& fields, const DescriptionParts& parts, TargetDescription& description) {
  NodeReader(parts, description).read_all(fields);
}

}  // namespace faultline::folder
