#include "harness/import/records/nested_fields.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>
#include <vector>

#include "harness/import/conventions/function_names.hpp"
#include "harness/import/formats/edn_ops.hpp"
#include "harness/import/operations/outcomes.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/import/schema/time_names.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

using FieldList = std::vector<Edn>;  // names and values in turn

Edn text_form(std::string_view text) {
  return {Edn::Kind::text, text, {}};
}

void replace_field(FieldList& fields, std::size_t at, FieldList others) {
  const auto place = fields.begin() + static_cast<std::ptrdiff_t>(at);
  fields.insert(fields.erase(place, place + 2), std::make_move_iterator(others.begin()),
                std::make_move_iterator(others.end()));
}

// Returns the position of the first field for which holds(name, value) is true.
std::optional<std::size_t> field_where(const Edn& map, const auto& holds) {
  for (std::size_t i = 0; map.is_map() && i + 1 < map.items.size(); i += 2) {
    if (holds(map.items[i].name(), map.items[i + 1])) return i;
  }
  return std::nullopt;
}

bool leads_through(std::string_view path, std::string_view name) {
  return path.size() > name.size() && path[name.size()] == '.' && path.starts_with(name);
}

// Removes the field at the path, and the objects that this leaves empty. Returns its value.
std::optional<Edn> take_nested(Edn& map, std::string_view path) {
  const auto at = field_where(map, [&](std::string_view name, const Edn& value) {
    return name == path || (value.is_map() && leads_through(path, name));
  });
  if (!at) return std::nullopt;
  const std::size_t length = map.items[*at].name().size();
  Edn& value = map.items[*at + 1];
  std::optional<Edn> taken = length == path.size() ? std::exchange(value, {})
                                                   : take_nested(value, path.substr(length + 1));
  if (taken && value.items.empty()) replace_field(map.items, *at, {});
  return taken;
}

// serde names variants as Rust does.
bool is_variant_name(std::string_view name) {
  return !name.empty() && name[0] >= 'A' && name[0] <= 'Z';
}

bool holds_arguments(std::string_view name) {
  return is_one_of(letters_of(name), {"input", "request", "req", "args", "arguments", "params",
                                      "payload", "content", "data", "c"});
}

// Returns the fields that the content of a variant stands for: Get("x"), Put("x", 4), Write(4).
FieldList fields_of_content(std::string_view f, Edn content) {
  if (content.is_map() || content.is_nil()) return std::move(content.items);
  const unsigned traits = traits_of(f);
  if (traits == kOnlyReturns || (traits & kDeletes) != 0)
    return {text_form("key"), std::move(content)};
  const bool writes = is_one_of(letters_of(f), {"write", "put", "set", "store", "append"});
  const bool swaps = (traits & kSwaps) != 0;
  if (!(writes || swaps) || content.items.size() != (swaps ? 3U : 2U))
    return {text_form("value"), std::move(content)};
  const Edn key = content.items.front();
  content.items.erase(content.items.begin());
  return {text_form("key"), key, text_form("value"), swaps ? content : content.items.front()};
}

class Unfolding {
 public:
  Unfolding(Record& record, const Schema& given)
      : record_(record), map_(record.tree), given_(given) {}

  // Unfolds one object, and returns whether there was one.
  bool step() {
    if (!std::ranges::any_of(map_.items, &Edn::is_map)) return false;
    if (lift_given()) return true;
    // A user's model gets its values whole, unless the record is nothing but a variant of an event.
    const auto is_of_operation = [this](std::string_view name, const Edn& value) {
      return !value.is_map() &&
             (time_name(name).role == TimeRole::call || given_.role_of(name) == Role::type ||
              is_name_of_function(name, given_));
    };
    if (given_.operations && field_where(map_, is_of_operation)) return false;
    for (std::size_t at = 0; at + 1 < map_.items.size(); at += 2) {
      if (!map_.items[at + 1].is_map()) continue;
      if (given_.operations
              ? unfold_event(at)
              : unfold_call(at) || unfold_rest(at) || unfold_event(at) || unfold_group(at))
        return true;
    }
    return false;
  }

 private:
  bool lift_given() {
    bool has_lifted = false;
    for (const auto& [path, role] : given_.fields) {
      if (path.find('.') == std::string::npos || find_keyword(map_, path) != nullptr) continue;
      std::optional<Edn> value = take_nested(map_, path);
      has_lifted = has_lifted || value;
      if (value) record_.add(path, std::move(*value));
    }
    return has_lifted;
  }

  bool is_function(std::string_view word) const {
    return given_.function(word) != word || is_known_function(word);
  }

  bool has_function() const {
    const auto is_it = [&](std::string_view name, const Edn& value) {
      return !value.is_map() && is_name_of_function(name, given_);
    };
    return has_call_ || field_where(map_, is_it);
  }

  // Replaces the object at `at` by the name of a variant, under `name`, and by its `fields`.
  bool spread(std::size_t at, const Edn& name, const Edn& variant, FieldList fields) {
    fields.insert(fields.begin(), {name, variant});
    replace_field(map_.items, at, std::move(fields));
    return true;
  }

  bool spread_call(std::size_t at, const Edn& name, const Edn& f, Edn& content) {
    has_call_ = true;
    return spread(at, name, f, fields_of_content(given_.function(f.name()), std::move(content)));
  }

