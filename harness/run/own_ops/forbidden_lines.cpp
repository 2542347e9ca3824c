#include "harness/run/own_ops/forbidden_lines.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "harness/core/faults/op_nodes.hpp"
#include "harness/core/scenario_op.hpp"
#include "harness/core/tools/log_note.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

class ForbiddenLines {
 public:
  explicit ForbiddenLines(Environment& environment) : environment_(environment) {}

  static std::string objection(const Op& op) {
    const Value::List parts = op.value.items();
    const bool fits =
        (parts.size() == 2 || parts.size() == 3) && std::ranges::all_of(parts, &Value::is_text);
    return fits ? "" : "expected the name of a step, a text, and optionally nodes";
  }

  Task<Op> carry_out(Op op) {
    const Value::List parts = op.value.items();
    for (NodeId node = 0; node < environment_.size(); ++node) {
      if (parts.size() > 2 && !nodes_of(parts[2].text()).contains(node)) continue;
      // A step that is repeated keeps its first position, and `shrink` may have emptied a text.
      const Watch watch{node, parts[0].text(), parts[1].text()};
      if (!parts[1].text().empty() && !first_lines_.contains(watch))
        first_lines_[watch] = environment_.node_log(node).size();
    }
    co_return completion(op, OpType::info);
  }

  // The later lines may be caused by Faultline's own handovers and restarts, and not by the steps.
  void stop_watching() {
    for (const auto& [watch, first] : first_lines_) {
      const NodeId node = std::get<NodeId>(watch);
      if (!ends_.contains(node)) ends_[node] = environment_.node_log(node).size();
    }
  }

  // Returns a mark for the first forbidden line of each step at each node.
  std::vector<Op> marks() const {
    constexpr std::size_t kMaxShownBytes = 300;
    std::vector<Op> all;
    for (const auto& [watch, first] : first_lines_) {
      const auto& [node, step, text] = watch;
      const std::vector<std::string> log = environment_.node_log(node);
      const std::size_t end =
          std::min(log.size(), ends_.contains(node) ? ends_.at(node) : SIZE_MAX);
      for (std::size_t i = first; i < end; ++i) {
        const std::string_view output = program_output_in(log[i]);
        if (is_own_line(log[i]) || output.find(text) == std::string_view::npos) continue;
        const std::string shown = printable(output.substr(0, kMaxShownBytes));
        all.push_back(invocation(kLoggedLine, Value::List{step, node_name(node), shown}));
        break;
      }
    }
    return all;
  }

 private:
  using Watch = std::tuple<NodeId, std::string, std::string>;  // with the step and its text

  Environment& environment_;
  std::map<Watch, std::size_t> first_lines_;
  std::map<NodeId, std::size_t> ends_;
};

}  // namespace

void add_forbidden_lines(OwnOps& ops, Environment& environment) {
  const auto lines = std::make_shared<ForbiddenLines>(environment);
  ops.rows.push_back(
      {kForbidLine, std::bind_front(&ForbiddenLines::carry_out, lines), ForbiddenLines::objection});
  ops.before_last_checks = std::bind_front(&ForbiddenLines::stop_watching, lines);
  ops.at_end = std::bind_front(&ForbiddenLines::marks, lines);
}

}  // namespace faultline
