#include "harness/api/draw/subject.hpp"

#include "harness/api/draw/allowed_values.hpp"
#include "harness/api/draw/memory.hpp"
#include "harness/api/names.hpp"

namespace faultline::api {

Subject::Subject(const Call& call, const Json& arguments) : call_(&call) {
  for_each_leaf(arguments, [this](const Leaf& leaf, const Json& value) {
    if (!value.is_boolean()) add(leaf.parent, leaf.name, value);
  });
}

void Subject::see_answer(const CallOp& done) {
  for_each_leaf(done.answer, [&](const Leaf& leaf, const Json& value) {
    if (!done.label.empty() && !value.is_boolean() && leaf.path == leaf.pointer)
      add(leaf.parent, leaf.name, reference_to(done.label, leaf.pointer));
  });
}

// The key "id" alone would let the id of a job stand for that of an item.
void Subject::add(const std::string& parent, const std::string& name, const Json& value) {
  for (const std::string& key : keys_of_argument(*call_, parent, name)) {
    if (!is_identifier(key)) values_.emplace(key, value);
  }
}

bool Subject::aim(const TestedApi& api, const Call& other, Json& arguments, Rng& rng) const {
  const Json drawn = arguments;
  bool is_aimed = false;
  for_each_leaf(drawn, [&](const Leaf& leaf, const Json& old) {
    for (const std::string& key : keys_of_argument(other, leaf.parent, leaf.name)) {
      const auto found = values_.find(key);
      if (found == values_.end()) continue;
      const Json& value = found->second;
      const bool fits = old.is_string() == value.is_string() || bare_text(value).starts_with("${");
      if (old.is_boolean() || !fits || !allows_at(api, other, leaf.path, value)) continue;
      if (!other.is_read && leaf.pointer.starts_with("/body") && rng.chance(1, 2)) return;
      arguments[Json::json_pointer(leaf.pointer)] = value;
      is_aimed = true;
      return;
    }
  });
  return is_aimed;
}

}  // namespace faultline::api
