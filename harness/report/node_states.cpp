#include "harness/report/node_states.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <tuple>
#include <utility>

#include "harness/store/json_value.hpp"

namespace faultline {
namespace {

// A longer silence of a leader is the effect of a fault.
constexpr Duration kMaxHeartbeatInterval = 500 * kMillisecond;

// Thrown inside this file only: what was expected.
struct Unexpected {
  std::string what;
};

template <class T>
T field(const Json& line, const char* name) {
  const auto found = line.find(name);
  if (found != line.end()) {
    if constexpr (std::is_same_v<T, std::string>) {
      if (found->is_string()) return found->get<std::string>();
    } else if constexpr (std::is_same_v<T, bool>) {
      if (found->is_boolean()) return found->get<bool>();
    } else if (found->is_number_unsigned() || (std::is_signed_v<T> && found->is_number_integer())) {
      return found->get<T>();
    }
  }
  throw Unexpected{fmt::format("expected a field '{}' that is {}", name,
                               std::is_same_v<T, std::string> ? "a string"
                               : std::is_same_v<T, bool>      ? "true or false"
                                                              : "a whole number")};
}

class StateReader {
 public:
  void header(const Json& line) {
    if (!line.is_object() || line.value("faultline-trace", Json()) != 1) {
      throw Unexpected{"expected the first line of a trace: {\"faultline-trace\":1,...}"};
    }
    constexpr int kMaxNodes = 10'000;
    const int nodes = field<int>(line, "nodes");
    if (nodes < 1 || nodes > kMaxNodes) {
      throw Unexpected{fmt::format("expected 1 to {} nodes", kMaxNodes)};
    }
    open_.resize(static_cast<std::size_t>(nodes));
    commit_.resize(open_.size());
    shown_.resize(open_.size());
  }

  void event(const Json& line) {
    if (!line.is_object()) throw Unexpected{"expected a JSON object"};
    if (line.contains("is")) {
      node_is(line, field<Time>(line, "at"));
    } else if (line.contains("leader")) {
      status(line, field<Time>(line, "at"));
    } else if (line.contains("says")) {
      says(node_of(line), line["says"], field<Time>(line, "at"));
    }
  }

  NodeStates finish() && {
    for (NodeId node = 0; std::cmp_less(node, open_.size()); ++node) close_all(node, kNever);
    if (!has_status_) std::ranges::copy(shown_leaders_, std::back_inserter(states_.stretches));
    std::ranges::stable_sort(states_.stretches, {}, &NodeStates::Stretch::begin);
    return std::move(states_);
  }

 private:
  // What the messages of one node have shown.
  struct Shown {
    NodeStates::Progress progress;
    std::int64_t term = -1;                  // of its latest message
    std::optional<NodeStates::Stretch> led;  // Its end is the time of the latest append.
    Duration pause = 0;                      // the longest one between two appends
  };

  NodeId node_of(const Json& line) const {
    const auto node = field<NodeId>(line, "node");
    if (node < 0 || std::cmp_greater_equal(node, open_.size())) {
      throw Unexpected{fmt::format("expected 'node' from 0 to {}", open_.size() - 1)};
    }
    return node;
  }

  void node_is(const Json& line, Time at) {
    const NodeId node = node_of(line);
    const auto state = field<std::string>(line, "is");
    if (state == "down") {
      close_all(node, at);
      commit_[static_cast<std::size_t>(node)] = 0;
      note({node, at});
      open(node, NodeStates::Phase::down, at);
    } else if (state == "up") {
      close_all(node, at);
    } else if (state == "paused") {
      open(node, NodeStates::Phase::paused, at);
    } else if (state == "resumed") {
      close(node, NodeStates::Phase::paused, at);
    } else {
      throw Unexpected{"expected 'is' to be up, down, paused or resumed"};
    }
  }

  void status(const Json& line, Time at) {
    const NodeId node = node_of(line);
    const auto term = field<std::uint64_t>(line, "term");
    const auto index = field<std::uint64_t>(line, "commit");
    auto& stretches = open_[static_cast<std::size_t>(node)];
    const auto leads = stretches.find(NodeStates::Phase::leader);
    const bool led = leads != stretches.end();
    if (!field<bool>(line, "leader")) {
      close(node, NodeStates::Phase::leader, at);
    } else if (!led || leads->second.term != term) {
      close(node, NodeStates::Phase::leader, at);
      open(node, NodeStates::Phase::leader, at, term);
    }
    std::uint64_t& known = commit_[static_cast<std::size_t>(node)];
    if (index > known) states_.commits.push_back({node, at, index});
    known = index;
    has_status_ = true;
    const Shown& shown = shown_[static_cast<std::size_t>(node)];
    note({node, at, static_cast<std::int64_t>(term),
          std::cmp_equal(shown.term, term) ? shown.progress.log : -1,
          static_cast<std::int64_t>(index)});
  }

