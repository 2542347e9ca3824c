#include "harness/api/grpc/proto_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <google/protobuf/any.pb.h>
#include <google/protobuf/api.pb.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/duration.pb.h>
#include <google/protobuf/empty.pb.h>
#include <google/protobuf/field_mask.pb.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/timestamp.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <optional>
#include <set>

#include "harness/api/api.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/proto/parsed_proto.hpp"
#include "harness/proto/proto_text.hpp"

namespace faultline::api {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMaxImports = 5'000;  // in all files
constexpr std::size_t kMaxImportDepth = 100;
constexpr int kMaxMessageTypes = 5'000;  // libprotobuf recurses along a chain of them.
constexpr int kMaxFoldersAbove = 5;

// Naming the types makes the linker take their files from the static library.
const proto::FileDescriptor* built_in_file(const std::string& name) {
  if (!name.starts_with("google/protobuf/")) return nullptr;
  for (const proto::Descriptor* type :
       {proto::Any::descriptor(), proto::Api::descriptor(), proto::Duration::descriptor(),
        proto::Empty::descriptor(), proto::FieldMask::descriptor(), proto::Struct::descriptor(),
        proto::Timestamp::descriptor(), proto::BoolValue::descriptor()}) {
    if (type->file()->name() == name) return type->file();
  }
  return proto::DescriptorPool::generated_pool()->FindFileByName(name);
}

// Returns the options as one text, in which all tokens are separated by blanks.
template <class Part>
std::string text_of_options(const Part& part) {
  std::string text;
  for (const proto::UninterpretedOption& option : part.options().uninterpreted_option()) {
    for (const auto& word : option.name()) text += " " + word.name_part();
    text += " : " + option.identifier_value() + option.aggregate_value();
    if (option.has_string_value()) text += '"' + option.string_value() + '"';
  }
  return text;
}

using OptionTexts = std::map<std::string, std::string, std::less<>>;

void note_options(const std::string& scope,
                  const proto::RepeatedPtrField<proto::DescriptorProto>& messages,
                  OptionTexts& texts) {
  for (const proto::DescriptorProto& message : messages) {
    const std::string inner = scope + message.name() + ".";
    for (const auto& field : message.field()) {
      if (field.has_options()) texts[inner + field.name()] = text_of_options(field);
    }
    note_options(inner, message.nested_type(), texts);
  }
}

// The path of a field is like [4, 0, 3, 1, 2, 5]: a message, one nested in it, and its sixth field.
void note_comments(const std::string& scope, const proto::FileDescriptorProto& file,
                   OptionTexts& texts) {
  using Message = proto::DescriptorProto;
  for (const auto& place : file.source_code_info().location()) {
    const std::string comment = place.leading_comments() + place.trailing_comments();
    const auto& path = place.path();
    if (comment.empty() || path.size() < 4 || path[0] != file.kMessageTypeFieldNumber) continue;
    const Message* message = &file.message_type(path[1]);
    std::string name = scope + message->name();
    int step = 2;
    for (; step + 2 < path.size() && path[step] == Message::kNestedTypeFieldNumber; step += 2) {
      message = &message->nested_type(path[step + 1]);
      name += "." + message->name();
    }
    if (step + 2 == path.size() && path[step] == Message::kFieldFieldNumber)
      texts["//" + name + "." + message->field(path[step + 1]).name()] = comment;
  }
}

void note_options(const proto::FileDescriptorProto& file, OptionTexts& texts) {
  const std::string scope = file.package().empty() ? "" : file.package() + ".";
  note_comments(scope, file, texts);
  note_options(scope, file.message_type(), texts);
  for (const auto& service : file.service()) {
    for (const auto& method : service.method())
      texts[scope + service.name() + "." + method.name()] = text_of_options(method);
  }
}

// Keeps only the options that decide the encoding, so that the others need no definition.
template <class Part>
void strip_options(Part& part) {
  if (!part.has_options()) return;
  auto& options = *part.mutable_options()->mutable_uninterpreted_option();
  const auto is_unneeded = [](const proto::UninterpretedOption& option) {
    const std::string& name = option.name(0).name_part();
    return (name != "packed" && name != "allow_alias" && name != "features") ||
           std::any_of(option.name().begin(), option.name().end(),
                       [](const auto& word) { return word.is_extension(); });
  };
  options.erase(std::remove_if(options.begin(), options.end(), is_unneeded), options.end());
}

// `scope` is a file or a message. Ranges go, too, since checking them takes quadratic time.
template <class Scope>
void strip_scope(Scope& scope, proto::RepeatedPtrField<proto::DescriptorProto>& messages) {
  strip_options(scope);
  scope.clear_extension();
  for (auto& type : *scope.mutable_enum_type()) {
    strip_options(type);
    type.clear_reserved_range();
    for (auto& value : *type.mutable_value()) value.clear_options();
  }
  for (auto& message : messages) {
    message.clear_extension_range();
    message.clear_reserved_range();
    for (auto& field : *message.mutable_field()) strip_options(field);
    for (auto& group : *message.mutable_oneof_decl()) group.clear_options();
    strip_scope(message, *message.mutable_nested_type());
  }
}

void strip_file(proto::FileDescriptorProto& file) {
  file.clear_source_code_info();
  strip_scope(file, *file.mutable_message_type());
  for (auto& service : *file.mutable_service()) {
    service.clear_options();
    for (auto& method : *service.mutable_method()) method.clear_options();
  }
}

// In the pool a file is named by its canonical path, however it was imported.
std::string name_in_pool(const fs::path& path) {
  std::error_code error;
  return fs::canonical(path, error).string();
}

class ProtoLoader {
 public:
  ProtoLoader(proto::DescriptorPool& pool, OptionTexts& options, const std::vector<fs::path>& files,
              const std::vector<fs::path>& imports)
      : pool_(pool), options_(options), imports_(imports) {
    for (const fs::path& file : files) homes_.insert(file.parent_path());
  }

