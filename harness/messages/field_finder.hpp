// FieldFinder: finds the fields of one message or entry, where a mapping says or by their usual
// names. It refers to the fields and the paths. One thread.
#pragma once

#include <array>
#include <cstdint>
#include <list>
#include <optional>
#include <string>
#include <vector>

#include "harness/json/json_value.hpp"
#include "harness/messages/mapping.hpp"

namespace faultline::messages {

class FieldFinder {
 public:
  struct Field {
    std::string name;  // It is plain.
    const std::string* key;
    const Json* value;
  };

  FieldFinder(const Json& fields, bool is_protobuf, const FieldPaths& common);
  // These paths come before the common ones.
  void prefer(const FieldPaths* own) { own_ = own; }

  // Each returns null if there is no such field. Missing numbers of Protocol Buffers are zero.
  const Json* find(FieldRole role);
  const Json* at(const FieldPath& path);
  const Json* named(std::string_view plain) const;
  bool has(FieldRole role) { return find(role) != nullptr; }
  bool is_mapped(FieldRole role) const { return path_of(role) != nullptr; }

  // Returns ProtocolMessage::kUnknown unless the field is a whole number, or a text that is one.
  std::int64_t number(FieldRole role);
  // Also reads a pair of a round and a proposer.
  std::int64_t ballot(FieldRole role);
  // Reads true, a number that is not 0, or a text such as "OK". Returns nullopt without the field.
  std::optional<bool> flag(FieldRole role);
  // Returns the items of a list. A single item stands for a list of itself.
  std::vector<const Json*> items(FieldRole role);
  // Returns a finder for such an item, with the same paths.
  FieldFinder inside(const Json& item);
  // Returns a hash of the field that does not depend on the order in maps, or 0 if it is empty.
  std::uint64_t digest(const Json* value) const;

  // Returns the highest number among the fields that no role has taken, or kUnknown.
  std::int64_t highest_other_number() const;
  // Returns the fields that no role has taken.
  std::vector<Field> others() const;
  // Returns "term, prev_log_index = PrevLogEntry" for the roles that were found.
  std::string found_text() const;

 private:
  const FieldPath* path_of(FieldRole role) const;
  bool is_taken(const Json* value) const;
  const Json* decoded(const Json* value);

  const Json& root_;
  const bool is_protobuf_;
  const FieldPaths& common_;
  const FieldPaths* own_ = nullptr;
  std::vector<Field> fields_;  // The outer ones come first.
  std::array<const Json*, kFieldRoles> found_{};
  std::list<Json> nested_;  // These are messages of Protocol Buffers inside of the fields.
};

// Returns a text as it is, and the decimal form of a number or a flag. Any other value gives "".
std::string scalar_text(const Json* value);

}  // namespace faultline::messages
