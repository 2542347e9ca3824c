// Aim: at which links a fault is directed: a shape of grudge.hpp, of nodes drawn at random or of
// whoever leads when it strikes, or of the node of the event before it. What is drawn, and what it
// came to, is a value for the history.
#pragma once

#include <span>
#include <string>

#include "nemeses/context.hpp"
#include "nemeses/grudge.hpp"

namespace faultline {

struct Shape {
  const char* name;
  Grudge (*make)(const Nodes& nodes);
};

class Aim {
 public:
  // `blind` shapes are for any order of the nodes, `led` ones for one with the leader in front.
  // Their names differ; those of the latter begin with "leader", or with "event" if the node of the
  // event that was just waited for is in front.
  Aim(const NemesisContext& context, std::span<const Shape> blind, std::span<const Shape> led)
      : context_(context), blind_(blind), led_(led) {}

  // [shape, links], or, if it is one of the leader's, [shape, turn]: by how many places the others
  // are rotated before they take theirs. Nothing if no shape has any links. A target without a
  // leader gets none of the leader's shapes.
  std::optional<Value::List> draw(Rng& rng) const;
  // Why neither of these is `drawn`: somebody wrote it by hand. Empty: it is one.
  std::string objection(const Value::List& drawn) const;
  // [shape, links]. Nothing if no leader, or no such node, is known.
  Task<std::optional<Value::List>> settle(Value::List drawn) const;
  // The links of what settle() gave. Throws if they do not exist: the op was made by hand.
  Grudge links(const Value::List& settled) const;

 private:
  const Shape* led_shape(const std::string& name) const;  // nullptr: there is none

  NemesisContext context_;
  std::span<const Shape> blind_;
  std::span<const Shape> led_;
};

}  // namespace faultline
