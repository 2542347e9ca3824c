// Likeness: says whether two instances of a system have given the same answer. Two healthy ones
// differ in ids, times and indexes. It learns those fields from twins that got the same calls. The
// order of a list is not compared, since a few twins cannot rule out that it is random.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/api/compare/noise.hpp"
#include "harness/api/twin/episodes.hpp"

namespace faultline::api {

// The ids that two instances have generated correspond one to one.
struct Bindings {
  std::map<std::string, Json> of_first;   // Each id of the first instance has that of the second,
  std::map<std::string, Json> of_second;  // and the other way round.
};

class Likeness {
 public:
  // `ignored` has patterns of fields. A field counts as an id if the calls pass its values back.
  Likeness(std::vector<std::string> ignored, const std::vector<RecordedCall>& calls);

  // Takes the completions of one call on two twins. Returns false if they differ in more than
  // values: in the status, or in the length of a list.
  bool learn(const CallOp& first, const CallOp& second);
  bool is_ignored(const std::string& field) const;
  // Returns the fields that vary between twins.
  const std::set<std::string>& varying() const { return varying_; }
  std::size_t lessons() const { return varying_.size() + maps_.size(); }

  // Returns the first difference between the answers. If there is none, it binds their new ids.
  std::optional<FieldDifference> compare(const CallOp& first, const CallOp& second,
                                         Bindings& bindings) const;
  // Returns whether both calls were sent with arguments that correspond.
  static bool have_like_arguments(const CallOp& first, const CallOp& second,
                                  const Bindings& bindings);
  // Returns whether the invocation has a varying value of the answer itself, and not a reference to
  // it. A twin then gets a value that it may never have made.
  bool passes_literally(const CallOp& answered, const Op& invocation) const;

 private:
  using Sorted = nlohmann::json;
  enum class Side : std::uint8_t { first, second };

  Sorted canonical(const std::string& field, const Json& json, const Bindings& bindings,
                   Side side) const;
  void bind(const std::string& field, const Json& first, const Json& second, const Bindings& before,
            Bindings& after) const;
  bool learn_from(const std::string& field, const Sorted& first, const Sorted& second);
  bool learn_from_lists(const std::string& field, const Sorted& first, Sorted second);
  bool is_list(const std::string& field, const Json& json) const;

  const std::vector<std::string> ignored_;
  mutable std::map<std::string, bool> is_ignored_;
  std::set<std::string> ids_;
  std::set<std::string> varying_;
  std::set<std::string> maps_;  // These objects have generated keys, so they count as lists.
};

}  // namespace faultline::api