  Result<const proto::FileDescriptor*> load(const fs::path& path) {
    const std::string name = name_in_pool(path);
    if (const auto* loaded = pool_.FindFileByName(name)) return loaded;
    const Result<std::string> text = read_proto_text(path, kMaxDescriptionBytes, bytes_);
    if (!text) return text.error();
    bytes_ += text->size();
    ParsedProto parsed(*text, path.string(), tokens_);
    tokens_ += parsed.tokens();
    count_types(parsed.file.message_type(), parsed);
    if (!parsed.error().empty()) return Error{parsed.error()};
    parsed.file.set_name(name);
    note_options(parsed.file, options_);
    strip_file(parsed.file);
    open_.insert(name);
    const Result<std::vector<std::string>> missing = load_imports(path, parsed);
    open_.erase(name);
    if (!missing) return missing.error();
    if (const auto* built = parsed.build_in(pool_)) return built;
    if (missing->empty()) return Error{parsed.error()};
    return Error{fmt::format("{}; these imports were not found: {}; name their folder in 'imports'",
                             parsed.error(), fmt::join(*missing, ", "))};
  }

 private:
  void count_types(const proto::RepeatedPtrField<proto::DescriptorProto>& types,
                   ParsedProto& parsed) {
    for (const proto::DescriptorProto& type : types) {
      if (++types_ > kMaxMessageTypes)
        return parsed.refuse(type,
                             fmt::format("there are more than {} messages", kMaxMessageTypes));
      count_types(type.nested_type(), parsed);
    }
  }

