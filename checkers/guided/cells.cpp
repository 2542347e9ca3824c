#include "checkers/guided/cells.hpp"

#include <algorithm>
#include <utility>

#include "checkers/guided/visibility.hpp"

namespace faultline::guided {
namespace {

class CellGuide final : public Guide {
 public:
  CellGuide(const ObjectHistory& object, Cells cells)
      : Guide(object), cells_(std::move(cells)), met_(size(), 0) {
    find_sources(object);
    find_useless();
    index();
    shown_.resize(cells_.holds.size(), kNone);
    for (const std::uint32_t fact : cells_.holds) show(cells_.cell_of[fact]);
  }

  std::optional<Fingerprint> look(const Pending& pending) override {
    if (last_ == kNone) return print_;
    for (const std::uint32_t fact : cells_.ops[last_].makes) {
      if (is_lost_too_soon(fact, pending)) return std::nullopt;
    }
    return print_;
  }

  Move judge(std::uint32_t op, const Pending& pending) override {
    const Cells::Access& access = cells_.ops[op];
    const auto holding = [&](std::uint32_t fact) { return holds(fact); };
    if (access.illegal || !std::ranges::all_of(access.needs, holding)) return Move::refused();
    if (!tasks[op].required() && !is_wanted(op, pending)) return Move::refused();
    bool is_harmless = tasks[op].required();
    std::uint32_t deadline = tasks[op].end;
    for (const std::uint32_t fact : access.makes) {
      const std::uint32_t old = present(fact);
      const auto* needer = needers_by_end_.first_except(old, op);
      // A fact must stay while somebody needs it who ends before it can be made again.
      if (old != fact && needer->time < makers_.first(old)->time) {
        blame(needer->op, pending);
        return Move::refused();
      }
      is_harmless = is_harmless && may_come_early(op, fact);
      if (old != fact) deadline = std::min(deadline, needers_by_end_.first_except(fact, op)->time);
    }
    if (is_harmless) return Move::forced();
    return tasks[op].required() ? Move::at(deadline) : Move::as_last_resort(deadline);
  }

  void take(std::uint32_t op) override {
    last_ = op;
    for (OpLists* lists : {&needers_, &needers_by_end_, &makers_, &writers_}) lists->remove(op);
    for (const std::uint32_t fact : cells_.ops[op].makes) {
      replaced_.push_back(std::exchange(cells_.holds[cells_.cell_of[fact]], fact));
    }
    show_cells_of(op);
  }

  void undo(std::uint32_t op) override {
    last_ = kNone;
    for (OpLists* lists : {&needers_, &needers_by_end_, &makers_, &writers_}) lists->restore(op);
    for (std::size_t left = cells_.ops[op].makes.size(); left > 0; --left) {
      cells_.holds[cells_.cell_of[replaced_.back()]] = replaced_.back();
      replaced_.pop_back();
    }
    show_cells_of(op);
  }

 private:
  std::uint32_t present(std::uint32_t fact) const { return cells_.holds[cells_.cell_of[fact]]; }
  bool holds(std::uint32_t fact) const { return present(fact) == fact; }

  // If a completed operation can have got a fact from only one other, that one happened, and did so
  // before the first returned. If it can have got the fact from nowhere, there is no order.
  void find_sources(const ObjectHistory& object) {
    std::vector<Overlaps> makers(cells_.cell_of.size());
    std::vector<Predecessors> writers(cells_.holds.size());
    for (std::uint32_t op = 0; op < size(); ++op) {
      for (const std::uint32_t fact : cells_.ops[op].makes) {
        makers[fact].add({op, tasks[op].begin, tasks[op].end});
        writers[cells_.cell_of[fact]].add({op, tasks[op].begin, tasks[op].end});
      }
    }
    for (std::uint32_t op = size(); op-- > 0;) {
      if (object.ops[op].crashed()) continue;
      if (cells_.ops[op].illegal) conflict = {op};
      for (const std::uint32_t fact : cells_.ops[op].needs) {
        const Interval last = writers[cells_.cell_of[fact]].last_before(tasks[op].begin);
        if (last.op == kNone && holds(fact)) continue;
        const auto [one, other] = makers[fact].two_between(last.invoked, object.ops[op].returned);
        // A fact from the future has a source, too.
        const std::uint32_t source = one != kNone ? one : makers[fact].two_between(0, kNone)[0];
        for (const std::uint32_t seen : {source, other, last.op}) {
          if (seen != kNone) sources[op].push_back(seen);
        }
        if (one == kNone) {
          conflict = {op};
        } else if (other == kNone) {
          tasks[one].end = std::min(tasks[one].end, tasks[op].end);
        }
      }
    }
  }

