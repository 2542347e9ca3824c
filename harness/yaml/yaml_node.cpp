#include "harness/yaml/yaml_node.hpp"

#include <fmt/format.h>
#include <yaml.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

constexpr int kMaxYamlDepth = 64;
// The limit of a tree grows with its text, so that in effect it only limits what aliases expand to.
constexpr std::size_t kMaxTreeBytes = 32U << 20U;
constexpr std::size_t kTreeBytesPerByte = 48;

std::string string_of(const yaml_char_t* text) {
  return text == nullptr ? "" : reinterpret_cast<const char*>(text);
}

// After the first problem, every function returns at once with a value that nobody uses.
class TreeBuilder {
 public:
  TreeBuilder(const std::string& text, const YamlOptions& options)
      : options_(options), max_bytes_(std::max(kMaxTreeBytes, kTreeBytesPerByte * text.size())) {
    yaml_parser_initialize(&parser_);
    yaml_parser_set_input_string(&parser_, reinterpret_cast<const yaml_char_t*>(text.data()),
                                 text.size());
  }
  ~TreeBuilder() {
    yaml_event_delete(&event_);
    yaml_parser_delete(&parser_);
  }
  TreeBuilder(const TreeBuilder&) = delete;
  TreeBuilder& operator=(const TreeBuilder&) = delete;

  Result<YamlNode> build() {
    YamlNode root;
    while (advance_before(YAML_STREAM_END_EVENT)) {
      if (event_.type != YAML_DOCUMENT_START_EVENT || !advance_before(YAML_NO_EVENT)) continue;
      YamlNode document = read_node(0);
      if (document.is_null()) continue;
      if (!root.is_null()) fail(document.line, "a second YAML document is not supported");
      root = std::move(document);
    }
    if (!problem_.empty()) return Error{problem_};
    return root;
  }

 private:
  void fail(std::size_t line, std::string_view problem) {
    if (!problem_.empty()) return;
    const yaml_mark_t mark =
        parser_.error == YAML_NO_ERROR ? event_.start_mark : parser_.problem_mark;
    problem_ = options_.names_columns ? fmt::format("{}:{}: ", line, mark.column + 1)
                                      : fmt::format("line {}: ", line);
    problem_ += printable(problem);
  }

  // Reads the next event. Returns false if it is `end`, or if there is a problem.
  bool advance_before(yaml_event_type_t end) {
    yaml_event_delete(&event_);
    if (problem_.empty() && yaml_parser_parse(&parser_, &event_) == 0) {
      const bool has_mark = parser_.error != YAML_READER_ERROR;
      const yaml_char_t* const start = parser_.input.string.start;
      fail(1 + (has_mark ? parser_.problem_mark.line
                         : std::size_t(std::count(start, start + parser_.problem_offset, '\n'))),
           fmt::format("this is not valid YAML: {}",
                       parser_.problem == nullptr ? "out of memory" : parser_.problem));
    }
    return problem_.empty() && event_.type != end;
  }

  // Counts a copy of `node` against the limits: aliases of aliases grow exponentially.
  void count_copy(const YamlNode& node, int depth) {
    bytes_ += sizeof node + node.key.size() + node.text.size();
    const std::size_t line = event_.start_mark.line + 1;
    if (depth > kMaxYamlDepth) fail(line, "lists and maps are nested too deeply");
    if (bytes_ > max_bytes_) fail(line, "there are too many values, with aliases expanded");
    for (const YamlNode& child : node.children) count_copy(child, depth + 1);
  }