  // Replaces the imports by their names in the pool, and returns those that were not found.
  Result<std::vector<std::string>> load_imports(const fs::path& path, ParsedProto& parsed) {
    proto::FileDescriptorProto& file = parsed.file;
    std::vector<std::string> missing;
    std::set<std::string> names;
    for (const std::string& name : file.dependency()) {
      if (++imported_ > kMaxImports || open_.size() > kMaxImportDepth) {
        parsed.refuse_import(name, "there are too many imports");
      } else if (const auto* built_in = built_in_file(name)) {
        if (copy(*built_in)) names.insert(name);
      } else if (const std::optional<fs::path> found = find(name, path); !found) {
        missing.push_back(printable(name.substr(0, kMaxProtoNameBytes)));
      } else if (open_.contains(name_in_pool(*found))) {
        parsed.refuse_import(name, fmt::format("the import of {} forms a cycle", name));
      } else if (const auto loaded = load(*found)) {
        names.emplace((*loaded)->name());
      } else {
        return loaded.error();
      }
      if (!parsed.error().empty()) return Error{parsed.error()};
    }
    file.clear_dependency();
    file.clear_public_dependency();
    file.clear_weak_dependency();
    for (const std::string& name : names) {
      file.add_public_dependency(file.dependency_size());
      file.add_dependency(name);
    }
    return missing;
  }

  bool copy(const proto::FileDescriptor& built_in) {
    if (pool_.FindFileByName(built_in.name()) != nullptr) return true;
    for (int i = 0; i < built_in.dependency_count(); ++i) copy(*built_in.dependency(i));
    proto::FileDescriptorProto file;
    built_in.CopyTo(&file);
    return pool_.BuildFile(file) != nullptr;
  }

  // For "etcd/mvccpb/kv.proto", this also tries "mvccpb/kv.proto" and then "kv.proto".
  std::optional<fs::path> find(const std::string& name, const fs::path& importer) const {
    if (name.size() > kMaxProtoNameBytes) return std::nullopt;
    std::vector<fs::path> folders = imports_;
    folders.push_back(importer.parent_path());
    folders.insert(folders.end(), homes_.begin(), homes_.end());
    const std::size_t near = folders.size();
    fs::path above = fs::path(name_in_pool(importer)).parent_path();
    for (int i = 0; i < kMaxFoldersAbove; ++i) folders.push_back(above = above.parent_path());
    for (std::string rest = name;; rest.erase(0, rest.find('/') + 1)) {
      const bool is_last = rest.find('/') == std::string::npos;
      if (is_last) folders.resize(near);
      for (const fs::path& folder : folders) {
        const fs::path path = folder / fs::path(rest).relative_path();
        std::error_code error;
        if (!fs::is_regular_file(path, error)) continue;
        // A file "http.proto" that imports "google/api/http.proto" does not mean itself.
        if (rest == name || !open_.contains(name_in_pool(path))) return path;
      }
      if (is_last) return std::nullopt;
    }
  }

  proto::DescriptorPool& pool_;
  OptionTexts& options_;
  const std::vector<fs::path>& imports_;
  std::set<fs::path> homes_;    // the folders of the named files
  std::set<std::string> open_;  // the files whose imports are being loaded
  std::uintmax_t bytes_ = 0;
  std::size_t imported_ = 0;
  int tokens_ = 0;
  int types_ = 0;
};

}  // namespace

Result<std::shared_ptr<const ProtoFiles>> ProtoFiles::load(const std::vector<fs::path>& files,
                                                           const std::vector<fs::path>& imports) {
  const auto all = std::make_shared<ProtoFiles>();
  ProtoLoader loader(all->pool_, all->options_, files, imports);
  for (const fs::path& path : files) {
    const auto file = loader.load(path);
    if (!file) return file.error();
    for (int i = 0; i < (*file)->service_count(); ++i) {
      const proto::ServiceDescriptor& service = *(*file)->service(i);
      for (int j = 0; j < service.method_count(); ++j) {
        const proto::MethodDescriptor* method = service.method(j);
        all->methods_[fmt::format("/{}/{}", service.full_name(), method->name())] = method;
      }
    }
    if (all->methods_.size() > kMaxCalls) {
      return Error{fmt::format("{}: there are more than {} methods", path.string(), kMaxCalls)};
    }
  }
  return std::shared_ptr<const ProtoFiles>(all);
}

bool is_well_known(const proto::Descriptor& type) {
  // A user's file may define a type of the same name with other fields.
  return type.well_known_type() != proto::Descriptor::WELLKNOWNTYPE_UNSPECIFIED &&
         type.file()->name().starts_with("google/protobuf/");
}

}  // namespace faultline::api
