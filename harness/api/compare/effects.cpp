#include "harness/api/compare/effects.hpp"

#include <algorithm>

#include "harness/api/names.hpp"

namespace faultline::api {
namespace {

constexpr std::size_t kMaxRemembered = 1'000;

// A number alone could be anything, and what is empty or zero shows nothing.
std::set<std::string> values_in(const Json& json) {
  std::set<std::string> values;
  for_each_leaf(json, [&values](const Leaf& leaf, const Json& value) {
    if (value.is_string() && !bare_text(value).empty()) values.insert(bare_text(value));
    if (value.is_number() && value != 0)
      values.insert(leaf.path.substr(leaf.path.rfind('/') + 1) + " " + json_text(value));
  });
  return values;
}

}  // namespace

void Effects::see(const Request& request, const Reply& reply) {
  if (request.call->is_read) {
    if (reply.is_answer()) first_answer(request, reply);
    return;
  }
  if (reply.type() == OpType::fail) return;
  ++writes_;
  if (sent_.size() < kMaxRemembered) sent_.merge(values_in(request.arguments));
  if (reply.kind != Reply::Kind::done) return;
  ++successes_[request.call->name];
  for (const std::string& value : values_in(reply.body)) {
    if (answered_.contains(value)) {
      answered_[value].clear();
    } else if (answered_.size() < kMaxRemembered) {
      answered_[value] = request.call->name;
    }
  }
}

// An id is in only one of the answers to a call. Anything else may be a constant, such as "ok".
bool Effects::was_written(const std::string& value) const {
  const auto call = answered_.find(value);
  return sent_.contains(value) ||
         (call != answered_.end() && !call->second.empty() && successes_.at(call->second) > 1);
}

const Effects::FirstAnswer* Effects::first_answer(const Request& read, const Reply& reply) {
  const std::string key = read.call->name + json_text(read.arguments);
  if (first_answers_.size() < kMaxRemembered) first_answers_.try_emplace(key, reply, writes_);
  const auto found = first_answers_.find(key);
  return found == first_answers_.end() ? nullptr : &found->second;
}

bool Effects::has_written_value(const Json& data) const {
  // A body that is not JSON may have the value anywhere, where a short one could be by chance.
  constexpr std::size_t kMinLength = 3;
  const auto is_in_body = [&data](const std::string& value) {
    return value.size() >= kMinLength &&
           data.get_ref<const std::string&>().find(value) != std::string::npos;
  };
  if (data.is_string() && std::ranges::any_of(sent_, is_in_body)) return true;
  std::set<std::string> values = values_in(data);
  for_each_leaf(data, [&](const Leaf& leaf, const Json& /*value*/) {
    for (Json::json_pointer place(leaf.pointer); !place.empty(); place.pop_back()) {
      if (data.at(place.parent_pointer()).is_object()) values.insert(place.back());
    }
  });
  return std::ranges::any_of(values, [this](const auto& value) { return was_written(value); });
}

bool Effects::are_shown_by(const Request& read, const Reply& reply, Noise& noise) {
  const std::string& call = read.call->name;
  const FirstAnswer* const first = first_answer(read, reply);
  if (first != nullptr && first->writes < writes_ &&
      !noise.differences(call, first->reply, reply).empty())
    return true;
  if (reply.kind != Reply::Kind::done || writes_ == 0) return false;
  const Json data = noise.data_of(call, reply.body);
  const bool has_reference =
      !read.drawn_arguments.is_null() && read.drawn_arguments != read.arguments;
  return has_written_value(data) ||
         (!data.is_null() && (has_reference || has_written_value(read.arguments)));
}

}  // namespace faultline::api
