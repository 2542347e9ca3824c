#include "harness/api/grpc/proto_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <google/protobuf/any.pb.h>
#include <google/protobuf/api.pb.h>
#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/duration.pb.h>
#include <google/protobuf/empty.pb.h>
#include <google/protobuf/field_mask.pb.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/timestamp.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <fstream>
#include <optional>
#include <set>

#include "harness/api/api.hpp"
#include "harness/core/tools/utf8.hpp"

// Version 22 of libprotobuf changed how it reports errors, and how it logs.
#if GOOGLE_PROTOBUF_VERSION >= 4022000
#include <absl/log/globals.h>
#define FAULTLINE_ON_PROTO_ERROR RecordError
#else
#define FAULTLINE_ON_PROTO_ERROR AddError
#endif

namespace faultline::api {
namespace {

namespace fs = std::filesystem;

constexpr int kMaxProtoNesting = 30;
constexpr int kMaxProtoTokens = 500'000;  // in all files
constexpr std::size_t kMaxProtoNameBytes = 200;
constexpr std::size_t kMaxImports = 5'000;  // in all files
constexpr std::size_t kMaxImportDepth = 100;
constexpr int kMaxMessageTypes = 5'000;  // libprotobuf recurses along a chain of them.
constexpr int kMaxFoldersAbove = 5;

#if GOOGLE_PROTOBUF_VERSION >= 4022000
using ProtoText = absl::string_view;
void silence_protobuf() {
  absl::SetMinLogLevel(absl::LogSeverityAtLeast::kFatal);
}
#else
using ProtoText = const std::string&;
void silence_protobuf() {
  static const proto::LogSilencer silencer;
}
#endif

// Keeps the first error of a file. libprotobuf counts lines from 0.
struct FirstProtoError : proto::io::ErrorCollector, proto::DescriptorPool::ErrorCollector {
  void add(int line, std::string_view why) {
    if (why.ends_with('.')) why.remove_suffix(1);
    if (!text.empty()) return;
    text = fmt::format("{}:{}: {}", file, std::max(line, 0) + 1, printable(why.substr(0, 500)));
  }
  void FAULTLINE_ON_PROTO_ERROR(int line, int /*column*/, ProtoText why) override {
    add(line, why);
  }
  void FAULTLINE_ON_PROTO_ERROR(ProtoText /*file*/, ProtoText /*name*/, const proto::Message* part,
                                ErrorLocation where, ProtoText why) override {
    add(line_of(part, where), why);
  }
  int line_of(const proto::Message* part, ErrorLocation where = NAME) const {
    int line = 0;
    int column = 0;
    if (!lines.Find(part, where, &line, &column)) lines.Find(part, NAME, &line, &column);
    return line;
  }

  std::string file;
  proto::compiler::SourceLocationTable lines;
  std::string text;
};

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

// Recognises `idempotency_level = NO_SIDE_EFFECTS`, `(google.api.http).get = "/a"` and
// `(google.api.http) = {get: "/a"}`. The parser puts a blank between the tokens of the last.
bool says_read_only(const proto::UninterpretedOption& option) {
  const std::string& name = option.name(0).name_part();
  if (name == "idempotency_level") return option.identifier_value() == "NO_SIDE_EFFECTS";
  if (!name.ends_with("api.http")) return false;
  if (option.name_size() > 1) return option.name(1).name_part() == "get";
  const std::string rule = " " + option.aggregate_value();
  return rule.find(" get :") < rule.find(" additional_bindings ");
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
    for (auto& method : *service.mutable_method()) {
      const auto& options = method.options().uninterpreted_option();
      const bool is_read = std::any_of(options.begin(), options.end(), says_read_only);
      method.clear_options();
      if (!is_read) continue;
      method.mutable_options()->set_idempotency_level(proto::MethodOptions::NO_SIDE_EFFECTS);
    }
  }
}

// In the pool a file is named by its canonical path, however it was imported.
std::string name_in_pool(const fs::path& path) {
  std::error_code error;
  return fs::canonical(path, error).string();
}

class ProtoLoader {
 public:
  ProtoLoader(proto::DescriptorPool& pool, const std::vector<fs::path>& files,
              const std::vector<fs::path>& imports)
      : pool_(pool), imports_(imports) {
    for (const fs::path& file : files) homes_.insert(file.parent_path());
  }

