// Counterexample: why a history is not linearizable, told to a person: the few ops that are enough
// and the faults around them; then, for who asks, the op that fits nowhere, all ops around it, and
// the longest linearization found. Plain ASCII, about 100 columns.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checkers/linearizability/decide.hpp"
#include "harness/core/evidence.hpp"
#include "harness/core/finding.hpp"

namespace faultline {

struct CounterexampleView;
struct Labels;

// Where each op of a history stands in the file it was read from. Empty: as in a run's own
// history.jsonl, where a header goes before them.
using LineNumbers = std::vector<std::uint32_t>;

struct Counterexample {
  Finding finding;       // its reason does not name the key
  std::string text;      // many lines, and more behind kDetailsFollow
};

// `decision` is what decide() said of `object`, read from the same history: invalid. `core` is what
// find_core() made of it, if it found one.
Counterexample explain(const History& history, const Value& key, const ObjectHistory& object,
                       const Model& model, const Decision& decision,
                       const std::optional<Core>& core, const Labels& labels);

// The operations that the view's story tells of, drawn, and the faults of that time. It must have a
// story, and times. `legend` is printed right below the drawing.
std::string draw_story(const CounterexampleView& view, const Labels& labels,
                       const std::string& legend = "");

// Breaks the lines of a text between words, so that they fit a terminal, and indents the new ones.
std::string wrap_line(std::string text, std::size_t indent);

}  // namespace faultline
