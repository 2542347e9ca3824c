#include "nemeses/aim.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <string>
#include <string_view>

#include "nemeses/victims.hpp"

namespace faultline {
namespace {

// Of few nodes some shapes have no links.
std::vector<const Shape*> with_links(std::span<const Shape> shapes, const Nodes& nodes) {
  std::vector<const Shape*> some;
  for (const Shape& shape : shapes) {
    if (!shape.make(nodes).empty()) some.push_back(&shape);
  }
  return some;
}

// "leader-out" is "event-out" when it is meant for the node of an event.
std::string of_event(const Shape& shape) {
  return kEvent + std::string(shape.name).substr(std::string_view(kLeader).size());
}

}  // namespace

std::optional<Value::List> Aim::draw(Rng& rng) const {
  Nodes nodes = context_.victims();
  rng.shuffle(nodes);
  // The leader is worth as much attention as all the blind shapes together.
  const auto led = with_links(led_, nodes);
  const bool after_event = !led.empty() && is_after_event(context_, nodes) && rng.chance(1, 2);
  if (after_event || (!led.empty() && context_.target->has_leader() && rng.chance(1, 2))) {
    const std::int64_t turn = rng.between(0, std::ssize(nodes) - 1);
    const Shape& shape = *rng.pick(led);
    return Value::List{after_event ? of_event(shape) : shape.name, turn};
  }
  const auto blind = with_links(blind_, nodes);
  if (blind.empty()) return std::nullopt;
  const Shape& shape = *rng.pick(blind);
  return Value::List{shape.name, describe(shape.make(nodes))};
}

std::string Aim::objection(const Value::List& drawn) const {
  if (drawn.size() > 1 && drawn[1].is_text()) {
    const auto grudge = parse_grudge(drawn[1].text(), context_.environment->size());
    return grudge ? "" : grudge.error().message;
  }
  const bool is_turned = drawn.size() < 2 || drawn[1].is_integer();
  if (!drawn.empty() && drawn[0].is_text() && is_turned && led_shape(drawn[0].text()) != nullptr)
    return "";
  std::string names;
  for (const Shape& shape : led_) names += fmt::format("\"{}\", ", shape.name);
  return fmt::format("expected {}or links as in [\"mine\",\"n1>n2 n2>n1\"]", names);
}

const Shape* Aim::led_shape(const std::string& name) const {
  const auto shape = std::ranges::find_if(
      led_, [&name](const Shape& one) { return one.name == name || of_event(one) == name; });
  return shape == led_.end() ? nullptr : &*shape;
}

Task<std::optional<Value::List>> Aim::settle(Value::List drawn) const {
  if (const std::string why = objection(drawn); !why.empty()) throw std::runtime_error(why);
  const bool is_settled = drawn.size() > 1 && drawn[1].is_text();
  if (is_settled) co_return drawn;
  const std::string& name = drawn[0].text();
  const Shape* const shape = led_shape(name);
  const auto first = co_await node_meant(context_, shape->name == name ? kLeader : kEvent);
  if (!first) co_return std::nullopt;
  Nodes nodes = circle_of(context_, *first);
  const std::int64_t turn = drawn.size() > 1 ? drawn[1].integer() : 0;
  if (nodes.size() > 1) {
    const auto others = static_cast<std::int64_t>(nodes.size()) - 1;
    std::rotate(nodes.begin() + 1, nodes.begin() + 1 + turn % others, nodes.end());
  }
  co_return Value::List{drawn[0], describe(shape->make(nodes))};
}

Grudge Aim::links(const Value::List& settled) const {
  const auto grudge = parse_grudge(settled.at(1).text(), context_.environment->size());
  if (!grudge) throw std::runtime_error(grudge.error().message);
  return *grudge;
}

}  // namespace faultline
