#include "harness/api/draw/arguments.hpp"

#include <algorithm>
#include <set>

#include "harness/api/draw/allowed_values.hpp"
#include "harness/api/draw/argument_names.hpp"
#include "harness/api/draw/candidates.hpp"
#include "harness/api/draw/lifetimes.hpp"
#include "harness/api/draw/pool_values.hpp"
#include "harness/api/names.hpp"
#include "harness/core/tools/base64.hpp"

namespace faultline::api {
namespace {

using ShapeKind = Shape::Kind;

constexpr int kMaxParts = 1'000;  // of the arguments of one call
constexpr int kMaxOptionalDepth = 8;
constexpr int kMaxShapeDepth = 40;

// JSON writes the paths of a FieldMask like "displayName".
std::string in_camel_case(std::string name) {
  for (std::size_t at = 0; (at = name.find('_', at)) != std::string::npos;) {
    name.erase(at, 1);
    name[at] = static_cast<char>(std::toupper(static_cast<unsigned char>(name[at])));
  }
  return name;
}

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
      anchor_ = choose_anchor();
    }
  }

 private:
  static std::uint32_t recency(std::size_t age) {
    return static_cast<std::uint32_t>(100'000 / ((age + 10) * (age + 10)));
  }

  // Each further argument that an exchange can supply counts more than its age does.
  std::size_t choose_anchor() {
    int most = 0;
    for (const auto& [age, score] : scores_) most = std::max(most, score);
    const int least = rng_.chance(2, 3) ? most : 0;
    std::vector<std::uint32_t> weights(memory_.exchanges().size());
    for (const auto& [age, score] : scores_) {
      if (score >= least) weights[age] = recency(age) << 3 * std::min(score, 4);
    }
    return rng_.weighted(weights);
  }

  Json value(ShapeId id, const Slot& slot) {
    if (++parts_ > kMaxParts || slot.depth > kMaxShapeDepth) return nullptr;
    const Shape& shape = api_.shapes[id];
    if (shape.is_special(kLifetime)) return next_lifetime(shape, slot.field, acceptance_);
    switch (shape.kind) {
      case ShapeKind::boolean: return one_of({false, true}, slot);
      case ShapeKind::unique: return number_ * kMaxParts + parts_;
      case ShapeKind::choice:
        return shape.parts.empty() ? Json() : value(alternative_of(shape, slot), slot.deeper());
      case ShapeKind::record: return record(shape, slot);
      case ShapeKind::list:
      case ShapeKind::map:
      case ShapeKind::tuple: return collection(shape, slot);
      case ShapeKind::joined: return joined(shape, slot);
      case ShapeKind::answer: return reused(shape, slot, value(shape.parts[0], slot.deeper()));
      default: return reused(shape, slot, from_pool(shape, slot));
    }
  }

  ShapeId alternative_of(const Shape& choice, const Slot& slot) {
    const ShapeId picked = shapes_rng_.pick(choice.parts);
    const bool is_null = api_.shapes[picked].values == std::vector<Json>(1);
    return is_null && slot.example != nullptr ? choice.parts.front() : picked;
  }

  // Values that the service keeps refusing get rarer.
  Json one_of(const std::vector<Json>& values, const Slot& slot) {
    constexpr std::size_t kMaxWeighed = 64;
    if (values.size() > kMaxWeighed || slot.is_in_text) return shapes_rng_.pick(values);
    std::vector<std::uint32_t> weights;
    for (const Json& one : values)
      weights.push_back(Acceptance::weight_of(acceptance_.of_values(slot.field, {&one, 1})));
    return values[shapes_rng_.weighted(weights)];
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

  std::string form_of(const Slot& slot) const {
    const auto form = call_.forms.find(slot.path());
    return form == call_.forms.end() ? "" : form->second;
  }

  std::string text_for(const Shape& shape, const Slot& slot, std::int64_t number) const {
    if (!form_of(slot).empty()) return in_form(form_of(slot), pool_text(shape, number));
    const std::vector<std::string> words = words_in(slot.name);
    if (shape.format.empty() && !words.empty() && words.back() == "email")
      return pool_text({.format = "email"}, number);
    if (payloads_ == Payloads::small || number != kPoolSize || !is_payload(slot) ||
        !shape.pattern.empty())
      return pool_text(shape, number);
    return pool_text({.min = shape.max.value_or(kLargeText), .format = shape.format}, number);
  }

  Json from_pool(const Shape& shape, const Slot& slot) {
    const Json drawn = own_value(shape, slot);
    return slot.is_in_text ? drawn : as_literal(drawn);
  }

  // The description's examples are preferred until the argument has been accepted once.
  Json own_value(const Shape& shape, const Slot& slot) {
    const bool is_host = shape.format == "ipv6" || shape.format == "hostname";
    const auto is_usable = [&](const Json& example) {
      return !is_host && !has_address(example) && can_hold(shape, example);
    };
    if (slot.example != nullptr && is_usable(*slot.example)) return *slot.example;
    if (shape.kind == ShapeKind::constant) return one_of(shape.values, slot);
    const Tries tries = acceptance_.of(slot.field);
    std::vector<Json> values;
    std::ranges::copy_if(shape.values, std::back_inserter(values), is_usable);
    const bool has_only_examples = shape.format == "pattern" && shape.matches.empty();
    if (!values.empty() && (has_only_examples || shapes_rng_.chance(tries.accepted > 0 ? 1 : 2, 3)))
      return one_of(values, slot);
    if (shape.kind == ShapeKind::integer) return number_for(shape, slot);
    values.clear();
    for (int number = 1; number <= kPoolSize; ++number)
      values.emplace_back(text_for(shape, slot, number));
    const Tries of_pool = acceptance_.of_values(slot.field, values);
    if (of_pool.accepted > 0 || of_pool.sent < 2 || !form_of(slot).empty())
      return one_of(values, slot);
    std::vector<std::vector<Json>> styles = other_styles(shape);
    styles.push_back(std::move(values));
    std::vector<std::uint32_t> weights;
    for (const std::vector<Json>& style : styles) {
      const Tries of_style = acceptance_.of_values(slot.field, style);
      weights.push_back(Acceptance::weight_of(of_style) * (of_style.accepted > 0 ? 64 : 1));
    }
    // The call may be refused for another reason, and the pool's texts are the best if they work.
    weights.back() = std::max(weights.back(), std::ranges::max(weights) / 8);
    return one_of(styles[shapes_rng_.weighted(weights)], slot);
  }

  Json number_for(const Shape& shape, const Slot& slot) {
    constexpr std::int64_t kFar = std::int64_t{1} << 53;
    constexpr std::int64_t kNarrow = 1'000;
    const std::int64_t min = std::clamp(shape.min.value_or(-kFar), -kFar, kFar);
    const std::int64_t low = (min + (min > 0 ? shape.step - 1 : 0)) / shape.step;
    const std::int64_t high = std::max(std::min(shape.max.value_or(kFar), kFar) / shape.step, low);
    // A large amount or offset is often refused, so half of the numbers of a schema are small.
    if (shape.format == "range" || (high - low <= kNarrow && shapes_rng_.chance(1, 2)))
      return shapes_rng_.between(low, high) * shape.step;
    std::vector<Json> usual;
    for (const std::int64_t number : {0, 1, 1, 2, 2, 3, 3, 100})
      usual.emplace_back(std::clamp(std::max(low - 1, 0L) + number, low, high) * shape.step);
    return one_of(usual, slot);
  }

  // An example of an object guides its fields, which may still take ids of earlier calls.
  Json record(const Shape& shape, Slot slot) {
    const bool was_accepted = acceptance_.of(slot.field).accepted > 0;
    if (slot.example == nullptr && !shape.values.empty() &&
        shapes_rng_.chance(1, was_accepted ? 4 : 2))
      slot.example = &shapes_rng_.pick(shape.values);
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
      const FixedArgument* const fixed = fixed_argument(api_, inner.field);
      if (fixed != nullptr ? !fixed->shape : !is_sent(member, slot, inner)) continue;
      const ShapeId id = fixed != nullptr ? *fixed->shape : member.shape;
      Json drawn = value(id, inner);
      if (drawn.is_null() && api_.shapes[id].is_special(kLifetime)) continue;
      object[member.name] = std::move(drawn);
      if (slot.field.find("/*") == std::string::npos) members_.emplace_back(inner, id);
    }
    for (const Shape::Member& member : shape.members) {
      if (api_.shapes[member.shape].is_special(kFieldMask) &&
          object.value(member.name, Json()) == Json(""))
        object[member.name] = mask_for(object, slot.member(member.name));
    }
    return object;
  }

  bool is_sent(const Shape::Member& member, const Slot& slot, const Slot& inner) {
    const std::string path = inner.path();
    if (path == call_.cursor) return false;
    const auto form = call_.forms.lower_bound(path);
    const bool has_form = form != call_.forms.end() && (form->first + "/").starts_with(path + "/");
    if (member.is_required || member.group > 0 || has_form) return true;
    if (!call_.is_read && is_avoided_argument(api_, inner.field)) return false;
    if (slot.example != nullptr) return inner.example != nullptr;
    const std::uint32_t eighths = acceptance_.eighths_for(inner.field, slot.field, eighths_);
    return has_room(slot) && shapes_rng_.chance(eighths, 8);
  }

  // An update names the fields of its resource that it changes (AIP-134).
  Json mask_for(const Json& request, const Slot& slot) {
    std::vector<Json> masks{""};
    for (const Json& resource : request) {
      for (auto one = resource.begin(); resource.is_object() && one != resource.end(); ++one) {
        if (one.key() != "name") masks.emplace_back(in_camel_case(one.key()));
      }
    }
    return one_of(masks, slot);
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
            repeats_parameter(call_, slot.parent, slot.name, one.name) &&
            allows(api_, shape, named))
          best = &slot;
      }
      if (best != nullptr && rng_.chance(3, 4))
        arguments[Json::json_pointer(best->field.substr(call_.name.size() + 1))] = named;
    }
    return arguments;
  }

  bool has_room(const Slot& slot) const {
    return slot.depth < kMaxOptionalDepth && parts_ < kMaxParts / 10;
  }

  Json collection(const Shape& shape, const Slot& slot) {
    const bool is_tuple = shape.kind == ShapeKind::tuple;
    const Json* example = slot.example;
    if (example == nullptr && !shape.values.empty() && shapes_rng_.chance(1, 3))
      example = &shapes_rng_.pick(shape.values);
    if (shape.kind == ShapeKind::map && example != nullptr && example->is_object() &&
        api_.fixed.empty() && !has_address(*example) && !shows_lifetime(*example))
      return as_literal(*example);
    Slot own = slot;
    own.example = example;
    std::int64_t count = has_room(slot) ? shapes_rng_.pick(std::vector{0, 1, 1, 1, 2, 2, 3}) : 0;
    if (shape.format == "range" && has_room(slot))
      count = shapes_rng_.between(*shape.min, *shape.max);
    if (example != nullptr && example->is_array()) count = std::ssize(*example);
    count = std::max(std::min(count, shape.max.value_or(count)), shape.min.value_or(0));
    if (is_tuple) count = std::ssize(shape.parts);
    Json all = shape.kind == ShapeKind::map ? Json::object() : Json::array();
    for (std::size_t i = 0; std::cmp_less(i, count) && parts_ < kMaxParts; ++i) {
      Json item = value(shape.parts[is_tuple ? i : 0], own.item(i));
      if (shape.has_unique_items && std::find(all.begin(), all.end(), item) != all.end()) continue;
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

  // The two accounts of a transfer should differ, and so should the items of a list.
  void drop_used(const Slot& slot, decltype(Candidates::by_age)& candidates) const {
    for (auto& [age, values] : candidates) {
      std::erase_if(values, [&](const KnownValue* one) {
        return used_.contains({one->thing, slot.parent});
      });
    }
    std::erase_if(candidates, [](const auto& one) { return one.second.empty(); });
  }

  // Only the system knows its ids, so those are nearly always reused. A name from the pool is often
  // drawn again instead, or else calls would create nothing new.
  Json reused(const Shape& shape, const Slot& slot, Json fresh) {
    Candidates found = candidates_for(call_, shape, slot, memory_, Rng(shapes_rng_.next()));
    auto& candidates = found.by_age;
    if (anchor_ && shape.kind != ShapeKind::answer && rng_.chance(7, 8))
      drop_used(slot, candidates);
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
    if (!rng_.chance(found.are_spared ? 1 : !is_ours ? 7 : names_object ? 5 : 2, 8)) return fresh;
    // A long value that merely fits a range of small ones is still an id.
    const bool is_id = shape.kind != ShapeKind::constant && bare_text(known.value).size() > 6;
    const bool is_literal = (is_ours && !is_id) || known.reference.empty();
    if (!known.thing.empty()) used_.emplace(known.thing, slot.parent);
    if (slot.is_in_text) return known.value;
    return is_literal ? as_literal(known.value) : Json(known.reference);
  }

  const TestedApi& api_;
  const Call& call_;
  const Memory& memory_;
  const Acceptance& acceptance_ = memory_.acceptance();
  Rng& rng_;
  const std::uint32_t eighths_;  // So many of eight optional fields are sent.
  const std::int64_t number_;
  const Payloads payloads_;
  Rng shapes_rng_{0};
  int parts_ = 0;
  std::vector<std::pair<Slot, ShapeId>> members_;  // that were drawn outside of lists and maps
  std::set<std::pair<std::string, std::string>> used_;  // things, each with the field above it
  std::map<std::size_t, int> scores_;  // by age: how many ids that exchange could supply
  std::optional<std::size_t> anchor_;  // The first pass has none.
};

}  // namespace

Json draw_arguments(const TestedApi& api, const Call& call, const Memory& memory, Rng& rng,
                    Optionals optionals, std::int64_t number, Payloads payloads) {
  // A call with dozens of options is mostly refused if it gets half of them.
  std::vector<std::uint32_t> shares{0, 1, 2, 4, 6};
  // Many descriptions do not say which fields are needed, and proto3 cannot.
  const Tries tries = memory.acceptance().of(call.name + " ");
  const bool is_stuck = tries.accepted == 0 && tries.sent > 0;
  if (is_stuck) shares = {0, 0, 2, 6, 8, 8};
  const std::uint32_t eighths = optionals == Optionals::none ? 0 : rng.pick(shares);
  return ArgumentDrawer(api, call, memory, rng, eighths, number, payloads).draw();
}

bool is_always_sent(const TestedApi& api, const std::string& field) {
  const Call* const call = api.find(field.substr(0, field.find(' ')));
  if (call == nullptr) return false;
  if (fixed_argument(api, field) != nullptr) return true;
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