  void find_useless() {
    std::vector<std::uint32_t> last_need(cells_.cell_of.size(), 0);
    for (std::uint32_t op = 0; op < size(); ++op) {
      for (const std::uint32_t fact : cells_.ops[op].needs) {
        last_need[fact] = std::max(last_need[fact], tasks[op].end);
      }
    }
    for (std::uint32_t op = 0; op < size(); ++op) {
      const auto is_needed = [&](std::uint32_t fact) { return last_need[fact] > tasks[op].begin; };
      tasks[op].useless =
          !tasks[op].required() && std::ranges::none_of(cells_.ops[op].makes, is_needed);
    }
  }

  void index() {
    const std::size_t facts = cells_.cell_of.size();
    std::vector<OpLists::Entry> needs;
    std::vector<OpLists::Entry> makes;
    for (std::uint32_t op = 0; op < size(); ++op) {
      if (cells_.ops[op].makes.empty()) give_own_kind(op);
      if (tasks[op].useless) continue;
      for (const auto fact : cells_.ops[op].needs) needs.push_back({fact, tasks[op].begin, op});
      for (const auto fact : cells_.ops[op].makes) makes.push_back({fact, tasks[op].begin, op});
    }
    needers_ = {facts, size(), needs};
    makers_ = {facts, size(), makes};
    for (OpLists::Entry& entry : needs) entry.time = tasks[entry.op].end;
    needers_by_end_ = {facts, size(), std::move(needs)};
    for (OpLists::Entry& entry : makes) entry.list = cells_.cell_of[entry.list];
    writers_ = {cells_.holds.size(), size(), std::move(makes)};
  }

  // The fingerprint has only the facts that a pending operation needs.
  void show(std::uint32_t cell) {
    const std::uint32_t fact = cells_.holds[cell];
    const std::uint32_t shown = needers_.first(fact)->op == kNone ? kNone : fact;
    if (shown != shown_[cell]) print_.toggle(shown_[cell], cell).toggle(shown, cell);
    shown_[cell] = shown;
  }

  void show_cells_of(std::uint32_t op) {
    for (const std::uint32_t fact : cells_.ops[op].needs) show(cells_.cell_of[fact]);
    for (const std::uint32_t fact : cells_.ops[op].makes) show(cells_.cell_of[fact]);
  }

  // A crashed operation can be dropped from an order unless it brings a fact that another needs. If
  // it only writes one cell, it can also wait until right before that other one, which is then
  // open.
  bool is_wanted(std::uint32_t op, const Pending& pending) const {
    const Cells::Access& access = cells_.ops[op];
    const bool can_wait = access.needs.empty() && access.makes.size() == 1;
    const std::uint32_t until = can_wait ? pending.due() : kNone;
    return std::ranges::any_of(access.makes, [&](std::uint32_t fact) {
      return !holds(fact) && needers_.first_except(fact, op)->time < until;
    });
  }

