// The grammar of walks. Each rule gives one meaning of a symbol, and all meanings that a run can
// have are equally likely. No rule is about a particular bug or system.
#pragma once

#include <span>
#include <string_view>

namespace faultline::scenario {

struct WalkRule {
  // A symbol in small letters is the name of a nemesis, and its rules are the faults of a round.
  std::string_view symbol;
  // Steps end with a semicolon. "<NODE>" stands for a meaning of that symbol, or for nothing if it
  // has none. "<a|b>" stands for one of these choices, and "<2e>" for the time of two elections.
  std::string_view text;
  // The run must have these nemeses or abilities (walk.hpp), and none of those after a "!". With
  // "events" it can wait for kinds of messages, and "first" holds only in its first round.
  std::string_view needs = {};
};

std::span<const WalkRule> walk_rules();

}  // namespace faultline::scenario
