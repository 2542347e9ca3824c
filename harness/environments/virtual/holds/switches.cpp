#include "harness/environments/virtual/holds/switches.hpp"

#include <sys/syscall.h>
#include <algorithm>
#include <utility>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/holds/breakpoints.hpp"
#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {
namespace {

// A thread with a low priority must not starve.
constexpr Duration kMaxRankedWait = 20 * kMillisecond;

// Visits count from the second thread on, so that the setup of a test uses none of the budget.
bool counts_visits(const Process& process) {
  return process.host->node != kClients && !process.program->is_command &&
         (process.threaded_memory == process.memory || process.is_forked_worker());
}

// Such a thread of Go is about to take over a goroutine.
bool has_napping_thread(const Supervisor& supervisor, const Process& process) {
  constexpr Duration kNap = 5 * kMicrosecond;
  return std::ranges::any_of(process.threads, [&](const Thread* thread) {
    return thread->asleep && thread->in_call && thread->tracee.call() == SYS_nanosleep &&
           thread->deadline <= own_now(supervisor, *thread) + kNap;
  });
}

}  // namespace

void Switches::add(Hold hold, std::vector<NodeId> nodes) {
  const Time from = hold.from;
  later_.emplace(from, Wanted{std::move(hold), std::move(nodes)});
}

// Only a tested command has a pace.
void Switches::begin_search(std::vector<NodeId> nodes) {
  const Duration delay = supervisor_.world.pace.holds;
  search_.emplace(SwitchSearch::Options{std::move(nodes), supervisor_.processes.switches,
                                        delay > 0 ? delay : kMaxRankedWait, delay == 0},
                  supervisor_.run_time());
  for (Held& held : held_) held.ranked.reset();
}

void Switches::end() {
  search_.reset();
  later_.clear();
  wanted_.clear();
  finish(kNever);
}

void Switches::finish(Time time) {
  for (auto held = held_.begin(); held != held_.end();) {
    Thread& thread = *held->thread;
    if (!thread.ended && held->hold.until + held->hold.length > time) {
      ++held;
      continue;
    }
    thread.is_held = false;
    if (!thread.ended) supervisor_.processes.scheduler.add(thread);
    done_.push_back(std::move(held->hold));
    held = held_.erase(held);
  }
}

void Switches::prepare(Thread& thread, Time now) {
  resumed_ = now;
  for (; !later_.empty() && later_.begin()->first <= now; ++edition_) {
    Wanted wanted = std::move(later_.extract(later_.begin()).mapped());
    std::vector<Wanted>& others = wanted_[wanted.hold.place];
    others.push_back(std::move(wanted));
  }
  if (search_ && search_->is_due(now)) {
    search_->begin_burst(now, supervisor_.world.chance_of_round("burst of switches"));
    ++edition_;
  }
  watch(thread);
  if (!thread.is_new || edition_ == 0) return;
  thread.tracee.load();
  if (visit(thread, kThreadStart, false)) note_passed();
}

void Switches::note_start_by(const Thread& parent) {
  if (search_ && counts_visits(*parent.process)) search_->note_start_by(parent);
  watch(parent);
}

void Switches::watch(const Thread& thread) {
  const Process& process = *thread.process;
  const bool is_searched = search_ && search_->is_on(process.host->node, resumed_);
  if ((!is_searched && wanted_.empty()) || !counts_visits(process)) return;
  Watched& watched = watched_[process.memory];
  if (watched.edition != edition_) watched = {edition_, 0};
  for (; watched.files < process.image.code.size(); ++watched.files) {
    const LoadedFile file = supervisor_.code.of(thread, process.image.code[watched.files]);
    std::vector<const Place*> places;
    if (is_searched) places = search_->watch(*file.code);
    for (const auto& [pattern, holds] : wanted_)
      std::ranges::copy(file.code->places_named(pattern), std::back_inserter(places));
    set_breakpoints(thread.tracee, file, places);
  }
}

bool Switches::visit(Thread& thread, std::string_view place, bool is_after) {
  const Process& process = *thread.process;
  if (!counts_visits(process)) return false;
  last_visit_ = {process.memory, thread.tracee.regs.rip, thread.tracee.regs.rsp};
  const auto earlier = unfinished_.extract(last_visit_);
  const Time counted = earlier ? earlier.mapped() : -1;
  const bool is_wanted = visit_wanted(thread, place, is_after, counted);
  const bool is_searched =
      search_ && search_->is_on(process.host->node, resumed_) && search_->watches(place);
  if (is_searched && search_->from() > counted) visit_searched(thread, place, is_after);
  if (is_wanted || is_searched) unfinished_[last_visit_] = resumed_;
  return is_wanted || is_searched;
}

