#include "harness/api/draw/arguments.hpp"

#include <algorithm>
#include <set>

#include "harness/api/draw/pool_values.hpp"
#include "harness/api/names.hpp"
#include "harness/core/tools/base64.hpp"

namespace faultline::api {
namespace {

using ShapeKind = Shape::Kind;

constexpr int kPoolSize = 3;
constexpr int kUnusedNumber = 9;  // The text with this number is not in the pool.
constexpr int kMaxParts = 1'000;  // of the arguments of one call
constexpr int kMaxOptionalDepth = 8;
constexpr int kMaxShapeDepth = 40;

bool can_hold(const Shape& shape, const Json& value) {
  if (shape.kind == ShapeKind::constant) return std::ranges::count(shape.values, value) > 0;
  if (shape.kind == ShapeKind::text) return value.is_string();
  if (shape.kind != ShapeKind::integer) return true;
  // Protocol Buffers write large numbers as texts.
  if (value.is_string())
    return bare_text(value).find_first_not_of("-0123456789") == std::string::npos;
  return (!shape.min || value >= *shape.min) && (!shape.max || value <= *shape.max);
}

// The place in the arguments that is being drawn.
struct Slot {
  std::string field;
  std::string name = {};
  std::string parent = {};
  int depth = 0;
  bool is_in_text = false;

  Slot member(const std::string& key) const {
    return {field + pointer_step(key), key, name, depth + 1, is_in_text};
  }
  Slot item() const { return {field + "/*", name, parent, depth + 1, is_in_text}; }
  Slot deeper() const { return {field, name, parent, depth + 1, is_in_text}; }
};

// It first draws all values from the pools, and notes which earlier values would fit. Then it
// replaces some, mostly by those of one exchange, since a job's id and its receipt belong together.
class ArgumentDrawer {
 public:
  ArgumentDrawer(const TestedApi& api, const Call& call, const Memory& memory, Rng& rng,
                 std::uint32_t eighths, std::int64_t number, Payloads payloads)
      : api_(api),
        call_(call),
        memory_(memory),
        rng_(rng),
        eighths_(eighths),
        number_(number),
        payloads_(payloads) {}

  Json draw() {
    // Both passes have the same random numbers, so they visit the same slots.
    const Rng of_shapes(rng_.next());
    for (;;) {
      shapes_rng_ = of_shapes;
      parts_ = 0;
      members_.clear();
      Json arguments = value(call_.arguments, {call_.name + " "});
      if (anchor_ || scores_.empty()) return with_names_of_path(std::move(arguments));
      std::vector<std::uint32_t> weights(memory_.exchanges().size());
      // Each further argument that an exchange can supply counts more than its age does.
      for (const auto& [age, score] : scores_)
        weights[age] = recency(age) << 3 * std::min(score, 4);
      anchor_ = rng_.weighted(weights);
    }
  }

 private:
  using Candidates = std::map<std::size_t, std::vector<const KnownValue*>>;  // by age