  // Returns whether the fact's cell allows `op` to move here from any later place. Those that it
  // overtakes began before it ended, and none of them must need the old fact. Those behind it must
  // still see the new fact, so either none needs it, or none of the overtaken writes the cell.
  bool may_come_early(std::uint32_t op, std::uint32_t fact) const {
    const std::uint32_t end = tasks[op].end;
    if (!holds(fact) && needers_.first_except(present(fact), op)->time < end) return false;
    if (needers_.first_except(fact, op)->op == kNone) return true;
    const std::uint32_t cell = cells_.cell_of[fact];
    for (const auto* link = writers_.first(cell); link->time < end; link = writers_.next(link)) {
      if (replaces(link->op, fact)) return false;
    }
    return true;
  }

  bool replaces(std::uint32_t op, std::uint32_t fact) const {
    return std::ranges::any_of(cells_.ops[op].makes, [&](std::uint32_t made) {
      return made != fact && cells_.cell_of[made] == cells_.cell_of[fact];
    });
  }

  // Calls `visit` with some required operations that need the fact before it can be made again.
  template <class Visit>
  void visit_dependents(std::uint32_t fact, const Visit& visit) const {
    const std::uint32_t again = makers_.first(fact)->time;
    const auto* link = needers_by_end_.first(fact);
    for (std::size_t i = 0; i < kMaxLooks && link->time < again; ++i) {
      visit(link->op);
      link = needers_by_end_.next(link);
    }
  }

  // Returns true if an operation that replaces the fact must precede one that depends on it. It
  // follows three reasons why one operation precedes another: it ends before the other begins; it
  // alone can make what the other needs; or it depends on a fact that the other replaces.
  bool is_lost_too_soon(std::uint32_t fact, const Pending& pending) {
    if (writers_.first(cells_.cell_of[fact])->op == kNone) return false;
    ++round_;
    queue_.clear();
    const auto meet = [&](std::uint32_t op) {
      if (std::exchange(met_[op], round_) != round_) queue_.push_back(op);
    };
    visit_dependents(fact, meet);
    bool is_lost = false;
    const auto* ended = pending.by_end.first();
    for (std::size_t i = 0; i < queue_.size() && i < kMaxLooks && !is_lost; ++i) {
      const std::uint32_t op = queue_[i];
      const auto precedes = [&](std::uint32_t other) {
        if (other == op) return;
        is_lost = is_lost || replaces(other, fact);
        meet(other);
      };
      while (ended->time < tasks[op].begin && queue_.size() < 2 * kMaxLooks && !is_lost) {
        precedes(ended->op);
        ended = pending.by_end.next(ended);
      }
      for (const std::uint32_t needed : cells_.ops[op].needs) {
        const auto* maker = makers_.first(needed);
        if (holds(needed) || maker->op == kNone) continue;
        if (makers_.next(maker)->time >= tasks[op].end) precedes(maker->op);
      }
      for (const std::uint32_t made : cells_.ops[op].makes) {
        if (!holds(made)) visit_dependents(present(made), precedes);
      }
    }
    if (is_lost) visit_dependents(fact, [&](std::uint32_t op) { blame(op, pending); });
    return is_lost;
  }

  static constexpr std::size_t kMaxLooks = 128;  // Any number is sound.

  Cells cells_;  // Its `holds` is the present state.
  // These lists have the pending operations of each fact, by their beginnings unless the name says
  // otherwise. The writers are those of each cell.
  OpLists needers_;
  OpLists needers_by_end_;
  OpLists makers_;
  OpLists writers_;
  std::vector<std::uint32_t> replaced_;
  std::vector<std::uint32_t> shown_;
  Fingerprint print_;
  std::uint32_t last_ = kNone;
  std::vector<std::uint32_t> queue_;
  std::vector<std::uint64_t> met_;  // It has the last round in which each operation was queued.
  std::uint64_t round_ = 0;
};

}  // namespace

std::unique_ptr<Guide> guide_through(const ObjectHistory& object, Cells cells) {
  return std::make_unique<CellGuide>(object, std::move(cells));
}

}  // namespace faultline::guided