// The holds that were waiting at the time `counted` have seen this visit already.
bool Switches::visit_wanted(Thread& thread, std::string_view place, bool is_after, Time counted) {
  bool is_wanted = false;
  for (auto& [pattern, holds] : wanted_) {
    if (!matches_place(pattern, place)) continue;
    for (Wanted& wanted : holds) {
      if (std::ranges::count(wanted.nodes, thread.process->host->node) == 0) continue;
      is_wanted = true;
      if (wanted.hold.from <= counted || wanted.hold.until < resumed_) continue;
      if (++wanted.visits != wanted.hold.visit || thread.is_held) continue;
      wanted.hold.place = place;
      hold(thread, is_after, wanted.hold);
    }
    std::erase_if(holds, [this](const Wanted& one) {
      return one.visits == one.hold.visit || one.hold.until < resumed_;
    });
  }
  std::erase_if(wanted_, [](const auto& entry) { return entry.second.empty(); });
  return is_wanted;
}

void Switches::visit_searched(Thread& thread, std::string_view place, bool is_after) {
  const SwitchSearch::Visit visit =
      search_->visit(place, resumed_, supervisor_.world.chance_of_round("switches"), thread);
  if (thread.is_held || (visit.delay == 0 && !must_give_way(thread, visit))) return;
  search_->count_switch();
  hold(thread, is_after,
       {.place = std::string(place),
        .length = visit.delay > 0 ? visit.delay : kMaxRankedWait,
        .from = search_->from(),
        .visit = visit.number});
  if (visit.delay == 0) held_.back().ranked = visit;
}

// A thread that is ready has no priority until it has come to a place. A call that was answered
// inside the program may be about to wake such a thread.
bool Switches::must_give_way(const Thread& thread, const SwitchSearch::Visit& visit) const {
  if (visit.is_urgent) return false;
  const auto is_rival = [&](const Thread* other) {
    return other->process->host == thread.process->host && !other->ended;
  };
  const auto goes_first = [&](const Held& held) {
    return is_rival(held.thread) && held.ranked &&
           search_->priority_of(*held.ranked) > search_->priority_of(visit);
  };
  return supervisor_.loading.pages.answers().request_count > 0 ||
         std::ranges::any_of(supervisor_.processes.scheduler.ready(), is_rival) ||
         std::ranges::any_of(held_, goes_first);
}

void Switches::hold(Thread& thread, bool is_after, Hold hold) {
  begin_hold(supervisor_, thread, is_after, hold);
  set_timer(hold);
  held_.push_back({&thread, std::move(hold), std::nullopt});
}

// The search sets the timer of a chosen thread late, and its first timer then rings in vain.
// Neither may make a difference to the run from the schedule.
void Switches::set_timer(const Hold& hold) {
  const Time end = hold.until + hold.length;
  World& world = supervisor_.world;
  world.quietly_first_at(world.now() - supervisor_.run_time() + end, [this, end] {
    const auto is_due = [end](const Held& one) { return one.hold.until + one.hold.length <= end; };
    if (std::ranges::any_of(held_, is_due)) finish(end);
  });
}

// A thread that polls may be waiting for a held one, and would never come to a place.
void Switches::choose() {
  Held* best = nullptr;
  for (Held& held : held_) {
    if (!held.ranked || held.thread->ended) continue;
    if (held.is_chosen) return;
    if (best == nullptr || search_->priority_of(*held.ranked) > search_->priority_of(*best->ranked))
      best = &held;
  }
  const auto is_on_its_way = [&](const Thread* other) {
    return other->process->host == best->thread->process->host && !other->ended &&
           other->polling.since == kNever;
  };
  if (best == nullptr || has_napping_thread(supervisor_, *best->thread->process) ||
      std::ranges::any_of(supervisor_.processes.scheduler.ready(), is_on_its_way))
    return;
  const Duration waited = supervisor_.run_time() / kMicrosecond * kMicrosecond - best->hold.until;
  best->hold.length = std::min(best->hold.length, waited + Hold::kMinLength);
  best->is_chosen = true;
  set_timer(best->hold);
}

}  // namespace faultline::virtual_time