  static std::uint32_t recency(std::size_t age) {
    return static_cast<std::uint32_t>(100'000 / ((age + 10) * (age + 10)));
  }

  Json value(ShapeId id, const Slot& slot) {
    if (++parts_ > kMaxParts || slot.depth > kMaxShapeDepth) return nullptr;
    const Shape& shape = api_.shapes[id];
    switch (shape.kind) {
      case ShapeKind::boolean: return shapes_rng_.chance(1, 2);
      case ShapeKind::unique: return number_ * kMaxParts + parts_;
      case ShapeKind::choice:
        return shape.parts.empty() ? Json() : value(shapes_rng_.pick(shape.parts), slot.deeper());
      case ShapeKind::record: return record(shape, slot);
      case ShapeKind::list:
      case ShapeKind::map:
      case ShapeKind::tuple: return collection(shape, slot);
      case ShapeKind::joined: return joined(shape, slot);
      case ShapeKind::answer: return reused(shape, slot, value(shape.parts[0], slot.deeper()));
      default: return reused(shape, slot, from_pool(shape, slot));
    }
  }

  // A name or a key may end up in a URL or a path, where a long one would only be refused.
  bool is_payload(const Slot& slot) const {
    static const std::set<std::string> kNames{"value",   "data", "payload",
                                              "content", "text", "body"};
    const std::vector<std::string> words = words_in(slot.name);
    return !words.empty() && kNames.contains(words.back()) &&
           std::ranges::count(call_.route.parameters, slot.name, &HttpRoute::Parameter::argument) ==
               0;
  }

  std::string text_for(const Shape& shape, const Slot& slot, std::int64_t number) const {
    if (payloads_ == Payloads::small || number != kPoolSize || !is_payload(slot))
      return pool_text(shape, number);
    return pool_text({.min = shape.max.value_or(kLargeText), .format = shape.format}, number);
  }

  Json from_pool(const Shape& shape, const Slot& slot) {
    Rng& rng = shapes_rng_;
    const bool is_bound = shape.kind == ShapeKind::constant || shape.format == "pattern";
    if (!shape.values.empty() && (is_bound || rng.chance(1, 3))) {
      const Json& picked = rng.pick(shape.values);
      if (shape.kind == ShapeKind::constant) return picked;
      if (!has_address(picked) && shape.format != "ipv6" && shape.format != "hostname")
        return picked;
    }
    if (shape.kind != ShapeKind::integer) return text_for(shape, slot, rng.between(1, kPoolSize));
    constexpr std::int64_t kFar = std::int64_t{1} << 53;
    constexpr std::int64_t kNarrow = 1'000;
    const std::int64_t low = std::clamp(shape.min.value_or(-kFar), -kFar, kFar);
    const std::int64_t high = std::clamp(shape.max.value_or(kFar), low, kFar);
    if (high - low <= kNarrow || shape.format == "range") return rng.between(low, high);
    const std::int64_t usual = rng.pick(std::vector<std::int64_t>{0, 1, 1, 2, 2, 3, 3, 100});
    return std::clamp(std::max(low - 1, 0L) + usual, low, high);
  }

  Json record(const Shape& shape, const Slot& slot) {
    if (!shape.values.empty() && api_.fixed.empty() && !api_.knows_lifetimes &&
        shapes_rng_.chance(1, 4)) {
      const Json& example = shapes_rng_.pick(shape.values);
      if (!has_address(example)) return example;
    }
    std::map<int, std::vector<const Shape::Member*>> groups;
    for (const Shape::Member& member : shape.members) {
      if (member.group > 0) groups[member.group].push_back(&member);
    }
    std::set<const Shape::Member*> chosen;
    for (const auto& [group, members] : groups) chosen.insert(shapes_rng_.pick(members));
    Json object = Json::object();
    for (const Shape::Member& member : shape.members) {
      if (member.group > 0 && !chosen.contains(&member)) continue;
      const Slot inner = slot.member(member.name);
      const auto fixed = std::ranges::find_if(
          api_.fixed, [&](const auto& one) { return names_field(one.pattern, inner.field); });
      if (fixed != api_.fixed.end()) {
        if (fixed->shape) object[member.name] = value(*fixed->shape, inner);
      } else if (member.is_required || member.group > 0 ||
                 (has_room(slot) && shapes_rng_.chance(eighths_, 8))) {
        object[member.name] = value(member.shape, inner);
      }
      if (object.contains(member.name) && slot.field.find("/*") == std::string::npos)
        members_.emplace_back(inner, fixed == api_.fixed.end() ? member.shape : *fixed->shape);
    }
    return object;
  }

  // PUT /items/{name} is often refused unless its body has the same name, but a rename needs
  // another one. In POST /shelves/{name}/items, a name in the body means something else.
  Json with_names_of_path(Json arguments) {
    for (const HttpRoute::Parameter& one : call_.route.parameters) {
      if (one.in != HttpRoute::Parameter::In::path || !arguments.contains(one.argument)) continue;
      const Json named = arguments[one.argument];
      const Slot* best = nullptr;
      for (const auto& [slot, shape] : members_) {
        if (slot.field.starts_with(call_.name + " /body/") &&
            (best == nullptr || slot.depth < best->depth) &&
            repeats_parameter(call_, slot.parent, slot.name, one.name) && allows(shape, named))
          best = &slot;
      }
      if (best != nullptr && rng_.chance(3, 4))
        arguments[Json::json_pointer(best->field.substr(call_.name.size() + 1))] = named;
    }
    return arguments;
  }

  bool allows(ShapeId id, const Json& value, int depth = 0) const {
    const Shape& shape = api_.shapes[id];
    switch (shape.kind) {
      case ShapeKind::choice:
        return depth < 3 && std::ranges::any_of(shape.parts, [&](ShapeId part) {
                 return allows(part, value, depth + 1);
               });
      case ShapeKind::integer: return can_hold(shape, value) || bare_text(value).starts_with("${");
      case ShapeKind::constant:
      case ShapeKind::text: return can_hold(shape, value);
      default: return shape.kind == ShapeKind::any || shape.kind == ShapeKind::answer;
    }
  }

  bool has_room(const Slot& slot) const {
    return slot.depth < kMaxOptionalDepth && parts_ < kMaxParts / 10;
  }

  Json collection(const Shape& shape, const Slot& slot) {
    const bool is_tuple = shape.kind == ShapeKind::tuple;
    std::int64_t count = has_room(slot) ? shapes_rng_.pick(std::vector{0, 1, 1, 1, 2, 2, 3}) : 0;
    if (shape.format == "range" && has_room(slot))
      count = shapes_rng_.between(*shape.min, *shape.max);
    count = std::max(std::min(count, shape.max.value_or(count)), shape.min.value_or(0));
    if (is_tuple) count = std::ssize(shape.parts);
    Json all = shape.kind == ShapeKind::map ? Json::object() : Json::array();
    for (std::size_t i = 0; std::cmp_less(i, count) && parts_ < kMaxParts; ++i) {
      Json item = value(shape.parts[is_tuple ? i : 0], slot.item());
      if (all.is_array()) {
        all.push_back(std::move(item));
      } else {
        const Shape key{.format = shape.format};
        all[pool_text(key, shapes_rng_.between(1, kPoolSize))] = std::move(item);
      }
    }
    return all;
  }

  Json joined(const Shape& shape, const Slot& slot) {
    Slot inner = slot.deeper();
    inner.is_in_text |= shape.format == "byte";
    std::string text;
    for (const ShapeId part : shape.parts) text += bare_text(value(part, inner));
    return shape.format == "byte" ? base64_encode(text) : text;
  }

  Candidates candidates_for(const Shape& shape, const Slot& slot) const {
    Candidates found;
    const std::deque<Exchange>& exchanges = memory_.exchanges();
    if (shape.kind == ShapeKind::answer) {
      for (std::size_t age = 0; age < exchanges.size(); ++age) {
        for (const KnownValue& known : exchanges[age].values) {
          if (!known.field.empty() && names_field(shape.format, known.field))
            found[age].push_back(&known);
        }
      }
      return found;
    }
    if (shape.kind == ShapeKind::constant && shape.values.size() < 2) return found;
    for (const std::string& key : keys_of_argument(call_, slot.parent, slot.name)) {
      for (std::size_t age = 0; age < exchanges.size(); ++age) {
        for (auto [at, end] = exchanges[age].by_key.equal_range(key); at != end; ++at) {
          const KnownValue& known = exchanges[age].values[at->second];
          // A URL has no types.
          const bool is_in_url = shape.kind == ShapeKind::text && is_in_path(slot);
          if (is_in_url || can_hold(shape, known.value)) found[age].push_back(&known);
        }
      }
      if (!found.empty()) break;
    }
    return found;
  }

  bool is_in_path(const Slot& slot) const {
    return slot.parent.empty() && call_.route.path.find("{" + slot.name + "}") != std::string::npos;
  }

  // Only the system knows its ids, so those are nearly always reused. A name from the pool is often
  // drawn again instead, or else calls would create nothing new.
  Json reused(const Shape& shape, const Slot& slot, Json fresh) {
    const Candidates candidates = candidates_for(shape, slot);
    if (candidates.empty()) return fresh;
    const bool is_listed = shape.kind == ShapeKind::constant || shape.format == "range" ||
                           (shape.kind == ShapeKind::integer && shape.max && *shape.max <= 1'000);
    if (!anchor_) {
      for (const auto& [age, values] : candidates)
        scores_[age] += !is_listed && !values.back()->reference.empty() ? 1 : 0;
      return fresh;
    }
    std::size_t age = *anchor_;
    if (!candidates.contains(age) || rng_.chance(1, 10)) {
      std::vector<std::uint32_t> weights(memory_.exchanges().size());
      for (const auto& [other, values] : candidates) weights[other] = recency(other);
      age = rng_.weighted(weights);
    }
    const KnownValue& known = *rng_.pick(candidates.at(age));
    const bool is_ours = (is_listed || known.reference.empty()) && shape.kind != ShapeKind::answer;
    const bool names_object = slot.parent.empty() && known.value.is_string();
    if (!rng_.chance(!is_ours ? 7 : names_object ? 5 : 2, 8)) return fresh;
    // A long value that merely fits a range of small ones is still an id.
    const bool is_id = shape.kind != ShapeKind::constant && bare_text(known.value).size() > 6;
    const bool is_literal = (is_ours && !is_id) || known.reference.empty() || slot.is_in_text;
    return is_literal ? known.value : Json(known.reference);
  }

  const TestedApi& api_;
  const Call& call_;
  const Memory& memory_;
  Rng& rng_;
  const std::uint32_t eighths_;  // So many of eight optional fields are sent.
  const std::int64_t number_;
  const Payloads payloads_;
  Rng shapes_rng_{0};
  int parts_ = 0;
  std::vector<std::pair<Slot, ShapeId>> members_;  // that were drawn outside of lists and maps
  std::map<std::size_t, int> scores_;  // by age: how many ids that exchange could supply
  std::optional<std::size_t> anchor_;  // The first pass has none.
};

// Replaces the names among the arguments, and returns whether there was one.
bool rename_to_unused(const TestedApi& api, const Call& call, const Shape& record, Json& object) {
  constexpr int kUnusedId = 987'654'321;
  bool has_name = false;
  for (const Shape::Member& member : record.members) {
    if (!object.contains(member.name)) continue;
    const Shape& shape = api.shapes[member.shape];
    Json& value = object[member.name];
    if (member.name == "body") {
      has_name |= rename_to_unused(api, call, shape, value);
    } else if (shape.kind == ShapeKind::constant && shape.values.size() == 1) {
      continue;
    } else if (value.is_string()) {
      const bool is_number = shape.format.find("int") != std::string::npos;
      value = pool_text(shape, is_number ? kUnusedId : kUnusedNumber);
      has_name = true;
    } else if (value.is_number() && call.route.path.find("{" + member.name) != std::string::npos) {
      value = kUnusedId;
      has_name = true;
    }
  }
  return has_name;
}

}  // namespace

Json draw_arguments(const TestedApi& api, const Call& call, const Memory& memory, Rng& rng,
                    Optionals optionals, std::int64_t number, Payloads payloads) {
  // A call with dozens of options is mostly refused if it gets half of them.
  const std::uint32_t eighths =
      optionals == Optionals::none ? 0 : rng.pick(std::vector<std::uint32_t>{0, 1, 2, 4, 6});
  return ArgumentDrawer(api, call, memory, rng, eighths, number, payloads).draw();
}

std::optional<Json> unused_arguments(const TestedApi& api, const Call& call) {
  Rng rng(0);
  std::optional<Json> arguments(std::in_place,
                                draw_arguments(api, call, Memory(), rng, Optionals::none));
  if (!rename_to_unused(api, call, api.shapes[call.arguments], *arguments)) arguments.reset();
  return arguments;
}

bool is_always_sent(const TestedApi& api, const std::string& field) {
  const Call* const call = api.find(field.substr(0, field.find(' ')));
  if (call == nullptr) return false;
  if (std::ranges::any_of(api.fixed,
                          [&](const auto& one) { return names_field(one.pattern, field); }))
    return true;
  std::set<std::pair<ShapeId, std::string>> seen;
  const std::function<bool(ShapeId, const std::string&)> is_required = [&](ShapeId id,
                                                                           const std::string& at) {
    if (!field.starts_with(at + "/") || !seen.emplace(id, at).second) return false;
    const Shape& shape = api.shapes[id];
    for (const Shape::Member& member : shape.members) {
      const std::string inner = at + pointer_step(member.name);
      if (inner == field ? member.is_required : is_required(member.shape, inner)) return true;
    }
    const std::string inner = shape.kind == ShapeKind::choice ? at : at + "/*";
    return std::ranges::any_of(shape.parts, [&](ShapeId part) { return is_required(part, inner); });
  };
  return is_required(call->arguments, call->name + " ");
}

}  // namespace faultline::api
