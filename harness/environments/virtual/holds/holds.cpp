#include "harness/environments/virtual/holds/holds.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <utility>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/holds/breakpoints.hpp"
#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {
namespace {

bool is_program_of(const std::vector<NodeId>& nodes, const Process& process) {
  return !process.program->is_command && std::ranges::count(nodes, process.host->node) > 0;
}

bool may_race(const Process& process) {
  return process.threads.size() > 1 || process.is_forked_worker();
}

}  // namespace

void begin_hold(Supervisor& supervisor, Thread& thread, bool is_after, Hold& hold) {
  hold.node = node_name(thread.process->host->node);
  hold.until = supervisor.run_time() / kMicrosecond * kMicrosecond;
  hold.stack = supervisor.code.call_stack(thread, is_after);
  thread.is_held = true;
  thread.held_at = thread.tracee.regs.rip;
  thread.polling = {};
}

void Holds::add(Hold hold, std::vector<NodeId> nodes) {
  const Time from = hold.from += supervisor_.run_time();
  hold.until += supervisor_.run_time();
  if (hold.visit > 0) return switches_.add(std::move(hold), std::move(nodes));
  later_.emplace(from, Wanted{std::move(hold), std::move(nodes)});
}

void Holds::begin_search(std::vector<NodeId> nodes) {
  notes_missing_places_ = true;
  if (supervisor_.processes.switches > 0) {
    switches_.begin_search(nodes);
    if (supervisor_.world.pace.holds > 0) return;  // A tested command gets one search at a time.
  }
  searched_ = std::move(nodes);
  search_.emplace(supervisor_.world.chance_of_round("search for holds"), supervisor_.run_time(),
                  static_cast<int>(searched_.size()), supervisor_.world.pace);
  memories_.clear();
}

void Holds::end() {
  switches_.end();
  search_.reset();
  searched_.clear();
  later_.clear();
  wanted_.clear();
  for (const auto& thread : supervisor_.processes.threads) release(*thread);
}

std::vector<Hold> Holds::take_done(std::size_t max_count) {
  switches_.finish(0);
  const auto end = done_.begin() + static_cast<std::ptrdiff_t>(std::min(max_count, done_.size()));
  std::vector<Hold> taken(done_.begin(), end);
  done_.erase(done_.begin(), end);
  return taken;
}

void Holds::prepare(Thread& thread) {
  const Process& process = *thread.process;
  if (process.host->node == kClients) return;
  resumed_ = supervisor_.run_time() / kMicrosecond * kMicrosecond;
  resumed_at_ = std::exchange(thread.held_at, 0);
  if (process.program->worked == 0) starts_.emplace(process.program, resumed_);
  const bool awaited_kill = std::exchange(
      awaits_kill_, search_ && supervisor_.points && !supervisor_.points->awaited_holds().empty());
  if (awaits_kill_ && !awaited_kill) draw_holds_before_kill();
  if (search_ && !awaits_kill_ && search_->is_due(resumed_)) draw_holds();
  while (!later_.empty() && later_.begin()->first <= resumed_) {
    wanted_.emplace(next_wanted_++, std::move(later_.extract(later_.begin()).mapped()));
  }
  while (!wanted_.empty() && wanted_.begin()->second.hold.until < resumed_)
    wanted_.erase(wanted_.begin());
  Memory& memory = memories_[process.memory];
  set_wanted_breakpoints(thread, memory);
  if (may_race(process) && is_program_of(searched_, process))
    set_unknown_breakpoints(thread, memory);
  if (notes_missing_places_ && may_race(process)) note_missing_places(thread);
  if (may_race(process) && !process.program->is_command) place_points_.prepare(thread);
  switches_.prepare(thread, resumed_);
}

void Holds::note_missing_places(const Thread& thread) {
  const Process& process = *thread.process;
  if (process.program->is_command || !checked_for_places_.insert(process.loaded).second) return;
  for (const Mapping& mapping : process.image.code) {
    if (!supervisor_.code.of(thread, mapping).code->places().all().empty()) return;
  }
  notes_missing_places_ = false;
  supervisor_.say(fmt::format(
      "no place was found in the code of {}, so its threads cannot be held there. Is it packed, "
      "stripped of its sections, or built by Go before 1.18?",
      Supervisor::name_of(process)));
}

// All that a tested command does may happen within its first moments.
bool Holds::is_starting(const Process& process) const {
  constexpr Duration kStart = 2 * kSecond;
  const auto start = starts_.find(process.program);
  return !supervisor_.command && start != starts_.end() && resumed_ - start->second < kStart;
}

// A leader gets to most places first, so half of the holds wait for one node alone.
void Holds::draw_holds() {
  for (Rng rng = supervisor_.world.chance_of_round("holds"); search_->is_due(resumed_);) {
    const std::optional<HoldSearch::Choice> choice = search_->draw(resumed_, rng);
    if (!choice) continue;
    Hold hold{.place = choice->place->name,
              .length = choice->length,
              .from = resumed_,
              .until = resumed_ + Hold::kPatience};
    std::vector<NodeId> nodes = rng.chance(1, 2) ? searched_ : std::vector{rng.pick(searched_)};
    later_.emplace(resumed_, Wanted{std::move(hold), std::move(nodes), true});
  }
}

