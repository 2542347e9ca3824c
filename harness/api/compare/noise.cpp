#include "harness/api/compare/noise.hpp"

#include <algorithm>
#include <cctype>
#include <set>

#include "harness/api/names.hpp"
#include "harness/core/tools/counted.hpp"

namespace faultline::api {
namespace {

using SortedJson = nlohmann::json;

constexpr const char* kOfCluster = "it also changes for things that were never written";
constexpr const char* kOfOrder = "its order changes from one read to the next";

SortedJson with_sorted_lists(SortedJson json) {
  if (json.is_primitive()) return json;
  for (SortedJson& part : json) part = with_sorted_lists(std::move(part));
  if (json.is_array()) std::sort(json.begin(), json.end());
  return json;
}

std::vector<SortedJson> items_without_order(const SortedJson& list) {
  std::vector<SortedJson> items;
  for (const SortedJson& item : list) items.push_back(with_sorted_lists(item));
  return items;
}

std::string shown(const SortedJson& json) {
  return json.is_null() ? "nothing"
                        : json.dump(-1, ' ', false, SortedJson::error_handler_t::replace);
}

// If both values are lists and their lengths differ, this shows only the items that `other` lacks.
std::string shown_beside(const SortedJson& json, const SortedJson& other) {
  if (!json.is_array() || !other.is_array() || json.size() == other.size()) return shown(json);
  std::multiset<SortedJson> others(other.begin(), other.end());
  SortedJson own;
  for (const SortedJson& item : json) {
    if (others.extract(item).empty()) own.push_back(item);
  }
  return counted(json.size(), "item") + (own.is_null() ? "" : " with " + shown(own));
}

struct Differ {
  std::vector<FieldDifference> found = {};
  std::set<std::string> paths = {};

  void compare(const std::string& path, const std::string& pointer, const SortedJson& first,
               const SortedJson& second) {
    if (first == second) return;
    if (first.is_object() && second.is_object())
      return compare_objects(path, pointer, first, second);
    bool is_of_order = false;
    if (first.is_array() && second.is_array() && first.size() == second.size()) {
      is_of_order = items_without_order(first) != items_without_order(second) &&
                    with_sorted_lists(first) == with_sorted_lists(second);
      for (std::size_t i = 0; i < first.size() && !is_of_order; ++i)
        compare(path + "/*", pointer + "/" + std::to_string(i), first[i], second[i]);
      if (!is_of_order) return;
    }
    if (paths.insert(path).second)
      found.push_back(
          {path, shown_beside(first, second), shown_beside(second, first), is_of_order, pointer});
  }

