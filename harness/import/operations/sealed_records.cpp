#include "harness/import/operations/sealed_records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <boost/unordered/unordered_flat_set.hpp>
#include <map>
#include <utility>

#include "harness/import/formats/edn_ops.hpp"
#include "harness/import/operations/outcomes.hpp"
#include "harness/import/operations/versioned_puts.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/json/json_value.hpp"
#include "harness/store/jsonl/op_words.hpp"
#include "harness/store/jsonl/symbol_cache.hpp"

namespace faultline::formats {
namespace {

using NamedForms = std::vector<std::pair<std::string, const Edn*>>;

Value literal_value(const Edn& form);

// A number that no double holds exactly stays a text, as do fractions and symbols.
Value literal_number(const Edn& form) {
  if (const auto number = form.integer()) return *number;
  const Json json = Json::parse(form.source, nullptr, false);
  return (json.is_number() ? any_value(json) : std::nullopt).value_or(Value(form.source));
}

Value literal_object(const NamedForms& members) {
  Json object = Json::object();
  for (const auto& [name, form] : members) object[name] = to_json(literal_value(*form));
  // The readers allow a little more depth than a value may have.
  return any_value(object).value_or(Value("nested too deeply"));
}

std::string name_of_member(const Edn& key) {
  return key.is_text() ? key.text() : std::string(key.spelling());
}

// Returns the form as JSON has it. A keyword is a text, and a set a sorted list.
Value literal_value(const Edn& form) {
  if (form.kind == Edn::Kind::tagged) return literal_value(form.untagged());
  if (form.kind == Edn::Kind::boolean) return Value::of_json(form.value().text());
  if (form.is_number()) return literal_number(form);
  if (form.is_map()) {
    NamedForms members;
    for (std::size_t i = 0; i + 1 < form.items.size(); i += 2)
      members.emplace_back(name_of_member(form.items[i]), &form.items[i + 1]);
    return literal_object(members);
  }
  if (form.items.empty()) return form.value();
  Value::List items;
  for (const Edn& item : form.items) items.push_back(literal_value(item));
  if (!form.is_sequence()) std::ranges::sort(items);
  return items;
}

}  // namespace

class SealedRecords::Sealer {
 public:
  // A field is left to the usual readers, or is a part of the operation. One `without_role` belongs
  // to the argument if its record has no field for that.
  enum class Use : std::uint8_t { left, function, argument, result, without_role };

  Sealer(Schema schema, Schema given) : schema_(std::move(schema)), given_(std::move(given)) {}

  Use use_of(std::string_view name) const {
    const Role role = schema_.role_of(name);
    const std::string letters = letters_of(name);
    const bool is_given = std::ranges::count(given_.fields, name, &Field::name) > 0;
    if (role == Role::f) return Use::function;
    if (role == Role::result) return Use::result;
    if (role == Role::value || role == Role::args) {
      if (is_given || is_one_of(letters, {"value", "input", "args", "arg"})) return Use::argument;
      return Use::without_role;
    }
    if (role == Role::key) return is_given || letters == "key" ? Use::left : Use::without_role;
    if (role == Role::error && is_versioned()) return Use::without_role;
    if (role != Role::unknown) return Use::left;
    const bool may_be_time = !schema_.is_of_operations() && !schema_.has(Role::time) &&
                             std::ranges::count(kTimesOfEvents, name) > 0;
    const bool may_be_outcome = is_outcome_name(name) && !is_versioned();
    return may_be_time || may_be_outcome ? Use::left : Use::without_role;
  }

  void seal(Record& record) {
    while (record.tree.kind == Edn::Kind::tagged) record.tree = Edn(record.tree.untagged());
    std::vector<Edn>& items = record.tree.items;
    if (!record.tree.is_map() || items.size() % 2 != 0 || !is_of_client(record.tree)) return;
    const bool has_argument = has_field(items, Use::argument);
    const auto is_taken = [&](Use use) {
      return use != Use::left && (use != Use::without_role || !has_argument || is_versioned());
    };
    LiteralOperation& operation = operations_.emplace_back();
    NamedForms arguments;
    for (std::size_t i = 0; i < items.size(); i += 2) {
      const Use use = known_use(items[i].name());
      const Edn& form = items[i + 1];
      if (!is_taken(use)) continue;
      if (use == Use::function) {
        operation.f =
            symbols_.of(given_.function(form.name().empty() ? form.source : word_of(form)));
      } else if (use == Use::result) {
        operation.result = literal_value(form);
      } else {
        arguments.emplace_back(name_of_member(items[i]), &form);
      }
    }
    if (has_argument && arguments.size() == 1 && !is_versioned()) {
      operation.argument = literal_value(*arguments.front().second);
    } else if (!arguments.empty()) {
      operation.argument = literal_object(arguments);
    }
    std::size_t kept = 0;
    for (std::size_t i = 0; i < items.size(); i += 2) {
      if (is_taken(known_use(items[i].name()))) continue;
      std::swap(items[kept++], items[i]);
      std::swap(items[kept++], items[i + 1]);
    }
    items.resize(kept);
    record.add(kFunction, {Edn::Kind::text, "write", {}});
    if (record.is_torn) return;  // Nobody knows whether it has all of its parts.
    record.add(kNumber,
               {Edn::Kind::number, record.keep(fmt::to_string(operations_.size() - 1)).source, {}});
  }

