#include "targets/engine/folder/protocol_description.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cassert>
#include <fstream>
#include <sstream>

#include "harness/core/protocol/rules.hpp"
#include "harness/core/tools/closest_name.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/messages/field_finder.hpp"
#include "harness/messages/field_names.hpp"
#include "harness/messages/wire/proto_schema.hpp"

namespace faultline::folder {
namespace {

using messages::FieldPath;

void refuse_name(const Place& place, std::string_view what, const std::string& name,
                 const std::vector<std::string>& known) {
  const std::string closest = closest_name(name, known);
  place.refuse(fmt::format("there is no {} '{}'; {}", what, printable(name),
                           closest.empty() ? fmt::format("there are: {}", fmt::join(known, ", "))
                                           : fmt::format("did you mean '{}'?", closest)));
}

// Takes a name, or a JSON pointer such as "/snapshot/index".
FieldPath field_path_in(const std::string& text) {
  if (!text.starts_with('/')) return {text};
  FieldPath path;
  std::istringstream parts(text.substr(1));
  for (std::string part; std::getline(parts, part, '/');) path.push_back(part);
  return path;
}

void read_field_path(const std::string& name, const Place& place, messages::FieldPaths& paths) {
  const std::optional<messages::FieldRole> role = messages::field_role_named(name);
  if (!role) {
    std::vector<std::string> known;
    for (std::size_t i = 0; i < messages::kFieldRoles; ++i)
      known.emplace_back(name_of(static_cast<messages::FieldRole>(i)));
    return refuse_name(place, "field", name, known);
  }
  const std::string text = place.value().is_boolean() ? "" : messages::scalar_text(&place.value());
  if (text.empty())
    return place.refuse("expected the name or the number of a field, or a pointer to it");
  paths[*role] = field_path_in(text);
}

// Takes a text or a number, or a list of them.
std::vector<std::string> scalars_in(const Place& place, std::string_view expected) {
  std::vector<std::string> texts;
  for (const Place& item : place.value().is_array() ? place.items(expected) : std::vector{place}) {
    texts.push_back(messages::scalar_text(&item.value()));
    if (texts.back().empty()) item.refuse(fmt::format("expected {}", expected));
  }
  return texts;
}

messages::KindTest read_kind_test(const Place& place) {
  constexpr const char* kExpected =
      R"(a kind on the wire, or values of fields such as {"type": 3})";
  if (!place.value().is_object()) return {scalars_in(place, kExpected)};
  messages::KindTest test;
  for (const auto& [name, value] : Fields(place, kExpected).all()) {
    if (value.value().is_structured()) value.refuse("expected a text, a number, true or false");
    test.values.emplace_back(field_path_in(name), messages::scalar_text(&value.value()));
  }
  if (test.values.empty()) place.refuse(fmt::format("expected {}", kExpected));
  return test;
}

void read_message_kinds(const Place& place, messages::Mapping& mapping) {
  std::vector<std::string> known;
  for (auto kind = MessageKind::pre_vote; kind != MessageKind::other;
       kind = static_cast<MessageKind>(static_cast<int>(kind) + 1)) {
    if (belongs_to(kind, mapping.protocol)) known.emplace_back(name_of(kind));
  }
  for (const auto& [name, value] : Fields(place, R"({"vote": {"when": "AskVote"}})").all()) {
    if (std::ranges::count(known, name) == 0) {
      refuse_name(value, "kind of message", name, known);
      continue;
    }
    messages::Mapping::Kind& kind = mapping.kinds[*message_kind_named(name)];
    for (const auto& [field, path] :
         Fields(value, R"({"when": "AskVote", "term": "epoch"})").all()) {
      if (field == "when") kind.test = read_kind_test(path);
      if (field != "when") read_field_path(field, path, kind.fields);
    }
  }
}

// A folder may also hold the sources of many libraries, so the search has its limits.
std::vector<std::string> find_proto_files(const std::filesystem::path& folder) {
  constexpr int kMaxDepth = 4;
  constexpr int kMaxEntries = 5000;
  std::vector<std::string> found;
  std::error_code error;
  std::filesystem::recursive_directory_iterator entry(
      folder, std::filesystem::directory_options::skip_permission_denied, error);
  for (int left = kMaxEntries; !error && entry != end(entry) && left > 0;
       --left, entry.increment(error)) {
    const std::string name = entry->path().filename();
    if (entry.depth() >= kMaxDepth || name.starts_with('.') || name == "vendor" ||
        name == "results")
      entry.disable_recursion_pending();
    if (name.ends_with(".proto")) found.push_back(entry->path().lexically_relative(folder));
  }
  std::ranges::sort(found);
  return found;
}

void read_schema(const Place& place, std::vector<std::string> files, const std::string& root,
                 const std::filesystem::path& folder, messages::Mapping& mapping) {
  constexpr std::uintmax_t kMaxBytes = 4 << 20;
  std::vector<std::string> texts;
  for (std::string& file : files) {
    if (file.starts_with("{target}/")) file.erase(0, file.find('/') + 1);
    std::error_code error;
    if (std::filesystem::file_size(folder / file, error) > kMaxBytes) {
      return place.refuse(
          fmt::format("{} {}", printable(file), error ? "cannot be read" : "is larger than 4 MB"));
    }
    texts.push_back((std::ostringstream() << std::ifstream(folder / file).rdbuf()).str());
  }
  if (texts.empty() && root.empty()) return;
  Result<messages::ProtoSchema> schema = messages::ProtoSchema::parse(texts, root);
  if (schema) {
    mapping.schema = std::make_shared<const messages::ProtoSchema>(std::move(*schema));
    return;
  }
  place.refuse(printable(fmt::format("{}; the files are: {}; \"proto\" can list others, or none",
                                     schema.error().message, fmt::join(files, ", "))));
}

void read_skipped_rules(const Place& place, messages::Mapping& mapping) {
  std::vector<std::string> known;
  for (const ProtocolRule* const one : rule::kAll) {
    if (one->is_of(mapping.protocol)) known.emplace_back(one->name);
  }
  mapping.skipped = place.texts(R"(names of rules, such as ["early-commit"])");
  for (const std::string& name : mapping.skipped) {
    if (std::ranges::count(known, name) == 0) refuse_name(place, "rule", name, known);
  }
}

Protocol read_protocol_name(const Place& place) {
  const std::string name =
      messages::plain_name(place.text(R"("raft" or "paxos")").value_or("raft"));
  if (name == "paxos" || name == "multipaxos") return Protocol::paxos;
  if (name != "raft") place.refuse(R"(expected "raft" or "paxos")");
  return Protocol::raft;
}

}  // namespace

ProtocolDescription read_protocol(const Place& place, const std::filesystem::path& folder) {
  ProtocolDescription read;
  messages::Mapping& mapping = read.mapping;
  const auto found_files = [&] {
    return folder.empty() ? std::vector<std::string>() : find_proto_files(folder);
  };
  if (!place.value().is_object()) {
    mapping.protocol = read_protocol_name(place);
    read_schema(place, found_files(), "", folder, mapping);
    return read;
  }
  Fields fields(place, "");
  if (const auto name = fields.need("name", R"("raft" or "paxos")"))
    mapping.protocol = read_protocol_name(*name);
  if (const auto kinds = fields.find("messages")) read_message_kinds(*kinds, mapping);
  if (const auto paths = fields.find("fields")) {
    for (const auto& [name, path] : Fields(*paths, R"({"term": "epoch"})").all())
      read_field_path(name, path, mapping.fields);
  }
  if (const auto labels = fields.find("labels")) {
    for (const auto& [name, test] : Fields(*labels, R"({"proposal": {"type": 2}})").all()) {
      if (name.empty() || name.find_first_of(" ,") != std::string::npos || printable(name) != name)
        test.refuse("a label is one word");
      mapping.labels.emplace_back(name, read_kind_test(test));
    }
  }
  if (const auto types = fields.find("member_entries"))
    mapping.member_entries = scalars_in(*types, "the types of the entries that change the members");
  if (const auto prefix = fields.find("prefix"))
    mapping.prefix =
        prefix->text(R"(the beginning of a path or a method, such as "/raft")").value_or("");
  const auto flag = [&](const char* name) {
    const auto found = fields.find(name);
    return found && found->flag().value_or(false);
  };
  mapping.replies_in_order = flag("replies_in_order");
  mapping.has_other_traffic = flag("other_traffic");
  mapping.is_printed = flag("printed");
  if (const auto skipped = fields.find("skip")) read_skipped_rules(*skipped, mapping);
  if (const auto faults = fields.find("wiping_faults"))
    mapping.wiping_faults = faults->texts(R"(names of the target's faults, such as ["rebuild"])");
  read.decoder = fields.find("decoder");
  if (read.decoder && mapping.is_printed)
    read.decoder->refuse("nodes that print their messages need no decoder");
  const auto files = fields.find("proto");
  const auto root = fields.find("proto_message");
  const bool lists_none = files && files->value() == Json::array();
  read_schema(files ? *files : root.value_or(place),
              !files       ? found_files()
              : lists_none ? std::vector<std::string>()
                           : scalars_in(*files, "paths of .proto files"),
              root ? root->text("the name of a message").value_or("") : "", folder, mapping);
  fields.refuse_unknown();
  return read;
}

messages::Mapping built_in_mapping(std::string_view text) {
  Problems problems;
  const Result<Json> document = parse_relaxed(std::string(text), problems);
  messages::Mapping mapping = read_protocol(Place(document.value(), problems), {}).mapping;
  assert(problems.empty());
  return mapping;
}

}  // namespace faultline::folder
