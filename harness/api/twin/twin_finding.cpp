#include "harness/api/twin/twin_finding.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/api/names.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::api {
namespace {

std::string shortened(const std::string& text, std::size_t length) {
  return printable(text.size() > length ? text.substr(0, length) + "..." : text);
}

std::string request_of(const CallOp& call) {
  constexpr std::size_t kMaxRequest = 120;
  return shortened(call.name + (call.arguments.empty() ? "" : " " + json_text(call.arguments)),
                   kMaxRequest);
}

// Returns a table with the fields of both answers. The one that decides has a mark.
std::string side_by_side(const CallOp& real, const CallOp& twins, const std::string& decisive) {
  constexpr std::size_t kMaxRows = 30;
  constexpr std::size_t kWidth = 30;
  std::map<std::string, std::pair<std::string, std::string>> rows;
  for_each_leaf(real.answer, [&](const Leaf& leaf, const Json& value) {
    rows[leaf.pointer].first = json_text(value);
  });
  for_each_leaf(twins.answer, [&](const Leaf& leaf, const Json& value) {
    rows[leaf.pointer].second = json_text(value);
  });
  const auto line = [](bool is_marked, const std::string& field, const auto& values) {
    return fmt::format("{} {:<34} {:<34} {}\n", is_marked ? '>' : ' ', shortened(field, kWidth),
                       shortened(values.first, kWidth), shortened(values.second, kWidth));
  };
  std::string text = line(false, "", std::pair<std::string, std::string>("the run", "the twin")) +
                     line(decisive == "status", "status", std::pair(real.status, twins.status));
  const std::string within = decisive.substr(0, decisive.find("/*"));
  std::size_t shown = 0;
  for (const auto& [pointer, values] : rows) {
    const bool is_marked =
        values.first != values.second && (pointer + "/").starts_with(within + "/");
    if ((is_marked || rows.size() <= kMaxRows) && ++shown <= kMaxRows)
      text += line(is_marked, pointer.empty() ? "answer" : pointer, values);
  }
  return text;
}

}  // namespace

void describe_finding(const std::vector<RecordedCall>& calls, std::size_t first,
                      const WrongAnswer& wrong, int nodes_with_clients, TwinOutcome& outcome) {
  const RecordedCall& last = calls[wrong.call];
  const FieldDifference& difference = wrong.difference;
  const auto node_of = [&](const RecordedCall& call) {
    return node_name(
        static_cast<NodeId>(call.invocation.process % std::max(nodes_with_clients, 1)));
  };
  constexpr std::size_t kMaxValue = 100;
  outcome.field =
      printable(last.done.name + (difference.path.empty() ? "" : " " + difference.path));
  outcome.reason = fmt::format(
      "{}: {} was {} at {}, which no order of the calls explains; the closest order gives {}",
      request_of(last.done), difference.path.empty() ? "the answer" : printable(difference.path),
      shortened(difference.first, kMaxValue), node_of(last),
      shortened(difference.second, kMaxValue));
  std::vector<std::size_t> order{wrong.call};
  for (const Place* at = wrong.place; at->parent != nullptr; at = at->parent) {
    if (at->step != kLoseOpenWrites && at->step != wrong.call)
      order.insert(order.begin(), at->step);
  }
  outcome.text = fmt::format(
      "A twin began with the state that the run had at {:.3f} s, and got one call at a time.\nNo "
      "order gave the answers of the run. This one got furthest; its other reads are left out:\n",
      to_seconds(calls[first].invocation.time));
  for (const std::size_t index : order) {
    const RecordedCall& call = calls[index];
    const Time begin = call.invocation.time;
    outcome.text += fmt::format("  {:>8.3f} - {:.3f} s  {}  {} -> {}\n", to_seconds(begin),
                                to_seconds(begin + call.took), node_of(call), request_of(call.done),
                                call.is_open ? "unknown" : printable(call.done.status));
    if (call.is_ok && index != wrong.call)
      outcome.text +=
          fmt::format("{:28}{}\n", "", shortened(json_text(call.done.answer), kMaxValue));
    outcome.events.push_back(call.begin);
  }
  std::ranges::sort(outcome.events);
  outcome.text +=
      "\nThe last call got these answers. Other fields than those with '>' may differ.\n";
  outcome.text += side_by_side(last.done, *wrong.place->answer_to(wrong.call), difference.path);
  outcome.text +=
      "\nThis is a bug, unless the target's 'api' lacks an entry: in 'not_linearizable' for the "
      "call,\nin 'varies' for the field, or in 'fail' for a status that says that a node cannot "
      "serve.\n";
}

}  // namespace faultline::api