  Result<const proto::FileDescriptor*> load(const fs::path& path) {
    const std::string name = name_in_pool(path);
    if (const auto* loaded = pool_.FindFileByName(name)) return loaded;
    const Result<std::string> text = read(path);
    if (!text) return text.error();
    FirstProtoError error;
    error.file = path.string();
    proto::FileDescriptorProto file;
    check_limits(*text, error);
    if (error.text.empty()) parse(*text, file, error);
    count_types(file.message_type(), error);
    if (!error.text.empty()) return Error{error.text};
    file.set_name(name);
    strip_file(file);
    open_.insert(name);
    const std::vector<std::string> missing = load_imports(path, file, error);
    open_.erase(name);
    if (!error.text.empty()) return Error{error.text};
    if (const auto* built = pool_.BuildFileCollectingErrors(file, &error)) return built;
    if (missing.empty()) return Error{error.text};
    return Error{fmt::format("{}; these imports were not found: {}; name their folder in 'imports'",
                             error.text, fmt::join(missing, ", "))};
  }

 private:
  Result<std::string> read(const fs::path& path) {
    std::error_code error;
    const std::uintmax_t size = fs::file_size(path, error);  // It fails unless the file is regular.
    if (error) return Error{fmt::format("{}: {}", path.string(), error.message())};
    bytes_ += size;
    if (bytes_ > kMaxDescriptionBytes) {
      return Error{fmt::format("{}: the .proto files have more than {} MiB", path.string(),
                               kMaxDescriptionBytes >> 20)};
    }
    std::string text(size, '\0');
    if (!std::ifstream(path).read(text.data(), static_cast<std::streamsize>(size))) {
      return Error{fmt::format("{}: the file cannot be read", path.string())};
    }
    return Result<std::string>(boost::system::in_place_value, std::move(text));
  }

  // The parser itself recurses without a limit.
  void check_limits(const std::string& text, FirstProtoError& error) {
    proto::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
    proto::io::Tokenizer tokens(&input, &error);
    for (int depth = 0; error.text.empty() && tokens.Next();) {
      const auto& token = tokens.current();
      if (token.text == "}" && depth > 0) --depth;
      if (token.text == "{" && ++depth > kMaxProtoNesting) {
        error.add(token.line, fmt::format("it is nested more than {} deep", kMaxProtoNesting));
      }
      if (token.type == proto::io::Tokenizer::TYPE_IDENTIFIER &&
          token.text.size() > kMaxProtoNameBytes) {
        error.add(token.line, fmt::format("a name has more than {} letters", kMaxProtoNameBytes));
      }
      if (++tokens_ > kMaxProtoTokens) {
        error.add(token.line, fmt::format("the files have more than {} tokens", kMaxProtoTokens));
      }
    }
  }

  void count_types(const proto::RepeatedPtrField<proto::DescriptorProto>& types,
                   FirstProtoError& error) {
    for (const proto::DescriptorProto& type : types) {
      if (++types_ > kMaxMessageTypes) {
        return error.add(error.line_of(&type),
                         fmt::format("there are more than {} messages", kMaxMessageTypes));
      }
      count_types(type.nested_type(), error);
    }
  }

  static void parse(const std::string& text, proto::FileDescriptorProto& file,
                    FirstProtoError& error) {
    proto::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
    proto::io::Tokenizer tokens(&input, &error);
    tokens.Next();
    if (GOOGLE_PROTOBUF_VERSION < 5027000 && tokens.current().text == "edition") {
      return error.add(tokens.current().line,
                       "editions need a build with libprotobuf 27 or newer; use proto2 or proto3");
    }
    proto::compiler::Parser parser;
    parser.RecordErrorsTo(&error);
    parser.RecordSourceLocationsTo(&error.lines);
    if (!parser.Parse(&tokens, &file)) error.add(0, "this is not a .proto file");
  }

  // Replaces the imports by their names in the pool, and returns those that were not found.
  std::vector<std::string> load_imports(const fs::path& path, proto::FileDescriptorProto& file,
                                        FirstProtoError& error) {
    std::vector<std::string> missing;
    std::set<std::string> names;
    for (const std::string& name : file.dependency()) {
      int line = 0;
      int column = 0;
      error.lines.FindImport(&file, name, &line, &column);
      if (++imported_ > kMaxImports || open_.size() > kMaxImportDepth) {
        error.add(line, "there are too many imports");
      } else if (const auto* built_in = built_in_file(name)) {
        if (copy(*built_in)) names.insert(name);
      } else if (const std::optional<fs::path> found = find(name, path); !found) {
        missing.push_back(printable(name.substr(0, kMaxProtoNameBytes)));
      } else if (open_.contains(name_in_pool(*found))) {
        error.add(line, fmt::format("the import of {} forms a cycle", name));
      } else if (const auto loaded = load(*found)) {
        names.emplace((*loaded)->name());
      } else {
        error.text = loaded.error().message;
      }
      if (!error.text.empty()) break;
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
  silence_protobuf();
  const auto all = std::make_shared<ProtoFiles>();
  ProtoLoader loader(all->pool_, files, imports);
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