  YamlNode read_node(int depth, bool is_key = false) {
    YamlNode node;
    node.line = event_.start_mark.line + 1;
    node.column = event_.start_mark.column + 1;
    count_copy(node, depth);
    if (event_.type == YAML_ALIAS_EVENT) {
      const std::string name = string_of(event_.data.alias.anchor);
      if (!anchors_.contains(name)) fail(node.line, fmt::format("*{} has no anchor", name));
      count_copy(anchors_[name], depth);
      return anchors_[name];
    }
    // The events of scalars, lists and maps all begin with these two members.
    const std::string anchor = string_of(event_.data.scalar.anchor);
    const std::string tag = string_of(event_.data.scalar.tag);
    if (!tag.empty() && (!tag.starts_with("tag:yaml.org,2002:") || tag.ends_with(":binary"))) {
      fail(node.line, fmt::format("the tag {} is not supported", tag));
    }
    if (event_.type == YAML_SCALAR_EVENT) {
      read_scalar(node, tag, is_key);
    } else if (event_.type == YAML_MAPPING_START_EVENT) {
      read_map(node, depth);
    } else {
      node.kind = YamlNode::Kind::list;
      while (advance_before(YAML_SEQUENCE_END_EVENT)) node.children.push_back(read_node(depth + 1));
    }
    if (!anchor.empty()) {
      count_copy(node, depth);
      anchors_[anchor] = node;
    }
    return node;
  }

  void read_scalar(YamlNode& node, const std::string& tag, bool is_key) {
    const auto& scalar = event_.data.scalar;
    const std::string text(reinterpret_cast<const char*>(scalar.value), scalar.length);
    // libyaml has refused all other bytes that are not text.
    if (text.find('\0') != std::string::npos)
      fail(node.line, "a value has a NUL or is not valid UTF-8");
    const bool looks_null =
        text.empty() || text == "~" || text == "null" || text == "Null" || text == "NULL";
    if (looks_null && scalar.style == YAML_PLAIN_SCALAR_STYLE && !tag.ends_with(":str")) return;
    node.kind = YamlNode::Kind::scalar;
    const bool is_decoded =
        tag.empty() ? scalar.style == YAML_PLAIN_SCALAR_STYLE : !tag.ends_with(":str");
    node.is_quoted = !is_decoded;
    node.text = is_decoded && !is_key && options_.decode ? options_.decode(text) : text;
  }

  void read_map(YamlNode& node, int depth) {
    node.kind = YamlNode::Kind::map;
    std::set<std::string> keys;
    std::vector<YamlNode> merged;
    while (advance_before(YAML_MAPPING_END_EVENT)) {
      const YamlNode key = read_node(depth + 1, true);
      if (!key.is_scalar()) fail(key.line, "a key must be a string");
      if (!keys.insert(key.text).second) {
        fail(key.line, fmt::format("the key \"{}\" appears twice", key.text));
      }
      if (!advance_before(YAML_NO_EVENT)) return;
      YamlNode value = read_node(depth + 1);
      value.key = key.text;
      value.line = key.line;
      value.column = key.column;
      if (key.text != "<<") {
        node.children.push_back(std::move(value));
      } else if (value.is_list()) {
        merged = std::move(value.children);
      } else {
        merged.push_back(std::move(value));
      }
    }
    // The map's own keys win, and then those of the earlier merged map.
    for (YamlNode& source : merged) {
      if (!source.is_map()) fail(source.line, "<< needs a map or a list of maps");
      for (YamlNode& child : source.children) {
        if (keys.insert(child.key).second) node.children.push_back(std::move(child));
      }
    }
  }

  const YamlOptions& options_;
  const std::size_t max_bytes_;
  yaml_parser_t parser_{};
  yaml_event_t event_{};
  std::map<std::string, YamlNode> anchors_;
  std::size_t bytes_ = 0;
  std::string problem_;
};

}  // namespace

const YamlNode& YamlNode::operator[](std::string_view name) const {
  static const YamlNode kMissing;
  if (!is_map()) return kMissing;
  const auto it = std::find_if(children.begin(), children.end(),
                               [&](const YamlNode& child) { return child.key == name; });
  return it == children.end() ? kMissing : *it;
}

Result<YamlNode> parse_yaml(const std::string& text, const YamlOptions& options) {
  return TreeBuilder(text, options).build();
}

}  // namespace faultline
