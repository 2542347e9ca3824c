// Reads the text of .proto files into a ProtoSchema.
#include <fmt/format.h>

#include <cctype>
#include <cstdlib>

#include "harness/messages/wire/proto_schema.hpp"
#include "harness/messages/wire/wire_bytes.hpp"

namespace faultline::messages {
namespace {

constexpr std::string_view kProtoScalars[] = {
    "double", "float",   "int32",   "int64",    "uint32",   "uint64", "sint32", "sint64",
    "bool",   "fixed32", "fixed64", "sfixed32", "sfixed64", "string", "bytes"};

std::string proto_name_in(const std::string& scope, const std::string& name) {
  return scope.empty() ? name : scope + "." + name;
}

bool is_proto_word_char(unsigned char c) {
  return std::isalnum(c) != 0 || c == '_' || c == '.' || c == '-';
}

}  // namespace

class ProtoSchema::FileParser {
 public:
  FileParser(ProtoSchema& schema, std::string_view text) : schema_(schema), text_(text) {}

  // Returns what is wrong with the file, or an empty text.
  std::string parse() {
    if (text_.starts_with("\xef\xbb\xbf")) at_ = 3;
    next();
    std::string package;
    while (!token_.empty()) {
      if (accept("package")) {
        package = next();
      } else if (accept("service")) {
        service(proto_name_in(package, next()));
      } else if (!definition(package, 0)) {
        skip_statement();
      }
    }
    return error_;
  }

 private:
  void skip_to_after(std::string_view end) {
    at_ = std::min(text_.size(), std::min(text_.find(end, at_), text_.size()) + end.size());
  }

  // Returns the current token and moves to the next one, which is empty at the end.
  std::string next() {
    while (at_ < text_.size()) {
      const std::string_view rest = text_.substr(at_);
      if (rest.starts_with("//") || rest.starts_with("/*")) {
        at_ += 2;
        skip_to_after(rest[1] == '/' ? "\n" : "*/");
      } else if (static_cast<unsigned char>(rest[0]) <= ' ') {
        ++at_;
      } else {
        break;
      }
    }
    const std::size_t start = at_;
    while (at_ < text_.size() && is_proto_word_char(text_[at_])) ++at_;
    if (at_ == start && at_ < text_.size()) {
      const char first = text_[at_++];
      if (first == '"' || first == '\'') {
        while (at_ < text_.size() && text_[at_] != first) at_ += text_[at_] == '\\' ? 2 : 1;
        at_ = std::min(at_ + 1, text_.size());
      }
    }
    return std::string(std::exchange(token_, text_.substr(start, at_ - start)));
  }

  bool accept(std::string_view token) {
    if (token_ != token) return false;
    next();
    return true;
  }

  void fail(std::string_view expected) {
    if (error_.empty()) {
      error_ = fmt::format("line {}: expected {}, but found {}",
                           1 + std::ranges::count(text_.substr(0, at_), '\n'), expected,
                           token_.empty() ? "the end of the file" : "'" + kind_word(token_) + "'");
    }
    at_ = text_.size();
    token_ = {};
  }

  void expect(std::string_view token) {
    if (!accept(token)) fail(fmt::format("'{}'", token));
  }

  std::int64_t assigned_number() {
    expect("=");
    const std::string text(token_);
    char* end = nullptr;
    const std::int64_t number = std::strtoll(text.c_str(), &end, 0);
    if (text.empty() || *end != '\0') fail("a number");
    return number;
  }

  // A statement ends with a semicolon or a block. Options in brackets may contain blocks.
  void skip_statement() {
    for (int depth = 0; !token_.empty();) {
      const std::string token = next();
      if (token == "{" || token == "[") ++depth;
      if (token == "}" || token == "]") --depth;
      if (depth <= 0 && (token == ";" || token == "}")) return;
    }
    fail("';'");
  }

  // Calls `statement` for everything in braces that may define a field, a value or a method.
  void block(const std::function<void()>& statement) {
    expect("{");
    while (!token_.empty() && token_ != "}") {
      const bool is_skipped = token_ == ";" || token_ == "option" || token_ == "reserved" ||
                              token_ == "extensions" || token_ == "extend";
      is_skipped ? skip_statement() : statement();
    }
    expect("}");
  }

