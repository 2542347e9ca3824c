#include "harness/api/draw/subject.hpp"

#include "harness/api/draw/allowed_values.hpp"
#include "harness/api/draw/memory.hpp"
#include "harness/api/names.hpp"

namespace faultline::api {
namespace {

// A field in the body of a write may be data as well as a name.
bool is_shared(const Call& call, const Leaf& leaf, Rng& rng) {
  return call.is_read || !leaf.pointer.starts_with("/body") || !rng.chance(1, 2);
}

// Only the system knows its ids, and a path names what the call is about. But a field such as
// "user_name" may also name something that the call creates.
bool is_renamed(const Call& call, const Leaf& leaf, const Json& value, Rng& rng) {
  if (bare_text(value).starts_with("${")) return true;
  if (leaf.parent.empty() && call.route.path.contains("{" + leaf.name + "}")) return true;
  const std::vector<std::string> words = words_in(leaf.name);
  return !words.empty() && (is_identifier(words.back()) || words.back() == "key") &&
         rng.chance(1, 2);
}

}  // namespace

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

bool Subject::aim(const TestedApi& api, const Call& other, Json& arguments, Rng& rng,
                  Fields fields) const {
  const Json drawn = arguments;
  bool is_aimed = false;
  for_each_leaf(drawn, [&](const Leaf& leaf, const Json& old) {
    for (const std::string& key : keys_of_argument(other, leaf.parent, leaf.name)) {
      const auto found = values_.find(key);
      if (found == values_.end()) continue;
      const Json& value = found->second;
      const bool fits = old.is_string() == value.is_string() || bare_text(value).starts_with("${");
      if (old.is_boolean() || !fits || !allows_at(api, other, leaf.path, value)) continue;
      if (fields == Fields::names ? !is_renamed(other, leaf, old, rng)
                                  : !is_shared(other, leaf, rng))
        return;
      arguments[Json::json_pointer(leaf.pointer)] = value;
      is_aimed = true;
      return;
    }
  });
  return is_aimed;
}

}  // namespace faultline::api