  void compare_objects(const std::string& path, const std::string& pointer, const SortedJson& first,
                       const SortedJson& second) {
    SortedJson both = first;
    both.update(second);
    for (const auto& [key, value] : both.items()) {
      compare(path + pointer_step(key), pointer + pointer_step(key), first.value(key, SortedJson()),
              second.value(key, SortedJson()));
    }
  }
};

using ValuesByPath = std::map<std::string, std::multiset<std::string>>;

ValuesByPath values_by_path(const Json& json) {
  ValuesByPath values;
  for_each_leaf(json, [&](const Leaf& leaf, const Json& value) {
    values[leaf.path].insert(json_text(value));
  });
  return values;
}

// Fewer values could be those of replicas that answer in turn, or of a write that arrives late.
std::set<std::string> ever_changing_paths(const std::vector<Reply>& replies) {
  constexpr std::size_t kMinValues = 4;
  std::set<std::string> paths;
  if (replies.size() < kMinValues) return paths;
  std::vector<ValuesByPath> all;
  for (const Reply& reply : std::span(replies).last(kMinValues))
    all.push_back(values_by_path(reply.body));
  for (const auto& [path, values] : all.back()) {
    std::set<std::multiset<std::string>> distinct;
    for (const ValuesByPath& other : all) {
      if (other.contains(path) && other.at(path).size() == values.size())
        distinct.insert(other.at(path));
    }
    if (distinct.size() == kMinValues) paths.insert(path);
  }
  return paths;
}

}  // namespace

std::vector<FieldDifference> differences_between(SortedJson first, SortedJson second) {
  // The difference is then named by the field that is missing.
  if (first.is_null() && second.is_object()) first = SortedJson::object();
  if (second.is_null() && first.is_object()) second = SortedJson::object();
  Differ differ;
  differ.compare("", "", first, second);
  return std::move(differ.found);
}

Noise::Noise(NoiseRules rules, std::vector<std::string> nodes)
    : rules_(std::move(rules)), nodes_(std::move(nodes)) {}

bool Noise::learn(const std::string& field, const char* reason) {
  if (covers_field(rules_.data, field)) return false;
  if (!is_ignored(field)) learnt_[field] = reason;
  return true;
}

bool Noise::is_ignored(const std::string& field) const {
  return covers_field(rules_.varies, field);
}

// Returns whether the text is a node's name or address, such as "n2" or "http://10.99.0.2:7000".
bool Noise::names_node(const std::string& text) const {
  const auto is_border = [&](std::size_t at) {
    return at >= text.size() || std::isalnum(static_cast<unsigned char>(text[at])) == 0;
  };
  return text.find_first_of(" \n\"") == std::string::npos &&
         std::ranges::any_of(nodes_, [&](const std::string& node) {
           const std::size_t at = text.find(node);
           return at != std::string::npos && is_border(at - 1) && is_border(at + node.size());
         });
}

SortedJson Noise::cleaned(const std::string& field, const Json& json) {
  const auto is_named = [&](const std::string& pattern) { return names_field(pattern, field); };
  const auto known = learnt_.find(field);
  const std::string_view reason = known == learnt_.end() ? "" : std::string_view(known->second);
  if (std::ranges::any_of(rules_.varies, is_named) || json.empty()) return nullptr;
  if (json.is_primitive()) {
    if (reason == kEverChanging) return nullptr;
    if (json.is_string() && names_node(json) && learn(field, kOfNode)) return "(a node)";
    return json;
  }
  SortedJson result;
  for (const auto& [key, part] : json.items()) {
    if (json.is_array()) {
      result.push_back(cleaned(field + "/*", part));
    } else if (SortedJson clean = cleaned(field + pointer_step(key), part); !clean.is_null()) {
      result[key] = std::move(clean);
    }
  }
  if (json.is_array() && (reason == kOfOrder || std::ranges::any_of(rules_.unordered, is_named)))
    std::sort(result.begin(), result.end());
  return result;
}

std::vector<FieldDifference> Noise::differences(const std::string& call, const Reply& first,
                                                const Reply& second) {
  if (first.status != second.status && (is_ignored(call + " status") || is_ignored(call + " ")))
    return {};
  if (first.status != second.status) return {{"status", first.status, second.status}};
  if (first.kind != Reply::Kind::done || first.body == second.body) return {};
  SortedJson one = cleaned(call + " ", first.body);
  std::vector<FieldDifference> found =
      differences_between(std::move(one), cleaned(call + " ", second.body));
  // An item may have a field of the same name, so the later value must be one of the cluster's.
  std::erase_if(found, [&](const FieldDifference& field) {
    const auto values = suspects_.find(field.path);
    return values != suspects_.end() && values->second.contains(field.second) &&
           !covers_field(rules_.data, call + " " + field.path) &&
           learn("* " + field.path, kOfCluster);
  });
  return found;
}

void Noise::learn_from_unused(const std::string& call, const Reply& reply) {
  if (!reply.is_answer() || !reply.body.is_object()) return;
  const Json& first = unused_.emplace(call + " " + reply.status, reply.body).first->second;
  if (first == reply.body) return;
  const ValuesByPath before = values_by_path(first);
  const ValuesByPath now = values_by_path(reply.body);
  // Answers with lists are skipped, because they may contain real data.
  const auto is_in_list = [](const auto& one) { return one.first.find("/*") != std::string::npos; };
  if (reply.kind == Reply::Kind::done &&
      (std::ranges::any_of(before, is_in_list) || std::ranges::any_of(now, is_in_list)))
    return;
  for (const auto& [path, values] : now) {
    if (before.contains(path) && before.at(path) != values)
      suspects_[path].insert({*before.at(path).begin(), *values.begin()});
  }
}

void Noise::learn_from_logins(const std::string& call, const Reply& oldest, const Reply& middle,
                              const Reply& newest) {
  const std::vector<FieldDifference> earlier = differences(call, oldest, middle);
  for (const FieldDifference& field : differences(call, middle, newest)) {
    if (std::ranges::count(earlier, field.path, &FieldDifference::path) > 0 &&
        learn(call + " " + field.path, "each login changes it"))
      ignore(call + " " + field.path);
  }
}

void Noise::learn_from_repeats(const std::string& call,
                               std::span<const std::vector<Reply>> by_node) {
  const std::string prefix = call + " ";
  std::map<std::string, int> votes;
  int nodes = 0;
  for (const std::vector<Reply>& replies : by_node) {
    if (replies.size() < 2 || replies.back().kind != Reply::Kind::done) continue;
    ++nodes;
    for (const std::string& path : ever_changing_paths(replies)) ++votes[path];
    // A node that catches up may change an order once.
    std::map<std::string, int> reorderings;
    for (std::size_t i = replies.size() - 1; i > 0; --i) {
      for (const FieldDifference& one : differences(call, replies[i - 1], replies[i])) {
        if (one.is_of_order && ++reorderings[one.path] > 1) learn(prefix + one.path, kOfOrder);
      }
      if (reorderings.empty()) break;
    }
  }
  for (const auto& [path, count] : votes) {
    if (count == nodes) learn(prefix + path, kEverChanging);
  }
}

}  // namespace faultline::api