  // Reads a message or an enum. Returns false if neither begins here.
  bool definition(const std::string& scope, int depth) {
    if (depth > kMaxWireDepth) fail("fewer nested messages");
    if (accept("message")) {
      const std::string name = proto_name_in(scope, next());
      schema_.messages_[name].clear();
      block([&] {
        if (accept("oneof")) {
          next();
          block([&] { field(name, true); });
        } else if (!definition(name, depth + 1)) {
          field(name, false);
        }
      });
      return true;
    }
    if (!accept("enum")) return false;
    auto& values = schema_.enums_[proto_name_in(scope, next())];
    block([&] {
      const std::string name = next();
      values.emplace(assigned_number(), kind_word(name));
      skip_statement();
    });
    return true;
  }

  void field(const std::string& message, bool is_in_oneof) {
    Field made{.is_repeated = accept("repeated"), .is_in_oneof = is_in_oneof};
    if (!accept("optional")) accept("required");
    made.type = next();
    if (made.type == "group") return skip_statement();
    if (made.type == "map" && accept("<")) {
      const std::string key = next();
      expect(",");
      const std::string value = next();
      expect(">");
      made.is_map = true;
      made.type = std::string(token_) + "#entry";
      schema_.messages_[proto_name_in(message, made.type)] = {{"key", key, 1}, {"value", value, 2}};
    }
    if (token_.empty() || !is_proto_word_char(token_[0])) fail("the name of a field");
    made.name = next();
    made.number = static_cast<std::uint64_t>(assigned_number());
    skip_statement();
    schema_.messages_[message].push_back(std::move(made));
  }

  std::string argument_type() {
    expect("(");
    accept("stream");
    std::string type = next();
    expect(")");
    return type;
  }

  void service(const std::string& name) {
    block([&] {
      expect("rpc");
      Method& method = schema_.methods_[name + "/" + next()];
      method.request = argument_type();
      expect("returns");
      method.reply = argument_type();
      skip_statement();
    });
  }

  ProtoSchema& schema_;
  std::string_view text_;
  std::size_t at_ = 0;
  std::string_view token_;
  std::string error_;
};

std::string ProtoSchema::resolve(std::string scope, const std::string& type) const {
  const bool is_absolute = type.starts_with('.');
  while (true) {
    std::string name = is_absolute ? type.substr(1) : proto_name_in(scope, type);
    if (messages_.contains(name) || enums_.contains(name)) return name;
    if (scope.empty()) return "";
    const std::size_t dot = scope.rfind('.');
    scope.resize(dot == std::string::npos ? 0 : dot);
  }
}

Result<ProtoSchema> ProtoSchema::parse(const std::vector<std::string>& texts_of_proto_files,
                                       const std::string& root_message) {
  ProtoSchema schema;
  for (std::size_t i = 0; i < texts_of_proto_files.size(); ++i) {
    const std::string error = FileParser(schema, texts_of_proto_files[i]).parse();
    if (!error.empty()) return Error{fmt::format(".proto file {}, {}", i + 1, error)};
  }
  std::vector<std::string> roots;
  for (auto& [name, fields] : schema.messages_) {
    if (name.ends_with("." + root_message)) roots.push_back(name);
    for (Field& field : fields) {
      if (std::ranges::count(kProtoScalars, field.type) == 0) {
        field.type = schema.resolve(name, field.type);
      }
    }
  }
  for (auto& [name, method] : schema.methods_) {
    method = {schema.resolve(name, method.request), schema.resolve(name, method.reply)};
  }
  if (root_message.empty()) return schema;
  if (schema.messages_.contains(root_message)) roots = {root_message};
  if (roots.empty()) return Error{"the .proto files define no message " + root_message};
  if (roots.size() > 1) {
    return Error{fmt::format("the message {} is ambiguous; write {} or {}", root_message, roots[0],
                             roots[1])};
  }
  schema.root_ = roots[0];
  return schema;
}

}  // namespace faultline::messages