  void says(NodeId node, const Json& said, Time at) {
    Shown& shown = shown_[static_cast<std::size_t>(node)];
    const auto term = shown.term = field<std::int64_t>(said, "term");
    if (shown.led && std::cmp_not_equal(shown.led->term, term)) end_leading(shown, at);
    if (field<bool>(said, "leads")) {
      if (!shown.led)
        shown.led = {node, NodeStates::Phase::leader, at, at, static_cast<std::uint64_t>(term)};
      const Duration pause = at - std::exchange(shown.led->end, at);
      if (pause <= kMaxHeartbeatInterval) shown.pause = std::max(shown.pause, pause);
    }
    note({node, at, has_status_ ? shown.progress.term : term, field<std::int64_t>(said, "log"),
          has_status_ ? shown.progress.commit : field<std::int64_t>(said, "commit")});
  }

  // A leader may step down without a message. So it leads only until its next heartbeat was due.
  void end_leading(Shown& shown, Time at) {
    if (!shown.led) return;
    shown.led->end = std::min(at, shown.led->end + shown.pause);
    shown_leaders_.push_back(*shown.led);
    shown.led.reset();
    shown.pause = 0;
  }

  void note(const NodeStates::Progress& now) {
    const auto last = std::exchange(shown_[static_cast<std::size_t>(now.node)].progress, now);
    if (std::tie(last.term, last.log, last.commit) != std::tie(now.term, now.log, now.commit))
      states_.progress.push_back(now);
  }

  void open(NodeId node, NodeStates::Phase phase, Time at, std::uint64_t term = 0) {
    open_[static_cast<std::size_t>(node)].try_emplace(
        phase, NodeStates::Stretch{node, phase, at, kNever, term});
  }

  void close(NodeId node, NodeStates::Phase phase, Time at) {
    auto& stretches = open_[static_cast<std::size_t>(node)];
    const auto found = stretches.find(phase);
    if (found == stretches.end()) return;
    found->second.end = at;
    states_.stretches.push_back(found->second);
    stretches.erase(found);
  }

  void close_all(NodeId node, Time at) {
    end_leading(shown_[static_cast<std::size_t>(node)], at);
    for (const auto phase :
         {NodeStates::Phase::leader, NodeStates::Phase::paused, NodeStates::Phase::down}) {
      close(node, phase, at);
    }
  }

  NodeStates states_;
  std::vector<std::map<NodeStates::Phase, NodeStates::Stretch>> open_;  // by node
  std::vector<std::uint64_t> commit_;                                   // by node
  std::vector<Shown> shown_;                                            // by node
  std::vector<NodeStates::Stretch> shown_leaders_;
  bool has_status_ = false;  // The nodes report who leads, so `shown_leaders_` is not used.
};

// Returns the parts of a leader's stretch in which its node was not paused.
std::vector<NodeStates::Stretch> without_pauses(NodeStates::Stretch led,
                                                const std::vector<NodeStates::Stretch>& all) {
  std::vector<NodeStates::Stretch> left;
  for (const NodeStates::Stretch& pause : all) {  // those of a node follow one another
    const bool is_its = pause.phase == NodeStates::Phase::paused && pause.node == led.node;
    if (!is_its || pause.end <= led.begin || pause.begin >= led.end) continue;
    if (pause.begin > led.begin) {
      left.push_back(led);
      left.back().end = pause.begin;
    }
    if (pause.end >= led.end) return left;
    led.begin = pause.end;
  }
  left.push_back(led);
  return left;
}

void end_leading_by_pauses(NodeStates& states) {
  std::vector<NodeStates::Stretch> all;
  for (const NodeStates::Stretch& stretch : states.stretches) {
    if (stretch.phase != NodeStates::Phase::leader) {
      all.push_back(stretch);
      continue;
    }
    for (const NodeStates::Stretch& part : without_pauses(stretch, states.stretches)) {
      all.push_back(part);
    }
  }
  std::ranges::stable_sort(all, {}, &NodeStates::Stretch::begin);
  states.stretches = std::move(all);
}

// Most lines are messages, and parsing them would take most of the time.
bool may_be_state(std::string_view line) {
  return line.find(R"("node":)") != std::string_view::npos;
}

}  // namespace

std::string_view to_string(NodeStates::Phase phase) {
  if (phase == NodeStates::Phase::leader) return "leader";
  return phase == NodeStates::Phase::paused ? "paused" : "down";
}

Result<NodeStates> read_node_states(const Source& trace) {
  StateReader reader;
  Lines lines(trace.text());
  Line line;
  bool is_first = true;
  while (lines.next(line)) {
    if (!is_first && !may_be_state(line.text)) continue;
    const Json json = Json::parse(line.text, nullptr, false);
    if (json.is_discarded()) {
      if (!line.terminated && !is_first) break;  // the end of a run that was killed
      return trace.error(line.offset, "expected JSON: " + excerpt(line.text));
    }
    try {
      if (std::exchange(is_first, false)) {
        reader.header(json);
      } else {
        reader.event(json);
      }
    } catch (const Unexpected& expected) {
      return trace.error(line.offset, expected.what);
    }
  }
  if (is_first) return trace.error(0, "expected a trace, but it is empty");
  NodeStates states = std::move(reader).finish();
  end_leading_by_pauses(states);
  return states;
}

}  // namespace faultline
