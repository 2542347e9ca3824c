#include "harness/import/operations/sealed_records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <boost/unordered/unordered_flat_set.hpp>
#include <map>
#include <stdexcept>
#include <utility>

#include "harness/core/tools/utf8.hpp"
#include "harness/import/formats/edn_ops.hpp"
#include "harness/import/formats/literal_value.hpp"
#include "harness/import/operations/outcomes.hpp"
#include "harness/import/operations/versioned_puts.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/store/jsonl/op_words.hpp"
#include "harness/store/jsonl/symbol_cache.hpp"

namespace faultline::formats {

class SealedRecords::Sealer {
 public:
  // A field is left to the usual readers, or is a part of the operation. One `without_role` belongs
  // to the argument if its record has no field for that.
  enum class Use : std::uint8_t { left, function, argument, result, without_role };

  // The readers know Jepsen's histories by the names of their fields, so these names are kept.
  Sealer(const Schema& schema, Schema given)
      : function(schema.role_of("f") == Role::f ? "f" : "sealed function"),
        number(schema.role_of("value") == Role::value ? "value" : "sealed number"),
        schema_(schema),
        given_(std::move(given)) {}

  const std::string_view function;  // These two name the fields of a sealed record.
  const std::string_view number;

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
    if (is_versioned() && !is_given) {
      const bool is_part = is_one_of(letters, {"op", "version", "err", "error"});
      return is_part ? Use::without_role : Use::left;
    }
    if (role == Role::index && !is_given && schema_.is_of_operations()) return Use::without_role;
    if (role != Role::unknown) return Use::left;
    const bool may_be_time = !schema_.is_of_operations() && !schema_.has(Role::time) &&
                             std::ranges::count(kTimesOfEvents, name) > 0;
    return may_be_time || is_outcome_name(name) ? Use::left : Use::without_role;
  }

  void seal(Record& record) {
    try {
      replace_parts(record);
    } catch (const std::range_error& error) {
      if (!fault_) fault_ = Fault{record.offset, error.what()};
    }
  }

  void replace_parts(Record& record) {
    while (record.tree.kind == Edn::Kind::tagged) record.tree = Edn(record.tree.untagged());
    std::vector<Edn>& items = record.tree.items;
    if (!record.tree.is_map() || items.size() % 2 != 0 || !is_of_client(record.tree)) return;
    const bool has_argument = has_field(items, Use::argument);
    const auto is_taken = [&](Use use) {
      return use != Use::left && (use != Use::without_role || !has_argument || is_versioned());
    };
    LiteralOperation& operation = operations_.emplace_back();
    NamedForms arguments;
    NamedForms results;
    for (std::size_t i = 0; i < items.size(); i += 2) {
      const Use use = known_use(items[i].name());
      const Edn& form = items[i + 1];
      if (!is_taken(use)) continue;
      if (use == Use::function) {
        operation.f =
            symbols_.of(given_.function(form.name().empty() ? form.source : word_of(form)));
      } else {
        (use == Use::result ? results : arguments)
            .emplace_back(original_name(name_of_member(items[i])), &form);
      }
    }
    if (!results.empty()) {
      const bool is_one = is_versioned() || (results.size() == 1 && !joins_results_);
      operation.result = is_one ? literal_value(*results.back().second) : literal_object(results);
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
    record.add(function, {Edn::Kind::text, "write", {}});
    if (record.is_torn) return;  // Nobody knows whether it has all of its parts.
    record.add(number,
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
      fields.push_back({std::string(original_name(name)),
                        use == Use::argument ? Role::value : schema_.role_of(name)});
    }
    return fields;
  }

  // Returns the name of a field that the usual readers got, and for which `holds` is true.
  std::string left_field(const auto& holds) const {
    for (const auto& [name, use] : uses_) {
      if (use == Use::left && holds(name, schema_.role_of(name))) return name;
    }
    return "";
  }

  const std::optional<Fault>& fault() const { return fault_; }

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
  const bool joins_results_ = given_.names(Role::result).size() > 1;
  std::map<std::string, Use, std::less<>> uses_;
  std::vector<LiteralOperation> operations_;  // Each pass over the records adds them anew.
  SymbolCache symbols_;
  std::optional<Fault> fault_;
};

SealedRecords::SealedRecords(const Records& records, const Schema& schema, const Schema& given)
    : sealer_(std::make_shared<Sealer>(schema, given)),
      records_(records.rewritten([sealer = sealer_](Record& record) { sealer->seal(record); })),
      schema_(schema) {
  // The faults of a nemesis keep their function and their value.
  std::erase_if(schema_.fields, [&](const Field& field) {
    return sealer_->use_of(field.name) != Sealer::Use::left && field.role != Role::f;
  });
  schema_ = schema_.with(sealer_->function, Role::f).with(sealer_->number, Role::value);
  schema_.functions.clear();
}

Result<RecordedHistory> SealedRecords::unseal(Result<RecordedHistory> history) const {
  const Source& source = records_.source();
  if (const auto& fault = sealer_->fault()) return source.error(fault->offset, fault->what);
  const auto advice = [](const std::string& name) {
    return fmt::format("if \"{}\" is what operations returned, use {}", printable(name),
                       typed_options({.fields = {{name, Role::result}}}));
  };
  if (!history) {
    const std::string name = sealer_->left_field([](std::string_view field, Role role) {
      return role == Role::error || is_outcome_name(field);
    });
    return Error{history.error().message + (name.empty() ? "" : "; " + advice(name))};
  }
  // The usual readers heed such a flag only beside the functions that they know.
  const std::string flag = sealer_->left_field([](std::string_view field, Role role) {
    return role != Role::ignored && functions_of_flag(field) != 0;
  });
  if (!flag.empty()) {
    return Error{fmt::format("{}: {}; if not, {}", source.name(), advice(flag),
                             typed_options({.fields = {{flag, Role::ignored}}}))};
  }
  const Result<void> restored = restore(*history);
  if (!restored) return restored.error();
  return history;
}

Result<void> SealedRecords::restore(RecordedHistory& history) const {
  // A function that has a result anywhere returned null where that is missing. Others return their
  // value, as in Jepsen's histories.
  boost::unordered_flat_set<std::size_t> with_results;
  boost::unordered_flat_set<std::size_t> with_bare_results;
  for (const Op& op : history.ops) {
    if (op.is_nemesis() || !op.value.is_integer()) continue;
    const LiteralOperation& parts = sealer_->operation(op.value);
    if (parts.result) with_results.insert(parts.f.id());
    if (parts.result && parts.argument.is_nothing()) with_bare_results.insert(parts.f.id());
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
    if (lacks_result && !parts.result && op.type == OpType::ok && !parts.argument.is_nothing() &&
        with_bare_results.contains(parts.f.id())) {
      return Error{
          fmt::format("{}:{}: this operation has only a value, and others of its function "
                      "only a result; record what they returned in one field",
                      records_.source().name(), history.lines[i])};
    }
    op.f = asked == nullptr ? parts.f : invoked.f;
    op.value = op.type != OpType::ok
                   ? invoked.value
                   : parts.result.value_or(lacks_result ? Value() : parts.argument);
    if (sealer_->is_versioned()) restate_versioned_end(invoked, parts, op);
  }
  std::erase_if(history.schema.fields, [this](const Field& field) {
    return field.role == Role::f || field.name == sealer_->number || field.name == "value";
  });
  for (const Field& field : sealer_->sealed_fields())
    history.schema = history.schema.with(field.name, field.role);
  return {};
}

}  // namespace faultline::formats