void Holds::draw_holds_before_kill() {
  Rng rng = supervisor_.world.chance_of_round("holds before a kill");
  const std::vector nodes{rng.pick(supervisor_.points->awaited_holds())};
  for (const HoldSearch::Choice& choice : search_->draw_before_kill(rng)) {
    add({.place = choice.place->name, .length = choice.length, .until = choice.length}, nodes);
  }
}

void Holds::set_wanted_breakpoints(const Thread& thread, Memory& memory) {
  const std::vector<Mapping>& code = thread.process->image.code;
  const auto first_new = wanted_.lower_bound(std::exchange(memory.next_wanted, next_wanted_));
  const std::size_t old_files = std::exchange(memory.files, code.size());
  for (std::size_t i = first_new == wanted_.end() ? old_files : 0; i < code.size(); ++i) {
    std::optional<LoadedFile> file;
    std::vector<const Place*> places;
    for (auto one = i < old_files ? first_new : wanted_.begin(); one != wanted_.end(); ++one) {
      if (!is_program_of(one->second.nodes, *thread.process)) continue;
      if (!file) file = supervisor_.code.of(thread, code[i]);
      std::ranges::copy(file->code->places_named(one->second.hold.place),
                        std::back_inserter(places));
    }
    if (file) set_breakpoints(thread.tracee, *file, places);
  }
}

void Holds::set_unknown_breakpoints(const Thread& thread, Memory& memory) {
  const std::vector<Mapping>& code = thread.process->image.code;
  for (; memory.searched_files < code.size(); ++memory.searched_files) {
    memory.searched_since = resumed_;
    const LoadedFile file = supervisor_.code.of(thread, code[memory.searched_files]);
    std::vector<const Place*> places;
    for (const Place& place : file.code->places().all()) {
      if (!search_->knows(place)) places.push_back(&place);
    }
    set_breakpoints(thread.tracee, file, places);
  }
}

bool Holds::take_breakpoint(Thread& thread) {
  const Process& process = *thread.process;
  const std::uint64_t address = thread.tracee.instruction();
  if (process.host->node == kClients || process.image.trapped.contains(address)) return false;
  const std::optional<LoadedFile> file = supervisor_.code.at(thread, address);
  const Place* const place = file ? file->code->place_at(address - file->shift) : nullptr;
  if (place == nullptr || !remove_breakpoint(thread.tracee, *file, *place)) return false;

  std::optional<Hold> wanted = take_wanted(thread, *place);
  if (is_program_of(searched_, process) && place->kind != Place::Kind::access &&
      !search_->knows(*place)) {
    const auto length = search_->discover(*place, resumed_, is_starting(process),
                                          supervisor_.world.chance_of_round("places"));
    const bool is_free = !wanted && busy_until_[process.host->node] <= resumed_;
    if (length && is_free)
      wanted = Hold{.length = *length,
                    .from = std::min(resumed_, memories_[process.memory].searched_since)};
  }
  if (wanted) done_.push_back(hold(thread, *place, std::move(*wanted)));
  // The hold of a trap is recorded as its strike.
  if (const Duration length = place_points_.visit(thread, *place); length > 0)
    hold(thread, *place, {.length = length});
  const bool is_watched = switches_.visit(thread, place->name, place->is_after);
  if (thread.is_held) {
    if (is_watched) restore_breakpoint(thread.tracee);
  } else if (!is_watched || pass_breakpoint(thread.tracee, *file)) {
    if (is_watched) switches_.note_passed();
    thread.tracee.resume();
  }
  return true;
}

// The other holds that wait for this place have lost their breakpoint, so they begin again.
std::optional<Hold> Holds::take_wanted(const Thread& thread, const Place& place) {
  const Time busy_until = busy_until_[thread.process->host->node];
  std::optional<Hold> taken;
  for (auto next = wanted_.begin(); next != wanted_.end();) {
    const auto one = next++;
    if (!matches_place(one->second.hold.place, place.name) ||
        !is_program_of(one->second.nodes, *thread.process))
      continue;
    Wanted wanted = std::move(wanted_.extract(one).mapped());
    if (wanted.hold.until < resumed_) continue;
    const bool is_put_off = wanted.is_drawn && busy_until > resumed_;
    if (taken || is_put_off || thread.tracee.regs.rip == resumed_at_) {
      const Time again = wanted.hold.from = is_put_off ? busy_until : resumed_ + kMicrosecond;
      later_.emplace(again, std::move(wanted));
      continue;
    }
    if (search_)
      search_->note_visit(place, resumed_ - wanted.hold.from, is_starting(*thread.process));
    taken = std::move(wanted.hold);
  }
  return taken;
}

Hold Holds::hold(Thread& thread, const Place& place, Hold hold) {
  hold.place = place.name;
  begin_hold(supervisor_, thread, place.is_after, hold);
  busy_until_[thread.process->host->node] = hold.until + hold.length;
  supervisor_.world.after(hold.length, [this, &thread, hold, wait = ++thread.wait] {
    if (!thread.is_held || thread.wait != wait || thread.ended) return;
    if (supervisor_.points) supervisor_.points->end_hold(thread, hold);
    release(thread);
  });
  wake_monitor_for(supervisor_, thread);
  return hold;
}

void Holds::release(Thread& thread) {
  if (std::exchange(thread.is_held, false)) supervisor_.processes.scheduler.add(thread);
}

}  // namespace faultline::virtual_time
