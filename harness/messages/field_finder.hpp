// FieldFinder: finds the fields of one message or entry, where a mapping says or by their usual
// names. It refers to the fields and the mapping. One thread.
#pragma once

#include <array>
#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/json/json_value.hpp"
#include "harness/messages/field_values.hpp"
#include "harness/messages/mapping.hpp"

namespace faultline::messages {

using FoundPaths = std::map<FieldRole, FieldPath>;

class FieldFinder {
 public:
  struct Context {
    const Mapping* mapping = nullptr;
    bool is_protobuf = false;
    NodeId receiver = 0;
    // This has what the receiver last sent in the fields that `same_as` names. It may be null.
    const std::map<FieldPath, std::string>* of_receiver = nullptr;
    MessageKind kind = MessageKind::other;  // The mapping may have other fields for each kind.
    FoundPaths* notes = nullptr;            // This gets the place where each role is first found.
  };
  struct Item {
    const Json* value;
    std::int64_t key = ProtocolMessage::kUnknown;  // The items of a map have this number.
  };

  FieldFinder(const Json& fields, const Context& context);
  // Reads the fields as those of that kind from now on.
  void turn_to(MessageKind kind, FoundPaths* notes = nullptr);
  // Lets the usual names reach into nested payloads, unless `basic` is found without them.
  void open_payloads(FieldRole basic);

  const Json& fields() const { return root_; }
  // Each returns null if there is no such field. Missing numbers of Protocol Buffers are zero.
  const Json* find(FieldRole role);
  const Json* at(const FieldPath& path);
  const Json* named(std::string_view plain) const;
  bool has(FieldRole role) { return find(role) != nullptr; }
  const MappedField* mapped(FieldRole role) const {
    return context_.mapping->field(context_.kind, role);
  }

  // These return ProtocolMessage::kUnknown unless the field is a whole number, or a text that is
  // one. A ballot may also be a pair of a round and a proposer.
  std::int64_t number(FieldRole role);
  std::int64_t number(const MappedField& field);
  std::int64_t ballot(FieldRole role);
  std::int64_t ballot(const MappedField& field);
  // These read true, a number that is not 0, or a text such as "OK". Without the field they return
  // nullopt, unless a mapping names it.
  std::optional<bool> flag(FieldRole role);
  bool flag(const MappedField& field);
  // Returns the value as a text that is good for comparing, or "" without the field.
  std::string text(FieldRole role);
  // Returns the items of a list, or of a map from numbers. A single item stands for a list.
  std::vector<Item> items(FieldRole role);
  std::vector<Item> items(const Json* list);
  // Returns a finder for such an item. This finder must outlive it.
  FieldFinder inside(const Json& item);
  // Returns a hash of the field that does not depend on the order in maps, or 0 if it is empty.
  std::uint64_t digest(const Json* value) const;

  // Returns the highest number among the fields that no role has taken, or kUnknown.
  std::int64_t highest_other_number() const;

  // Returns the values of the fields that no role has taken.
  std::vector<const Json*> others() const;
  // Returns whether two fields have a usual name of this flag, and one is true and one false.
  bool is_contradictory(FieldRole role) const;
  // Returns the paths of all values, down to a small depth, with the outer ones first.
  std::vector<FieldPath> paths();

 private:
  struct Field {
    std::string name;  // It is plain.
    const std::string* key;
    const Json* value;
    std::ptrdiff_t parent;  // a position in fields_, or -1
  };

  void add_fields(const Json& object, std::ptrdiff_t parent);
  void add_inner_fields(std::size_t first);
  const Json* present(const FieldPath& path);
  const Json* first_of(const MappedField& field);
  const Json* or_zero(const Json* value) const;
  const Field* by_name(FieldRole role) const;
  bool is_taken(const Json* value) const;
  const Json* opened(const Json* value);

  const Json& root_;
  Context context_;
  std::vector<Field> fields_;  // The outer ones come first.
  std::array<const Json*, kFieldRoles> found_{};
  std::list<std::pair<const Json*, Json>> payloads_;  // These were opened.
};

}  // namespace faultline::messages