  bool unfold_call(std::size_t at) {
    if (has_function()) return false;
    const Edn name = map_.items[at];
    Edn& call = map_.items[at + 1];
    if (is_variant_name(name.name()) && is_function(name.name()))
      return spread_call(at, text_form("f"), name, call);
    const std::string letters = letters_of(name.name());
    if (!is_one_of(letters, {"input", "request", "req", "call", "invocation"}) &&
        std::ranges::count(kNamesOfFunction, letters) == 0 && name.name() != given_.first(Role::f))
      return false;
    if (call.items.size() == 2 && is_function(call.items[0].name()))
      return spread_call(at, name, call.items[0], call.items[1]);
    auto f = field_where(call, [&](std::string_view member, const Edn& value) {
      return (!value.name().empty() || given_.function(value.source) != value.source) &&
             is_name_of_function(member, given_);
    });
    // The requests of etcd's tests have a reader of their own.
    if (!f && !given_.has(Role::f) && field_of(call, "Type").name() != "txn") {
      f = field_where(call, [&](std::string_view member, const Edn& value) {
        return (is_tag_name(member) ||
                std::ranges::count(kNamesOfFunction, letters_of(member)) > 0) &&
               is_function(value.name());
      });
      if (f) call.items[*f] = path_to(name, call.items[*f]);
    }
    if (!f) return false;
    if (call.items.size() == 4 && *f == 0 && is_content(call.items[2].name()))
      return spread_call(at, call.items[0], call.items[1], call.items[3]);
    has_call_ = true;
    replace_field(map_.items, at, std::move(call.items));
    return true;
  }

  bool is_content(std::string_view name) const {
    return holds_arguments(name) && given_.role_of(name) == Role::unknown;
  }

  Edn path_to(const Edn& object, const Edn& member) {
    return record_.keep(fmt::format("{}.{}", object.name(), member.name()));
  }

  // Unfolds what is left of a call or a result of which the user has named a part.
  bool unfold_rest(std::size_t at) {
    const auto has_part = [&](Role role) {
      return std::ranges::any_of(given_.fields, [&](const Field& field) {
        return field.role == role && leads_through(field.name, map_.items[at].name());
      });
    };
    const bool is_result = has_part(Role::result);
    if (!is_result && !has_part(Role::f) && !has_part(Role::key) && !has_part(Role::value))
      return false;
    FieldList rest = std::move(map_.items[at + 1].items);
    if (has_part(Role::f) && rest.size() == 2 && is_content(rest[0].name())) {
      const std::string_view f = field_of(map_, given_.first(Role::f)).name();
      rest = fields_of_content(given_.function(f), std::move(rest[1]));
    }
    for (std::size_t i = 0; i < rest.size(); i += 2) {
      if (is_result || given_.role_of(rest[i].name()) == Role::ignored ||
          find_keyword(map_, rest[i].name()) != nullptr) {
        const bool is_listed = std::ranges::count(given_.fields, rest[i].name(), &Field::name) > 0;
        if (!is_listed) rest[i] = path_to(map_.items[at], rest[i]);
      }
    }
    replace_field(map_.items, at, std::move(rest));
    return true;
  }

  bool unfold_event(std::size_t at) {
    const bool is_whole = map_.items.size() == 2;
    FieldList& variant = is_whole ? map_.items : map_.items[at + 1].items;
    const Edn name = is_whole ? text_form("type") : map_.items[at];
    if (variant.size() != 2 || !is_one_of(name.name(), {"type", "event", "kind"})) return false;
    const std::string word = letters_of(variant[0].name());
    if (!op_type(word) && event_word(word) == EventWord::none) return false;
    Edn& content = variant[1];
    const bool is_call = word == "invoke" || event_word(word) == EventWord::call;
    const std::string_view of_call = given_.operations ? "value" : "op";
    if (!content.is_map() || (given_.operations && !is_whole) ||
        (content.items.size() == 2 && is_variant_name(content.items[0].name())))
      return spread(at, name, variant[0], {text_form(is_call ? of_call : "result"), content});
    return spread(at, name, variant[0], std::move(content.items));
  }

  // Unfolds arguments or times, unless the record has its own.
  bool unfold_group(std::size_t at) {
    const std::string_view name = map_.items[at].name();
    Edn& group = map_.items[at + 1];
    const auto is_only_in_group = [&](const auto& holds) {
      return field_where(group, holds) && !field_where(map_, holds);
    };
    const auto is_key = [](std::string_view member, const Edn&) {
      return letters_of(member) == "key";
    };
    const auto is_call = [](std::string_view member, const Edn&) {
      return time_name(member).role == TimeRole::call;
    };
    const auto is_taken = [&](std::string_view member, const Edn&) {
      return find_keyword(map_, member) != nullptr;
    };
    const bool holds_times = is_one_of(letters_of(name), {"time", "times", "timing", "interval"});
    if (holds_times ? !is_only_in_group(is_call)
                    : !holds_arguments(name) || !is_only_in_group(is_key))
      return false;
    if (std::ranges::count(given_.fields, name, &Field::name) > 0 || field_where(group, is_taken))
      return false;
    replace_field(map_.items, at, std::move(group.items));
    return true;
  }

  Record& record_;
  Edn& map_;
  const Schema& given_;
  bool has_call_ = false;
};

}  // namespace

bool unfold_nested_fields(Record& record, const Schema& given) {
  constexpr int kMaxSteps = 16;
  Unfolding unfolding(record, given);
  int steps = 0;
  while (record.tree.is_map() && !record.is_huge() && steps < kMaxSteps && unfolding.step())
    ++steps;
  return steps > 0;
}

}  // namespace faultline::formats
