#include "harness/debug/navigator.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/own_command.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::debug {
namespace {

using inspection::Position;
using inspection::Trip;
using Reason = inspection::Stop::Reason;

std::optional<inspection::Event> event_at(const Position& position) {
  return position.moves.empty() ? std::nullopt : std::optional(position.moves.back().event);
}

// A message leaves when its thread stops next. An answer must travel to the client, too.
Time begin_of_search(const Moment& moment) {
  return std::max(moment.earliest, moment.time - (moment.is_answer() ? 250 : 20) * kMillisecond);
}

}  // namespace

// A move backwards replays twice from a checkpoint. Each of those costs a little on the way there.
Navigator::Navigator(const Recording& recording, Time length, bool goes_back)
    : recording_(recording),
      checkpoints_(goes_back ? Checkpoints::default_max_bytes() : 0, 1),
      length_(length),
      goes_back_(goes_back) {
  constexpr int kMaxCheckpoints = 20;
  const Duration interval =
      std::max(2 * kSecond, length / kMaxCheckpoints / kMillisecond * kMillisecond);
  for (Time time = interval; time < length; time += interval) saves_.push_back(time);
}

// The checkpoint of the start is made when the cluster is up, which may be too late.
void Navigator::begin_before(inspection::Stretch stretch) {
  replay_.emplace(recording_, checkpoints_, saves_, stretch.time);
  if (replay_->first_stretch() > stretch) replay_.emplace(recording_, checkpoints_, saves_, -1);
}

inspection::Stop Navigator::travel(const Trip& trip, const Interruption& interruption) {
  inspection::Stop stop = replay_->travel(trip, interruption);
  has_missed_watches_ |= stop.has_missed_watches;
  return stop;
}

void Navigator::travel_to(const Position& position, bool awaits_program) {
  begin_before(position.stretch);
  stop_ = travel({selection_, position, awaits_program});
  if (position.moves.empty() || stop_.position == position) return;
  require_same_run();
  throw SystemError(fmt::format(
      "the place at {:.6f} s cannot be reached again. It may be in a loop that waits without a "
      "system call, whose turns depend on the real clock",
      to_seconds(position.stretch.time)));
}

// The program does not run at the goal. If it has never run before, this awaits its start.
void Navigator::travel_to_last_turn(const Position& goal) {
  if (!stop_.last_turn.exists()) {  // That may have been before the checkpoint.
    begin_before({0});
    stop_ = travel({selection_, goal});
  }
  const Position last = stop_.last_turn;
  travel_to(last.exists() ? last : goal, true);
}

void Navigator::require_same_run() const {
  if (replay_->differing_file().empty()) return;
  const std::string run = shell_word(recording_.recorded.run.path().string());
  throw UsageError(fmt::format(
      "{}: the run goes differently now, so it cannot be debugged. If the program has changed, "
      "this stores a new run, and says whether it still fails: {}",
      run, own_command("replay " + run)));
}

// Programs may run a little longer than the history.
void Navigator::require_within_run(Time time) const {
  if (length_ == 0 || time <= length_ + kSecond) return;
  throw UsageError(fmt::format("the run ends at {:.3f} s, before {:g} s", to_seconds(length_),
                               to_seconds(time)));
}

int Navigator::go_to(const Moment& moment, const std::string& program_name) {
  require_within_run(moment.time);
  selection_ = {moment.nodes, program_name};
  Position goal{{moment.time}};
  int fitting = moment.kind == Moment::Kind::time ? 1 : 0;
  if (moment.kind != Moment::Kind::time) {
    const Time from = begin_of_search(moment);
    saves_.push_back(from / kMicrosecond * kMicrosecond);
    begin_before({from});
    const inspection::Selection among{moment.is_answer() ? std::vector<NodeId>() : moment.nodes,
                                      program_name};
    const inspection::Stop searched =
        travel({.selection = among,
                .until = {{moment.time}},
                .from = moment.kind == Moment::Kind::any_failure ? 0 : from,
                .failures = moment.kind != Moment::Kind::send,
                .sends = moment.kind == Moment::Kind::send,
                .receiver = moment.receiver,
                .passes_triggers = true});
    require_same_run();
    if (searched.last_trigger.exists()) {
      selection_ = among;
      goal = searched.last_trigger;
      fitting = searched.similar_triggers + 1;
    }
  }
  // A shell is shown only if it made the send or the failure, or if no other program runs.
  for (const bool passes_shells : {goal.moves.empty(), false}) {
    selection_.passes_shells = passes_shells;
    travel_to(goal, !moment.may_be_too_late);
    if (moment.may_be_too_late && stop_.shown.thread == 0) travel_to_last_turn(goal);
    require_same_run();
    if (!passes_shells || (!replay_->is_over() && stop_.shown.thread != 0)) break;
  }
  if (replay_->is_over() || stop_.shown.thread == 0) {
    throw UsageError(fmt::format(
        "{} does not run{} at {:.6f} s or later",
        program_name.empty() ? "the program" : "a program named " + printable(program_name),
        moment.nodes.size() == 1 ? " on " + node_name(moment.nodes.front()) : "",
        to_seconds(moment.time)));
  }
  selection_ = {.nodes = {stop_.shown.node}, .executable = stop_.shown.executable};
  return fitting;
}

