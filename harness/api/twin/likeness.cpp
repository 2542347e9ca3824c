#include "harness/api/twin/likeness.hpp"

#include <algorithm>

#include "harness/api/names.hpp"
#include "harness/core/tools/base64.hpp"

namespace faultline::api {
namespace {

// Equal small numbers may mean different things, such as an index and a version.
bool is_small_number(const Json& value) {
  constexpr std::size_t kMaxDigits = 6;
  const std::string text = bare_text(value);
  return text.size() <= kMaxDigits && text.find_first_not_of("-0123456789") == std::string::npos;
}

std::string key_of(const std::string& field, const Json& value) {
  return is_small_number(value) ? field.substr(field.rfind('/') + 1) + " " + json_text(value)
                                : json_text(value);
}

Json value_at(const Json& json, const Leaf& leaf) {
  const Json::json_pointer pointer(leaf.pointer);
  return json.contains(pointer) ? json.at(pointer) : Json();
}

// A small number counts only under a similar name. A text may be a part of another, or in Base64.
bool has_value(const Leaf& argument, const Json& sent, const Leaf& field, const Json& value) {
  const std::string text = bare_text(sent);
  const std::string wanted = bare_text(value);
  if (!is_small_number(value)) {
    return text.find(wanted) != std::string::npos ||
           base64_decode(text).value_or("").find(wanted) != std::string::npos;
  }
  const std::vector<std::string> one = words_in(argument.name);
  const std::vector<std::string> other = words_in(field.name);
  return text == wanted && (one.empty() || other.empty() || one.back() == other.back());
}

// Returns in how many values two items of lists differ.
std::size_t distance(const nlohmann::json& first, const nlohmann::json& second) {
  return nlohmann::json::diff(first.flatten(), second.flatten()).size();
}

bool has_other_key(const nlohmann::json& object, const nlohmann::json& other) {
  const auto items = object.items();
  return std::any_of(items.begin(), items.end(),
                     [&](const auto& item) { return !other.contains(item.key()); });
}

}  // namespace

Likeness::Likeness(std::vector<std::string> ignored, const std::vector<RecordedCall>& calls)
    : ignored_(std::move(ignored)) {
  std::set<std::string> references;
  std::set<std::string> passed;
  for (const RecordedCall& call : calls) {
    for_each_leaf(CallOp::of(call.invocation)->arguments, [&](const Leaf& leaf, const Json& value) {
      const Json sent = value_at(call.done.arguments, leaf);
      if (sent == value) return;
      references.insert(bare_text(value));
      if (!is_small_number(sent)) passed.insert(json_text(sent));
    });
  }
  for (const RecordedCall& call : calls) {
    for_each_leaf(call.done.answer, [&](const Leaf& leaf, const Json& value) {
      if (references.contains(reference_to(call.done.label, leaf.pointer)) ||
          passed.contains(json_text(value)))
        ids_.insert(call.done.name + " " + leaf.path);
    });
  }
}

bool Likeness::is_ignored(const std::string& field) const {
  const auto [known, is_new] = is_ignored_.emplace(field, false);
  if (is_new) known->second = covers_field(ignored_, field);
  return known->second;
}

bool Likeness::is_list(const std::string& field, const Json& json) const {
  return json.is_array() || (json.is_object() && maps_.contains(field));
}

// In the result, lists are sorted, what is empty or varies is left out, and each id is that of the
// first instance.
Likeness::Sorted Likeness::canonical(const std::string& field, const Json& json,
                                     const Bindings& bindings, Side side) const {
  if (json.empty() || is_ignored(field)) return nullptr;
  if (json.is_primitive()) {
    const bool varies = varying_.contains(field);
    const bool is_id = varies && ids_.contains(field);
    const auto& known = side == Side::first ? bindings.of_first : bindings.of_second;
    const auto bound = known.find(key_of(field, json));
    if (bound != known.end() && (is_id || !is_small_number(json)))
      return side == Side::first ? json : bound->second;
    return is_id ? Sorted("(a new id)") : varies ? Sorted() : Sorted(json);
  }
  Sorted result;
  const bool has_items = is_list(field, json);
  for (const auto& [key, part] : json.items()) {
    Sorted inner = canonical(field + (has_items ? "/*" : pointer_step(key)), part, bindings, side);
    if (has_items) {
      result.push_back(std::move(inner));
    } else if (!inner.is_null()) {
      result[key] = std::move(inner);
    }
  }
  if (has_items) std::sort(result.begin(), result.end());
  return result;
}

// Items of a list that differ only in their new ids cannot be told apart, so those stay unbound.
void Likeness::bind(const std::string& field, const Json& first, const Json& second,
                    const Bindings& before, Bindings& after) const {
  if (first.empty() || second.empty() || is_ignored(field)) return;
  if (first.is_primitive() && second.is_primitive()) {
    if (!varying_.contains(field) || !ids_.contains(field)) return;
    after.of_first.emplace(key_of(field, first), second);
    after.of_second.emplace(key_of(field, second), first);
  } else if (is_list(field, first)) {
    std::map<Sorted, std::pair<std::set<Sorted>, std::set<Sorted>>> alike;
    for (const Json& item : first)
      alike[canonical(field + "/*", item, before, Side::first)].first.emplace(item);
    for (const Json& item : second)
      alike[canonical(field + "/*", item, before, Side::second)].second.emplace(item);
    for (const auto& [form, items] : alike) {
      if (items.first.size() == 1 && items.second.size() == 1)
        bind(field + "/*", Json(*items.first.begin()), Json(*items.second.begin()), before, after);
    }
  } else if (first.is_object() && second.is_object()) {
    for (const auto& [key, part] : first.items()) {
      if (second.contains(key)) bind(field + pointer_step(key), part, second[key], before, after);
    }
  }
}

std::optional<FieldDifference> Likeness::compare(const CallOp& first, const CallOp& second,
                                                 Bindings& bindings) const {
  const std::string call = first.name + " ";
  if (first.status != second.status) {
    if (is_ignored(call + "status")) return std::nullopt;
    return FieldDifference{"status", first.status, second.status};
  }
  const Sorted one = canonical(call, first.answer, bindings, Side::first);
  const Sorted other = canonical(call, second.answer, bindings, Side::second);
  if (one == other) {
    Bindings fresh;
    bind(call, first.answer, second.answer, bindings, fresh);
    // Headers are not compared, but later calls may pass them back.
    for_each_leaf(first.headers, [&](const Leaf& leaf, const Json& value) {
      fresh.of_first.emplace(key_of(leaf.path, value), value_at(second.headers, leaf));
    });
    bindings.of_first.merge(fresh.of_first);
    bindings.of_second.merge(fresh.of_second);
    return std::nullopt;
  }
  return differences_between(one, other).front();
}

bool Likeness::have_like_arguments(const CallOp& first, const CallOp& second,
                                   const Bindings& bindings) {
  bool are_alike = true;
  for_each_leaf(first.arguments, [&](const Leaf& leaf, const Json& value) {
    const Json other = value_at(second.arguments, leaf);
    const auto bound = bindings.of_first.find(json_text(value));
    if (bound != bindings.of_first.end()) {
      are_alike &= bound->second == other;
    } else if (value != other) {
      are_alike &= std::ranges::any_of(bindings.of_first, [&](const auto& one) {
        return one.second == other && one.first.ends_with(" " + json_text(value));
      });
    }
  });
  return are_alike;
}

bool Likeness::passes_literally(const CallOp& answered, const Op& invocation) const {
  const Json arguments = CallOp::of(invocation)->arguments;
  bool is_passed = false;
  for_each_leaf(answered.answer, [&](const Leaf& field, const Json& value) {
    if (!varying_.contains(answered.name + " " + field.path)) return;
    for_each_leaf(arguments, [&](const Leaf& argument, const Json& sent) {
      is_passed |= !bare_text(value).empty() && has_value(argument, sent, field, value);
    });
  });
  return is_passed;
}

bool Likeness::learn(const CallOp& first, const CallOp& second) {
  const std::string call = first.name + " ";
  if (first.status != second.status) return is_ignored(call + "status");
  for (const Bindings none;;) {
    const std::size_t before = lessons();
    const Sorted one = canonical(call, first.answer, none, Side::first);
    const Sorted other = canonical(call, second.answer, none, Side::second);
    if (one == other) return true;
    if (!learn_from(call, one, other) || lessons() == before) return false;
  }
}

bool Likeness::learn_from(const std::string& field, const Sorted& first, const Sorted& second) {
  if (first == second) return true;
  if (first.is_array() || second.is_array()) return learn_from_lists(field, first, second);
  if (!first.is_object() && !second.is_object()) {
    varying_.insert(field);
    return true;
  }
  if (!first.is_object() || !second.is_object()) return false;
  if (has_other_key(first, second) && has_other_key(second, first)) {
    maps_.insert(field);
    return true;
  }
  Sorted both = first;
  both.update(second);
  const auto items = both.items();
  return std::all_of(items.begin(), items.end(), [&](const auto& item) {
    return learn_from(field + pointer_step(item.key()), first.value(item.key(), Sorted()),
                      second.value(item.key(), Sorted()));
  });
}

// Only the most similar pair of items teaches something. The caller then looks at the lists anew.
bool Likeness::learn_from_lists(const std::string& field, const Sorted& first, Sorted second) {
  if (first.type() != second.type() || first.size() != second.size()) return false;
  std::optional<Sorted> lonely;
  for (const Sorted& item : first) {
    const auto same = std::find(second.begin(), second.end(), item);
    if (same == second.end()) {
      lonely = item;
    } else {
      second.erase(same);
    }
  }
  const auto closest =
      std::min_element(second.begin(), second.end(), [&](const Sorted& one, const Sorted& other) {
        return distance(*lonely, one) < distance(*lonely, other);
      });
  return !lonely || learn_from(field + "/*", *lonely, *closest);
}

}  // namespace faultline::api
