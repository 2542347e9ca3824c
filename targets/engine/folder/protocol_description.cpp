#include "targets/engine/folder/protocol_description.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <fstream>
#include <sstream>

#include "harness/core/protocol/rules.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/messages/field_names.hpp"
#include "harness/messages/wire/proto_schema.hpp"
#include "harness/proto/proto_text.hpp"
#include "targets/engine/folder/mapped_messages.hpp"

namespace faultline::folder {

// These are the texts of the files in targets/engine/protocols.
extern const std::string_view kDragonboat, kEtcdRaft, kHashicorpRaft, kOpenraft, kRaftRs, kRatis;

namespace {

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
    Result<std::string> text = read_proto_text(folder / file, kMaxBytes);
    if (!text) return place.refuse(printable(file + " cannot be read: " + text.error().message));
    texts.push_back(std::move(*text));
  }
  if (texts.empty() && root.empty()) return;
  Result<messages::ProtoSchema> schema = messages::ProtoSchema::parse(texts, root, files);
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

// Returns the mapping that a name stands for.
messages::Mapping read_protocol_name(const Place& place) {
  const std::array<std::pair<const char*, std::string_view>, 6> libraries{{
      {"dragonboat", kDragonboat},
      {"etcd-raft", kEtcdRaft},
      {"hashicorp-raft", kHashicorpRaft},
      {"openraft", kOpenraft},
      {"raft-rs", kRaftRs},
      {"ratis", kRatis},
  }};
  const std::string name =
      messages::plain_name(place.text(R"("raft" or "paxos")").value_or("raft"));
  if (name == "raft") return {};
  if (name == "paxos" || name == "multipaxos") return {Protocol::paxos};
  std::vector<const char*> known;
  for (const auto& [library, text] : libraries) {
    known.push_back(library);
    if (messages::plain_name(library) != name) continue;
    Problems problems;
    const Result<Json> document = parse_relaxed(std::string(text), problems);
    messages::Mapping mapping = read_protocol(Place(document.value(), problems), {}).mapping;
    assert(problems.empty());
    mapping.is_library = true;
    return mapping;
  }
  place.refuse(fmt::format(R"(expected "raft" or "paxos", or one of these libraries: {})",
                           fmt::join(known, ", ")));
  return {};
}

messages::FrameHeader read_header(const Place& place) {
  constexpr std::int64_t kMaxBytes = 4096;
  Fields fields(place, R"({"bytes": 8, "length_at": 4, "length_bytes": 4})");
  const auto size = [](const std::optional<Place>& found, std::int64_t least, std::int64_t most) {
    return static_cast<std::size_t>(found ? found->whole(least, most).value_or(0) : 0);
  };
  const auto flag = [&](const char* name) {
    const auto found = fields.find(name);
    return found && found->flag().value_or(false);
  };
  const messages::FrameHeader header{
      size(fields.need("bytes", "the size of the header"), 1, kMaxBytes),
      size(fields.find("length_at"), 0, kMaxBytes), size(fields.find("length_bytes"), 0, 8),
      flag("little_endian"), flag("counts_header")};
  if (header.bytes > 0 && header.length_at + header.length_bytes > header.bytes)
    place.refuse("the length must lie within the header");
  fields.refuse_unknown();
  return header;
}

// A key that is absent keeps the value of the library.
void read_transport(Fields& fields, messages::Mapping& mapping) {
  if (const auto prefix = fields.find("prefix")) {
    const char* const expected = R"(the beginning of a path or a method, such as "/raft")";
    const bool is_none =
        prefix->value().is_string() && prefix->value().get_ref<const std::string&>().empty();
    mapping.prefix = is_none ? "" : prefix->text(expected).value_or("");
  }
  if (const auto header = fields.find("header")) mapping.header = read_header(*header);
  const auto read_flag = [&](const char* name, auto& value) {
    if (const auto found = fields.find(name)) value = found->flag().value_or(false);
  };
  read_flag("replies_in_order", mapping.replies_in_order);
  read_flag("receipts", mapping.has_receipts);
  read_flag("omits_zeros", mapping.omits_zeros);
  read_flag("other_traffic", mapping.has_other_traffic);
  read_flag("printed", mapping.is_printed);
}

}  // namespace

// A library names its fields by their numbers, so it needs no .proto file.
ProtocolDescription read_protocol(const Place& place, const std::filesystem::path& folder) {
  ProtocolDescription read;
  messages::Mapping& mapping = read.mapping;
  const auto found_files = [&] {
    return folder.empty() || mapping.is_library ? std::vector<std::string>()
                                                : find_proto_files(folder);
  };
  const std::string text = place.value().dump(-1, ' ', false, Json::error_handler_t::replace);
  if (!place.value().is_object()) {
    mapping = read_protocol_name(place);
    mapping.text = text;
    read_schema(place, found_files(), "", folder, mapping);
    return read;
  }
  Fields fields(place, "");
  if (const auto name = fields.need("name", R"("raft" or "paxos")"))
    mapping = read_protocol_name(*name);
  mapping.text = text;
  read_mapped_messages(fields, mapping);
  read_transport(fields, mapping);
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

messages::Mapping library_mapping(std::string_view name) {
  Problems problems;
  const Json text = name;
  messages::Mapping mapping = read_protocol(Place(text, problems), {}).mapping;
  assert(problems.empty());
  return mapping;
}

}  // namespace faultline::folder