void Navigator::go_to(Time time) {
  require_within_run(time);
  const Position here = stop_.position;
  travel_to({{time}}, true);
  if (!replay_->is_over()) return;
  travel_to(here);
  throw UsageError(fmt::format("the program does not run at {:.6f} s or later", to_seconds(time)));
}

bool Navigator::select(const std::vector<NodeId>& nodes) {
  const inspection::Selection wanted{.nodes = nodes, .executable = selection_.executable};
  if (nodes.empty()) {  // It goes on showing the present one.
    selection_ = wanted;
    return true;
  }
  const auto shown =
      ask({{"do", "select"}, {"selection", wanted}}).body.at("shown").get<inspection::Shown>();
  if (shown.thread == 0) {
    ask({{"do", "select"}, {"selection", selection_}});
    return false;
  }
  selection_ = wanted;
  stop_.shown = shown;
  return true;
}

void Navigator::restrict_to(Time from, Time to) {
  restart_at_ = from;
  end_ = to;
}

Arrival Navigator::forward(const Triggers& triggers, const Interruption& interruption) {
  Trip trip{.selection = selection_,
            .until = {{end_}},
            .breakpoints = triggers.breakpoints,
            .watchpoints = triggers.watchpoints,
            .failures = triggers.failures,
            .thread = triggers.stepped_thread,
            .steps = triggers.stepped_thread != 0};
  if (restart_at_ && !trip.steps) {
    trip.from = *std::exchange(restart_at_, std::nullopt);
    begin_before({trip.from});
  }
  const inspection::Stop stop = travel(trip, interruption);
  if (stop.reason == Reason::triggered || stop.reason == Reason::interrupted) {
    stop_ = stop;
    if (stop.reason == Reason::interrupted) return {Arrival::Kind::interrupted};
    return {.event = event_at(stop.position)};
  }
  differing_file_ = replay_->differing_file();
  // The user may want to go back from here, so the program must exist again.
  if (goes_back_) travel_to(stop.last_turn.exists() ? stop.last_turn : Position(stop_.position));
  return {Arrival::Kind::at_end};
}

std::optional<Position> Navigator::find_last(Trip trip, const Interruption& interruption) {
  trip.selection = selection_;
  trip.passes_triggers = true;
  for (Time latest = trip.until.stretch.time;;) {
    begin_before({latest, trip.until.stretch.number});
    const inspection::Stretch first = replay_->first_stretch();
    const inspection::Stop stop = travel(trip, interruption);
    if (stop.reason == Reason::interrupted) return std::nullopt;
    if (stop.last_trigger.exists() || first.time <= trip.from || first.time > latest)
      return stop.last_trigger;
    trip.until = {first};
    // It has begun at the checkpoint of this time, or at one before that.
    Time checkpoint = 0;
    for (const Time save : saves_) checkpoint = std::max(checkpoint, save <= first.time ? save : 0);
    if (latest == 0) return Position();
    latest = std::max<Time>(0, checkpoint - 1);
  }
}

std::optional<Position> Navigator::find_step_before(int thread, Position position,
                                                    const Interruption& interruption) {
  for (inspection::Stretch stretch = position.stretch;;) {
    if (position.stretch != stretch || !position.moves.empty()) {
      auto found = find_last({.until = position,
                              .from = stretch.time,
                              .thread = thread,
                              .steps = true,
                              .stepped = stretch},
                             interruption);
      if (!found || found->exists()) return found;
    }
    auto turn = find_last({.until = {stretch}, .thread = thread, .turns = true}, interruption);
    if (!turn || !turn->exists()) return turn;
    stretch = turn->stretch;
    position = {{stretch.time, stretch.number + 1}};
  }
}

Arrival Navigator::backward(const Triggers& triggers, const Interruption& interruption) {
  const Position here = stop_.position;
  Trip trip{
      .until = here, .breakpoints = triggers.breakpoints, .watchpoints = triggers.watchpoints};
  std::erase_if(trip.breakpoints, [](const inspection::Site& site) { return site.process != 0; });
  std::optional<Position> found = Position();
  if (triggers.stepped_thread != 0) {
    found = find_step_before(triggers.stepped_thread, here, interruption);
  } else if (!trip.breakpoints.empty() || !trip.watchpoints.empty()) {
    found = find_last(trip, interruption);
  }
  const std::optional<inspection::Event> event = found ? event_at(*found) : std::nullopt;
  if (event && event->is_of_data()) {  // The debugger expects the time before the write.
    travel_to(*found);
    found = find_step_before(stop_.shown.thread, *found, interruption);
  }
  if (!found) {
    travel_to(here);
    return {Arrival::Kind::interrupted};
  }
  travel_to(found->exists() ? *found : Position{{0}}, true);
  return found->exists() ? Arrival{.event = event} : Arrival{Arrival::Kind::at_start};
}

}  // namespace faultline::debug
