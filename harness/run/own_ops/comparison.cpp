#include "harness/run/own_ops/comparison.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <numeric>
#include <optional>
#include <tuple>
#include <utility>

#include "harness/core/tools/all_of.hpp"
#include "harness/core/tools/stable_hash.hpp"
#include "harness/run/own_ops/polling.hpp"

namespace faultline {
namespace {

constexpr Duration kCompareInterval = 100 * kMillisecond;
constexpr std::size_t kMostText = 100;  // of what a node holds, in a history

using Marks = std::vector<ContentsMark>;

// Value of compare_now(), and of its completion if it found nothing.
constexpr const char* kNow = "now";

// The answers of all nodes to one question.
struct Look {
  Marks latest;         // of each node and part
  Marks contradiction;  // two that held different data at one position; or nothing
  std::string missing;  // why somebody said nothing; empty: all answered
};

bool hold_the_same(const Marks& marks) {
  std::map<std::string_view, const ContentsMark*> first;  // by part
  return std::ranges::all_of(marks, [&first](const ContentsMark& mark) {
    const ContentsMark& other = *first.emplace(mark.part, &mark).first->second;
    return mark.position == other.position && mark.data == other.data;
  });
}

bool is_unchanged(const Marks& now, const Marks& before) {
  return std::ranges::equal(now, before, [](const auto& a, const auto& b) {
    return std::tie(a.node, a.part, a.position, a.data) ==
           std::tie(b.node, b.part, b.position, b.data);
  });
}

class Comparisons {
 public:
  Comparisons(std::unique_ptr<ContentsPower> contents, Environment& environment, Target& target,
              Duration bound)
      : contents_(std::move(contents)),
        members_(target.membership(environment)),
        environment_(environment),
        bound_(bound) {}

  Task<Op> carry_out(Op op) {
    Op done = completion(op, OpType::info);
    if (op.value == Value(kNow)) {
      const std::vector<NodeId> nodes = all_nodes();
      Look look = co_await ask(nodes);
      if (look.contradiction.empty()) co_return done;
      done.value = value_of(std::move(look.contradiction));
      co_return done;
    }
    if (is_quiet_comparison(op)) {
      Marks differing = co_await await_catch_up();
      if (!differing.empty()) done.value = value_of(std::move(differing));
      co_return done;
    }
    std::string why;
    Marks marks = co_await compare(why);
    if (!why.empty()) done.error = Symbol::of(why);
    done.value = value_of(std::move(marks));
    co_return done;
  }

 private:
  static Value value_of(Marks marks) {
    shorten(marks);
    Value::List values;
    for (const ContentsMark& mark : marks) values.push_back(mark.value());
    return values;
  }

  std::vector<NodeId> all_nodes() const {
    std::vector<NodeId> nodes(static_cast<std::size_t>(environment_.size()));
    std::iota(nodes.begin(), nodes.end(), 0);
    return nodes;
  }

  // The state of a comparison that takes several looks.
  struct Watching {
    Time begin = 0;
    Time changed = begin;  // The nodes' data have last changed then.
    Look look = {};        // the latest
    bool is_stuck = false;
  };

  // Returns whether the nodes contradict each other.
  Task<bool> look_again(Watching& watching) {
    Look look = co_await look_once();
    if (!is_unchanged(look.latest, watching.look.latest))
      watching.changed = environment_.clock().now();
    watching.look = std::move(look);
    co_return !watching.look.contradiction.empty();
  }

  Task<bool> look_for_agreement(Watching& watching) {
    const bool contradict = co_await look_again(watching);
    co_return contradict || (watching.look.missing.empty() && hold_the_same(watching.look.latest));
  }

  // `why` it says nothing that they do not hold the same; empty: it does.
  Task<Marks> compare(std::string& why) {
    Clock& clock = environment_.clock();
    Watching watching{clock.now()};
    const PollTimes times{watching.begin + bound_, rest_for(kCompareInterval)};
    const std::function<Task<bool>()> look = [&] { return look_for_agreement(watching); };
    const bool is_decided = co_await poll_until(clock, times, look);
    Look& last = watching.look;
    // A node that is still catching up may hold the same data in the end.
    if (!is_decided && clock.now() - watching.changed < bound_ / 2)
      why = "what nodes hold is still changing";
    if (!is_decided && !last.missing.empty()) why = last.missing;
    co_return std::move(last.contradiction.empty() ? last.latest : last.contradiction);
  }

  Task<bool> look_for_catch_up(Watching& watching) {
    if (watching.changed - watching.begin >= bound_) co_return true;
    const bool contradict = co_await look_again(watching);
    const Look& look = watching.look;
    const bool lacks_positions =
        std::ranges::any_of(look.latest, [](const auto& mark) { return !mark.position; });
    if (contradict || !look.missing.empty() || lacks_positions || hold_the_same(look.latest))
      co_return true;
    watching.is_stuck = environment_.clock().now() - watching.changed >= 2 * bound_;
    co_return watching.is_stuck;
  }

