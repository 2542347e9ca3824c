// YamlNode: a YAML document as a tree, with aliases and merge keys resolved. A plain value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/result.hpp"

namespace faultline {

struct YamlNode {
  enum class Kind : std::uint8_t { null, scalar, list, map };
  Kind kind = Kind::null;
  std::string key;                 // under which its map has it
  std::string text;                // of a scalar
  std::vector<YamlNode> children;  // in the order of the file
  std::size_t line = 0;            // from 1; in a map, that of its key
  std::size_t column = 0;
  bool is_quoted = false;
  std::string place;               // for messages; `parse_yaml` leaves it empty

  // Returns a null node if this is not a map or lacks the key.
  const YamlNode& operator[](std::string_view name) const;
  bool has(std::string_view name) const { return (*this)[name].line != 0; }
  bool is_null() const { return kind == Kind::null; }
  bool is_scalar() const { return kind == Kind::scalar; }
  bool is_list() const { return kind == Kind::list; }
  bool is_map() const { return kind == Kind::map; }
};

struct YamlOptions {
  // Returns the text of a value without quotes. If this is null, such a value stays as it is.
  std::function<std::string(const std::string&)> decode = nullptr;
  bool names_columns = false;  // An error begins with "3:7:" instead of "line 3:".
};

// Refuses duplicate keys, several documents, custom tags, NUL, and trees that are too deep or too
// large. The error begins with a line number.
Result<YamlNode> parse_yaml(const std::string& text, const YamlOptions& options);

}  // namespace faultline