  const LiteralOperation& operation(const Value& number) const {
    return operations_.at(static_cast<std::size_t>(number.integer()));
  }
  bool is_versioned() const { return given_.operations == Operations::versioned; }
  const Schema& given() const { return given_; }

  // Returns the fields that were sealed, with the roles that they have for the user.
  std::vector<Field> sealed_fields() const {
    std::vector<Field> fields;
    for (const auto& [name, use] : uses_) {
      if (use == Use::left || use == Use::without_role || name == kOnlyFunction) continue;
      fields.push_back({name, use == Use::argument ? Role::value : schema_.role_of(name)});
    }
    return fields;
  }

  static constexpr std::string_view kFunction = "sealed function";
  static constexpr std::string_view kNumber = "sealed number";

 private:
  Use known_use(std::string_view name) {
    const auto known = uses_.find(name);
    return known != uses_.end() ? known->second : uses_[std::string(name)] = use_of(name);
  }

  bool has_field(const std::vector<Edn>& items, Use use) {
    for (std::size_t i = 0; i < items.size(); i += 2) {
      if (known_use(items[i].name()) == use) return true;
    }
    return false;
  }

  // Returns false for the faults of a nemesis, and for the marks of a test.
  bool is_of_client(const Edn& map) {
    bool has_role = false;
    for (std::size_t i = 0; i < map.items.size(); i += 2) {
      const std::string_view name = map.items[i].name();
      if (map.items[i + 1].name() == "nemesis" && schema_.role_of(name) == Role::process)
        return false;
      has_role = has_role || (known_use(name) != Use::without_role && name != kOnlyFunction);
    }
    return has_role;
  }

  const Schema schema_;
  const Schema given_;
  std::map<std::string, Use, std::less<>> uses_;
  std::vector<LiteralOperation> operations_;  // Each pass over the records adds them anew.
  SymbolCache symbols_;
};

SealedRecords::SealedRecords(const Records& records, const Schema& schema, const Schema& given)
    : sealer_(std::make_shared<Sealer>(schema, given)),
      records_(records.rewritten([sealer = sealer_](Record& record) { sealer->seal(record); })),
      schema_(schema) {
  // The faults of a nemesis keep their function and their value.
  std::erase_if(schema_.fields, [&](const Field& field) {
    return sealer_->use_of(field.name) != Sealer::Use::left && field.role != Role::f;
  });
  schema_ = schema_.with(Sealer::kFunction, Role::f).with(Sealer::kNumber, Role::value);
  if (!schema.has(Role::f)) schema_ = schema_.with("f", Role::f);
  schema_.functions.clear();
}

Result<void> SealedRecords::unseal(RecordedHistory& history) const {
  // A function that has a result anywhere returned null where that is missing. Others return their
  // value, as in Jepsen's histories.
  boost::unordered_flat_set<std::size_t> with_results;
  for (const Op& op : history.ops) {
    if (op.is_nemesis() || !op.value.is_integer()) continue;
    const LiteralOperation& parts = sealer_->operation(op.value);
    if (parts.result) with_results.insert(parts.f.id());
  }
  boost::unordered_flat_map<Process, std::pair<Op, const LiteralOperation*>> open;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    Op& op = history.ops[i];
    if (op.is_nemesis()) continue;
    if (!op.value.is_integer()) {
      return Error{fmt::format("{}:{}: expected an operation with a function",
                               records_.source().name(), history.lines[i])};
    }
    const LiteralOperation& parts = sealer_->operation(op.value);
    auto& [invoked, asked] = open[op.process];
    if (op.type == OpType::invoke) {
      op.f = parts.f;
      op.value = parts.argument;
      if (sealer_->is_versioned()) restate_versioned_call(sealer_->given(), op);
      invoked = op;
      asked = &parts;
      continue;
    }
    const bool lacks_result = asked == &parts && with_results.contains(parts.f.id());
    op.f = asked == nullptr ? parts.f : invoked.f;
    op.value = op.type != OpType::ok
                   ? invoked.value
                   : parts.result.value_or(lacks_result ? Value() : parts.argument);
    if (sealer_->is_versioned()) restate_versioned_end(invoked, parts, op);
  }
  std::erase_if(history.schema.fields, [](const Field& field) {
    return field.role == Role::f || field.name == Sealer::kNumber || field.name == "value";
  });
  for (const Field& field : sealer_->sealed_fields())
    history.schema = history.schema.with(field.name, field.role);
  return {};
}

}  // namespace faultline::formats