  // Returns what the nodes hold if they contradict each other, or if they are at different
  // positions and nothing has changed for twice the bound.
  Task<Marks> await_catch_up() {
    Clock& clock = environment_.clock();
    Watching watching{clock.now()};
    const PollTimes times{.rest = [&](Duration /*took*/) {
      return kCompareInterval + (clock.now() - watching.begin) / 4;
    }};
    const std::function<Task<bool>()> look = [&] { return look_for_catch_up(watching); };
    co_await poll_until(clock, times, look);
    co_return std::move(watching.is_stuck ? watching.look.latest : watching.look.contradiction);
  }

  Task<Look> look_once() {
    std::vector<NodeId> nodes = all_nodes();
    if (members_ != nullptr) {
      const std::optional<Membership> membership = co_await members_->members();
      if (!membership) co_return Look{{}, {}, "it is not known who the members are"};
      nodes = membership->voters;
    }
    Look look = co_await ask(nodes);
    co_return look;
  }

  Task<Look> ask(std::vector<NodeId> nodes) {
    std::erase_if(nodes, [this](NodeId node) { return !contents_->has_contents(node); });
    Look look;
    std::vector<Task<Result<Holdings>>> questions;
    for (const NodeId node : nodes) questions.push_back(contents_->holdings(node));
    const auto answers = co_await all_of(std::move(questions));
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      const std::string name = node_name(nodes[i]);
      if (answers[i]) {
        note(name, *answers[i], look);
      } else if (look.missing.empty()) {
        look.missing =
            fmt::format("{} does not say what it holds: {}", name, answers[i].error().message);
      }
    }
    co_return look;
  }

  void note(const std::string& node, const Holdings& holdings, Look& look) {
    for (const Contents& each : holdings.earlier) meet(mark_of(node, each), earlier_, look);
    for (const Contents& each : holdings.now) {
      look.latest.push_back(mark_of(node, each));
      meet(look.latest.back(), held_, look);
    }
  }

  static ContentsMark mark_of(const std::string& node, const Contents& held) {
    std::optional<std::int64_t> position;
    if (held.position) position = static_cast<std::int64_t>(*held.position);
    return {node, held.part, position, held.data};
  }

  // By part and position. What was held there stays true, whenever it is told.
  using Known = std::map<std::pair<std::string, std::int64_t>, ContentsMark>;
  static void meet(const ContentsMark& mark, Known& known, Look& look) {
    if (!mark.position) return;
    const ContentsMark& other =
        known.emplace(std::pair(mark.part, *mark.position), mark).first->second;
    if (other.data != mark.data && look.contradiction.empty()) look.contradiction = {other, mark};
  }

  const std::unique_ptr<ContentsPower> contents_;
  const std::unique_ptr<MembershipPower> members_;  // null: they are fixed
  Environment& environment_;
  const Duration bound_;
  Known held_;
  Known earlier_;
};

std::string_view line_at(std::string_view text, std::size_t place) {
  const std::size_t begin = place == 0 ? 0 : text.rfind('\n', place - 1) + 1;  // npos + 1 is 0
  const std::string_view line = text.substr(begin, text.find('\n', place) - begin);
  if (line.size() <= kMostText) return line;
  const std::size_t before = std::min<std::size_t>(place - begin, kMostText / 3);
  return text.substr(place - before, std::min(kMostText, begin + line.size() - place + before));
}

}  // namespace

Op compare_now() {
  return invocation(kCompare, Value(kNow));
}

void shorten(std::vector<ContentsMark>& marks) {
  std::map<std::string, std::pair<std::string, std::size_t>>
      first;  // by part: and where others differ
  for (const ContentsMark& mark : marks) {
    auto& [text, place] =
        first.emplace(mark.part, std::pair(mark.data, std::string::npos)).first->second;
    if (text == mark.data) continue;
    const auto differs = std::ranges::mismatch(text, mark.data);
    place = std::min(place, static_cast<std::size_t>(differs.in1 - text.begin()));
  }
  for (ContentsMark& mark : marks) {
    if (mark.data.size() <= kMostText) continue;
    const std::size_t place = first.at(mark.part).second;
    const std::string hash = fmt::format("{:016x}", stable_hash(mark.data));
    if (place == std::string::npos) {
      mark.data = fmt::format("{} bytes, hash {}", mark.data.size(), hash);
    } else {
      mark.data = fmt::format("... {} ... (hash {})",
                              line_at(mark.data, std::min(place, mark.data.size())), hash);
    }
  }
}

void add_comparison(OwnOps& ops, Environment& environment, Target& target, Duration bound) {
  auto contents = target.contents(environment);
  if (contents == nullptr) return;
  const auto comparisons =
      std::make_shared<Comparisons>(std::move(contents), environment, target, bound);
  ops.rows.push_back({kCompare, std::bind_front(&Comparisons::carry_out, comparisons)});
}

}  // namespace faultline
