// Witnesses: the few events of a history that show a violation, told to a person: drawn as
// operations, with the faults of that time, then line by line for who asks. For checkers that need
// no search; others have a linearization to show, too. Pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "checkers/labels.hpp"
#include "harness/core/counterexample_view.hpp"
#include "harness/core/op.hpp"

namespace faultline {

// What there is to draw of it. `what` is a sentence, `events` are positions in the history, and
// `failing` is the invocation of the operation that shows it. Long labels are shortened so that all
// have some `room`, in characters. Nothing if no client did anything in these events.
std::optional<CounterexampleView> view_witnesses(const History& history, const std::string& what,
                                                 const std::vector<std::size_t>& events,
                                                 std::optional<std::size_t> failing,
                                                 std::size_t room);

// The operations of a store need more words than a bar has room for, so their bars only name them.
// Returns them in order of time, with all their words as labels. Returns none for other workloads.
std::vector<CounterexampleView::Operation> whole_operations(const History& history,
                                                            const CounterexampleView& view);

// `heading` and the drawing, `remark` if there is one, and behind kDetailsFollow the events line by
// line. Of a history without times the lines alone: there is nothing to draw an axis of.
std::string tell_witnesses(const History& history, const std::string& heading,
                           const std::vector<std::uint32_t>& events,
                           std::optional<std::uint32_t> failing, const std::string& remark = "",
                           const Labels& labels = {});

}  // namespace faultline
