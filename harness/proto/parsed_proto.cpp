#include "harness/proto/parsed_proto.hpp"

#include <fmt/format.h>
#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include <algorithm>
#include <optional>

#include "harness/core/tools/utf8.hpp"

// Version 22 of libprotobuf changed how it reports errors, and how it logs.
#if GOOGLE_PROTOBUF_VERSION >= 4022000
#include <absl/log/globals.h>
#define FAULTLINE_ON_PROTO_ERROR RecordError
#else
#define FAULTLINE_ON_PROTO_ERROR AddError
#endif

namespace faultline {
namespace {

namespace proto = google::protobuf;

constexpr int kMaxProtoNesting = 30;
constexpr int kMaxProtoTokens = 500'000;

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

bool is_definition(std::string_view word, int depth) {
  if (depth == 0)
    return word == "package" || word == "message" || word == "enum" || word == "service";
  return word != "option" && word != "reserved" && word != "extensions" && word != "extend";
}

}  // namespace

// Keeps the first error of a file. libprotobuf counts lines from 0.
struct ParsedProto::Errors : proto::io::ErrorCollector, proto::DescriptorPool::ErrorCollector {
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

ParsedProto::ParsedProto(std::string_view text, std::string name, int tokens_before)
    : errors_(std::make_unique<Errors>()) {
  silence_protobuf();
  errors_->file = std::move(name);
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff") || text.find('\0') < 2) {
    errors_->add(0, "the file seems to be in UTF-16 or UTF-32; save it as UTF-8");
    return;
  }
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);
  const std::string definitions = check_limits(text, tokens_before);
  if (!error().empty()) return;
  Errors of_definitions;
  has_definitions_ = parse(text, *errors_) || parse(definitions, of_definitions);
}

ParsedProto::~ParsedProto() = default;

// The parser itself recurses without a limit. Returns the statements that define types and methods.
// They are declared as proto3, for which the parser accepts the fields of proto2 and editions, too.
std::string ParsedProto::check_limits(std::string_view text, int tokens_before) {
  proto::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
  Errors left_to_parser;
  proto::io::Tokenizer tokens(&input, &left_to_parser);
  std::string kept = R"(syntax = "proto3";)";
  std::optional<int> skipped_at;  // the depth of the statement that is being skipped
  bool is_at_start = true;
  for (int depth = 0, brackets = 0; error().empty() && tokens.Next();) {
    const auto& token = tokens.current();
    const std::string& word = token.text;
    if (is_at_start && !skipped_at && !is_definition(word, depth)) skipped_at = depth;
    if (!skipped_at) kept.append(word).append(word == "." ? "" : " ");
    depth += word == "{" ? 1 : word == "}" && depth > 0 ? -1 : 0;
    brackets += word == "[" ? 1 : word == "]" && brackets > 0 ? -1 : 0;
    is_at_start = brackets == 0 && (word == ";" || word == "{" || word == "}");
    if (is_at_start && skipped_at >= depth) skipped_at.reset();
    if (depth > kMaxProtoNesting)
      errors_->add(token.line, fmt::format("it is nested more than {} deep", kMaxProtoNesting));
    if (token.type == proto::io::Tokenizer::TYPE_IDENTIFIER && word.size() > kMaxProtoNameBytes)
      errors_->add(token.line, fmt::format("a name has more than {} letters", kMaxProtoNameBytes));
    if (tokens_before + ++tokens_ > kMaxProtoTokens)
      errors_->add(token.line, fmt::format("the files have more than {} tokens", kMaxProtoTokens));
  }
  return kept;
}

bool ParsedProto::parse(std::string_view text, Errors& errors) {
  file.Clear();
  proto::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
  proto::io::Tokenizer tokens(&input, &errors);
  tokens.Next();
  if (GOOGLE_PROTOBUF_VERSION < 5027000 && tokens.current().text == "edition") {
    errors.add(tokens.current().line,
               "editions need a build with libprotobuf 27 or newer; use proto2 or proto3");
    return false;
  }
  proto::compiler::Parser parser;
  parser.RecordErrorsTo(&errors);
  parser.RecordSourceLocationsTo(&errors.lines);
  if (!parser.Parse(&tokens, &file)) errors.add(0, "this is not a .proto file");
  return errors.text.empty();
}

const std::string& ParsedProto::error() const {
  return errors_->text;
}

void ParsedProto::refuse(const proto::Message& part, std::string_view why) {
  errors_->add(errors_->line_of(&part), why);
}

void ParsedProto::refuse_import(const std::string& import, std::string_view why) {
  int line = 0;
  int column = 0;
  errors_->lines.FindImport(&file, import, &line, &column);
  errors_->add(line, why);
}

const proto::FileDescriptor* ParsedProto::build_in(proto::DescriptorPool& pool) {
  return pool.BuildFileCollectingErrors(file, errors_.get());
}

}  // namespace faultline
