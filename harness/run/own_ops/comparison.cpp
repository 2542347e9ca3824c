#include "harness/run/own_ops/comparison.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <optional>
#include <tuple>
#include <utility>

#include "harness/core/quiet_comparison.hpp"
#include "harness/core/tools/all_of.hpp"
#include "harness/core/tools/stable_hash.hpp"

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

class Comparisons final : public Nemesis {
 public:
  Comparisons(std::unique_ptr<Nemesis> nemesis, std::unique_ptr<ContentsPower> contents,
              Environment& environment, Target& target, Duration bound)
      : nemesis_(std::move(nemesis)),
        contents_(std::move(contents)),
        members_(target.membership(environment)),
        environment_(environment),
        bound_(bound) {}

  std::vector<Symbol> functions() const override {
    std::vector<Symbol> all = nemesis_->functions();
    all.push_back(kCompare);
    return all;
  }

  std::string objection(const Op& op) const override { return nemesis_->objection(op); }
  std::optional<Op> propose(Rng& rng) const override { return nemesis_->propose(rng); }
  std::vector<Op> healing() const override { return nemesis_->healing(); }

  Task<Op> invoke(Op op) override {
    if (op.f != kCompare) {
      Op done = co_await nemesis_->invoke(std::move(op));
      co_return done;
    }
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

  // `why` it says nothing that they do not hold the same; empty: it does.
  Task<Marks> compare(std::string& why) {
    Clock& clock = environment_.clock();
    const Time begin = clock.now();
    Time changed = begin;
    Marks before;
    for (;;) {
      Look look = co_await look_once();
      if (!look.contradiction.empty()) co_return std::move(look.contradiction);
      if (look.missing.empty() && hold_the_same(look.latest)) co_return std::move(look.latest);
      if (!is_unchanged(look.latest, before)) changed = clock.now();
      if (clock.now() - begin >= bound_) {
        // Whoever is still catching up may hold the same in the end.
        if (clock.now() - changed < bound_ / 2) why = "what nodes hold is still changing";
        if (!look.missing.empty()) why = look.missing;
        co_return std::move(look.latest);
      }
      before = std::move(look.latest);
      co_await sleep_until(clock, clock.now() + kCompareInterval);
    }
  }

  // Returns what the nodes hold if they contradict each other, or if they are at different
  // positions and nothing has changed for twice the bound.
  Task<Marks> await_catch_up() {
    Clock& clock = environment_.clock();
    const Time begin = clock.now();
    Time changed = begin;
    Marks before;
    while (changed - begin < bound_) {
      Look look = co_await look_once();
      if (!look.contradiction.empty()) co_return std::move(look.contradiction);
      const bool lacks_positions =
          std::ranges::any_of(look.latest, [](const auto& mark) { return !mark.position; });
      if (!look.missing.empty() || lacks_positions || hold_the_same(look.latest)) break;
      if (!is_unchanged(look.latest, before)) changed = clock.now();
      if (clock.now() - changed >= 2 * bound_) co_return std::move(look.latest);
      before = std::move(look.latest);
      co_await sleep_until(clock, clock.now() + kCompareInterval + (clock.now() - begin) / 4);
    }
    co_return Marks();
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

  const std::unique_ptr<Nemesis> nemesis_;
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

std::unique_ptr<Nemesis> with_comparisons(std::unique_ptr<Nemesis> nemesis,
                                          Environment& environment, Target& target,
                                          Duration bound) {
  auto contents = target.contents(environment);
  if (contents == nullptr) return nemesis;
  return std::make_unique<Comparisons>(std::move(nemesis), std::move(contents), environment, target,
                                       bound);
}

}  // namespace faultline
