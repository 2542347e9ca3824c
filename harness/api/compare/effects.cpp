#include "harness/api/compare/effects.hpp"

#include <algorithm>

#include "harness/api/compare/readings.hpp"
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
  if (request.call->is_read) return see_read(request, reply);
  if (reply.type() == OpType::fail) return;
  if (sent_.size() < kMaxRemembered) sent_.merge(values_in(request.arguments));
  if (reply.kind != Reply::Kind::done) return;
  ++writes_;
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

void Effects::see_unused(const std::string& call, const Reply& reply) {
  if (reply.is_answer()) unused_[call] = reply;
}

// Only later is it known which of the changes are noise, so this keeps the latest few.
void Effects::see_read(const Request& read, const Reply& reply) {
  constexpr std::size_t kMaxChanges = 8;
  if (!reply.is_answer()) return;
  if (latest_.size() == kMaxRemembered) latest_.clear();
  const std::string key =
      read.call->name + json_text(read.arguments) + (reply.is_joined ? "+" : "");
  const Answer now{reply, writes_};
  const Answer earlier = std::exchange(latest_.try_emplace(key, now).first->second, now);
  if (earlier.writes == writes_ ||
      (earlier.reply.status == reply.status && earlier.reply.body == reply.body))
    return;
  auto& changes = changes_[read.call->name];
  if (changes.size() == kMaxChanges) changes.erase(changes.begin());
  changes.emplace_back(earlier.reply, reply);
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
  const auto differ = [&](const std::pair<Reply, Reply>& two) {
    return !noise.differences(call, two.first, two.second).empty();
  };
  see_read(read, reply);
  if (std::ranges::any_of(changes_[call], differ)) return true;
  if (reply.kind != Reply::Kind::done) return false;
  if (has_written_value(noise.data_of(call, reply.body))) return true;
  const bool has_reference =
      !read.drawn_arguments.is_null() && read.drawn_arguments != read.arguments;
  return (has_reference || has_written_value(read.arguments)) && unused_.contains(call) &&
         differ({unused_.at(call), reply});
}

}  // namespace faultline::api
