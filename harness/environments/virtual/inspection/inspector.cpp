#include "harness/environments/virtual/inspection/inspector.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <utility>

#include "harness/environments/virtual/calls/socket_addresses.hpp"
#include "harness/environments/virtual/loading/answer_code.hpp"
#include "harness/environments/virtual/network/stream.hpp"
#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {
namespace {

std::uint64_t entry_of_answers() {
  return ClockPages::kCodeAddress + answer_code().entry;
}

user_regs_struct present_registers(const Thread& thread) {
  Tracee copy(thread.tracee.tid());
  copy.load();
  return copy.regs;
}

// A shell or a build tool only hands on the failure of the program that it has started last.
bool hands_on_failure(const Process& process, const Processes& processes) {
  constexpr Duration kAtOnce = 100 * kMillisecond;
  const auto child = std::find_if(processes.all.rbegin(), processes.all.rend(),
                                  [&](const auto& one) { return one->parent == &process; });
  return child != processes.all.rend() && (*child)->ended && (*child)->status != 0 &&
         process.last_ran - (*child)->last_ran < kAtOnce;
}

}  // namespace

Inspector::Inspector(Supervisor& supervisor, std::function<local::Channel()> connect)
    : supervisor_(supervisor),
      connect_(std::move(connect)),
      view_(supervisor.loading.pages.answers()) {}

void Inspector::finish() {
  if (!channel_) return;
  stop_.reason = Reason::over;
  stop_.position = {};
  (void)channel_->send({{"is", "stop"}, {"stop", stop_}});
}

bool Inspector::has_triggers() const {
  return !trip_.breakpoints.empty() || !trip_.watchpoints.empty() || trip_.failures ||
         trip_.sends || trip_.turns || trip_.steps;
}

// A shortcut joins two stretches. Whether it is taken differs from replay to replay, so none may be
// taken where a position is counted.
Time Inspector::end_of_shortcuts(const Process& process) {
  if (!channel_) return 0;
  Time end = trip_.until.stretch.time;
  if (has_triggers() && view_.fits(process, trip_.selection)) end = std::min(end, trip_.from);
  return end == kNever ? end : end + supervisor_.world.now() - supervisor_.run_time();
}

void Inspector::begin_stretch(Thread& thread) {
  end_stretch();
  if (thread.process->is_timeless || thread.process->index == 1) return;
  const Time now = supervisor_.run_time();
  stretch_ = {now, now == stretch_.time ? stretch_.number + 1 : 0};
  thread_ = &thread;
  last_threads_[thread.process] = &thread;
  if (!channel_) {
    channel_.emplace(connect_());
    if (!channel_->send({{"is", "begun"}, {"stretch", stretch_}})) throw Left();
    serve();
  }
  choose_tripwires();
  note_beginning(thread);
}

void Inspector::note_beginning(const Thread& thread) {
  const bool is_selected = view_.fits(*thread.process, trip_.selection);
  if (is_selected) stop_.last_turn = {stretch_};
  const bool has_arrived = stretch_ >= trip_.until.stretch && awaited_move() == nullptr;
  if (has_arrived && (!trip_.awaits_program || choose_process() != nullptr)) {
    stand_still(Reason::arrived, {stretch_});
  } else if (is_selected && stepping_ != nullptr && stepping_->ended) {
    stand_still(Reason::triggered, {stretch_});
  } else if (is_selected && is_interrupted()) {
    stand_still(Reason::interrupted, {stretch_});
  } else if (is_triggering_ && trip_.turns && thread.tracee.tid() == trip_.thread) {
    stop_.last_trigger = {stretch_};
  }
}

// The debugger sends nothing else during a trip.
bool Inspector::is_interrupted() {
  constexpr std::uint64_t kInterval = 64;
  pollfd asked{channel_->fd(), POLLIN, 0};
  return ++chances_to_interrupt_ % kInterval == 0 && ::poll(&asked, 1, 0) == 1;
}

void Inspector::end_stretch() {
  if (thread_ == nullptr) return;
  std::exchange(thread_, nullptr)->tracee.follower = nullptr;
  tripwires_.reset();
  has_begun_ = false;
  moves_.clear();
  counts_.clear();
}

const inspection::Move* Inspector::awaited_move() const {
  const bool is_awaited = stretch_ == trip_.until.stretch && moves_done_ < trip_.until.moves.size();
  return is_awaited ? &trip_.until.moves[moves_done_] : nullptr;
}

void Inspector::choose_tripwires() {
  const Process& process = *thread_->process;
  is_triggering_ =
      has_triggers() && stretch_.time >= trip_.from && view_.fits(process, trip_.selection);
  triggers_ = {};
  files_ = process.image.code.size();
  if (is_triggering_) {
    for (const inspection::Site& site : trip_.breakpoints) {
      if (const std::uint64_t address = view_.address_of(process, site))
        triggers_.visits.insert(address);
    }
    triggers_.watchpoints.insert(trip_.watchpoints.begin(), trip_.watchpoints.end());
    triggers_.all_visits = trip_.steps && thread_->tracee.tid() == trip_.thread &&
                           (trip_.stepped.time == kNever || trip_.stepped == stretch_);
  }
  // A count is right only if the event has been a trigger all the time.
  std::erase_if(counts_, [this](const auto& one) { return !is_trigger(one.first); });
  if (tripwires_ || (!is_triggering_ && awaited_move() == nullptr)) return;
  tripwires_.emplace(*thread_);
  thread_->tracee.follower = this;
}

bool Inspector::is_trigger(const Event& event) const {
  if (!is_triggering_) return false;
  if (event.is_of_data()) return triggers_.watchpoints.contains(event);
  if (event.kind == Event::Kind::send) return trip_.sends;
  if (event.kind == Event::Kind::failure) return trip_.failures;
  return triggers_.all_visits || triggers_.visits.contains(event.address);
}

void Inspector::resume(int signal) {
  has_begun_ = true;
  if (files_ != thread_->process->image.code.size()) choose_tripwires();
  Tripwires::Wanted wanted = triggers_;
  const inspection::Move* const move = awaited_move();
  if (move != nullptr && move->event.is_of_data()) wanted.watchpoints.insert(move->event);
  if (move != nullptr && move->event.kind == Event::Kind::visit)
    wanted.visits.insert(move->event.address);
  if (is_trigger({Event::Kind::send}) || (move != nullptr && move->event.kind == Event::Kind::send))
    wanted.visits.insert(entry_of_answers());
  tripwires_->resume(wanted, signal);
  stop_.has_missed_watches |= !tripwires_->watches_all();
}

void Inspector::before_step() {
  has_begun_ = true;
  handle(tripwires_->before_step());
  std::set<Event> watchpoints = triggers_.watchpoints;
  const inspection::Move* const move = awaited_move();
  if (move != nullptr && move->event.is_of_data()) watchpoints.insert(move->event);
  tripwires_->watch(watchpoints);
}

void Inspector::after_step() {
  handle(tripwires_->after_step());
}

bool Inspector::take_stop(int status) {
  if (!tripwires_) return false;
  Tripwires::Events events;
  if (!tripwires_->take_stop(status, events)) {
    if (status >> 16 == PTRACE_EVENT_SECCOMP) note_call();
    return false;
  }
  handle(events);
  resume(0);
  return true;
}

// The call has stopped, and is not yet carried out.
void Inspector::note_call() {
  const user_regs_struct regs = present_registers(*thread_);
  if (is_send(regs, regs.orig_rax)) return handle({{Event::Kind::send}});
  const auto status = static_cast<int>(regs.rdi & 0xff);
  if (regs.orig_rax != SYS_exit_group || status == 0 ||
      hands_on_failure(*thread_->process, supervisor_.processes)) {
    return;
  }
  stop_.status = status;
  handle({{Event::Kind::failure}});
  stop_.status = 0;
}

void Inspector::note_crash(int signal) {
  if (!tripwires_) return;
  stop_.signal = signal;
  handle({{Event::Kind::failure}});
  stop_.signal = 0;
}

// A node of Maelstrom sends by its standard output.
bool Inspector::is_send(const user_regs_struct& regs, std::uint64_t call) {
  constexpr std::uint64_t kSending[] = {SYS_write, SYS_writev, SYS_sendto, SYS_sendmsg,
                                        SYS_sendmmsg};
  if (std::ranges::count(kSending, call) == 0) return false;
  const auto file = thread_->process->file(static_cast<int>(regs.rdi));
  const auto* const socket = dynamic_cast<const Socket*>(file.get());
  if (socket == nullptr) {
    receiver_.reset();
    return file != nullptr && regs.rdi == STDOUT_FILENO;
  }
  receiver_ = receiver_of(*socket, regs, call).value_or(thread_->process->host->node);
  sent_to_ = socket->peer();
  return true;
}

std::optional<NodeId> Inspector::receiver_of(const Socket& socket, const user_regs_struct& regs,
                                             std::uint64_t call) const {
  if (const auto* const stream = dynamic_cast<const Stream*>(&socket))
    return stream->transmission_of({}).other;
  std::optional<Address> address;
  if (call == SYS_sendto) address = address_at(*thread_, regs.r8, regs.r9);
  if (msghdr first{}; (call == SYS_sendmsg || call == SYS_sendmmsg) &&
                      thread_->tracee.read(regs.rsi, &first, sizeof first)) {
    address =
        address_at(*thread_, reinterpret_cast<std::uint64_t>(first.msg_name), first.msg_namelen);
  }
  return supervisor_.network.exchange.host_of(address.value_or(socket.peer()),
                                              thread_->process->host->node);
}

// Returns whether the debugger is to hear of a trigger.
bool Inspector::is_reported(const Event& event, const Position& position) {
  if (event.kind == Event::Kind::visit) return is_own_code(*thread_->process, event.address);
  if (event.kind != Event::Kind::send || !receiver_) return true;
  if (receiver_ != trip_.receiver) return false;
  if (trip_.receiver == kClients) sends_[sent_to_] = position;
  return trip_.receiver != kClients;
}

void Inspector::note_trigger(Position position) {
  const bool is_similar = stop_.last_trigger.stretch == position.stretch;
  stop_.similar_triggers = is_similar ? stop_.similar_triggers + 1 : 0;
  stop_.last_trigger = std::move(position);
}

void Inspector::note_read(const Process& reader, const File& file) {
  if (sends_.empty() || reader.host->node != kClients) return;
  const auto* const stream = dynamic_cast<const Stream*>(&file);
  const auto sent = stream == nullptr ? sends_.end() : sends_.find(stream->local());
  if (sent != sends_.end()) stop_.last_trigger = sent->second;
}

// Returns whether the trip has come to its end.
bool Inspector::advance_to_goal(const Tripwires::Events& events) {
  const inspection::Move* const move = awaited_move();
  if (move == nullptr || std::ranges::count(events, move->event) == 0 ||
      ++awaited_count_ < move->count) {
    return false;
  }
  awaited_count_ = 0;
  return ++moves_done_ == trip_.until.moves.size();
}

// The events are those of one moment. An instruction has touched its data before that moment.
void Inspector::handle(const Tripwires::Events& events) {
  Tripwires::Events all = events;
  if (std::ranges::count(events, Event{Event::Kind::visit, entry_of_answers()}) > 0) {
    const user_regs_struct regs = present_registers(*thread_);
    if (is_send(regs, regs.rax)) all.push_back({Event::Kind::send});
  }
  const bool has_arrived = advance_to_goal(all);
  Position hit;
  for (const Event& event : all) {
    if (!is_trigger(event)) continue;
    Count& count = counts_.try_emplace(event, Count{moves_}).first->second;
    Position position{stretch_, count.since};
    position.moves.push_back({event, ++count.count});
    const bool is_outranked = hit.exists() && hit.moves.back().event.is_of_data();
    if (!is_outranked && (!has_arrived || event.is_of_data()) && is_reported(event, position))
      hit = std::move(position);
  }
  if (hit.exists() && trip_.passes_triggers) note_trigger(hit);
  if (has_arrived) {
    stand_still(Reason::arrived, trip_.until);
  } else if (hit.exists() && (!trip_.passes_triggers || is_interrupted())) {
    stand_still(trip_.passes_triggers ? Reason::interrupted : Reason::triggered, std::move(hit));
  }
}

// If several processes fit, such as a shell and its server, this takes the one that has run last.
const Process* Inspector::choose_process() {
  if (view_.fits(*thread_->process, trip_.selection)) return thread_->process;
  const Process* chosen = nullptr;
  for (const auto& process : supervisor_.processes.all) {
    if (view_.fits(*process, trip_.selection) &&
        (chosen == nullptr || process->last_ran >= chosen->last_ran)) {
      chosen = process.get();
    }
  }
  return chosen;
}

inspection::Shown Inspector::shown() {
  const Process* const process = choose_process();
  if (process == nullptr) return {};
  const Thread* thread = last_threads_[process];
  if (thread == nullptr || thread->ended) thread = process->threads.front();
  return {process->host->node, thread->tracee.tid(), view_.executable_of(*process)};
}

void Inspector::stand_still(Reason reason, Position position) {
  moves_ = position.moves;
  stop_.reason = reason;
  stop_.position = std::move(position);
  stop_.time = supervisor_.run_time();
  stop_.shown = shown();
  if (!channel_->send({{"is", "stop"}, {"stop", stop_}})) throw Left();
  serve();
  choose_tripwires();
  supervisor_.watchdog.start();  // The user's time is not the program's.
}

void Inspector::serve() {
  for (;;) {
    const auto message = channel_->receive();
    if (!message) throw Left();
    const nlohmann::json& question = message->body;
    const std::string what = question.at("do");
    if (what == "leave") throw Left();
    if (what == "go") return adopt(question.at("trip").get<inspection::Trip>());
    if (what == "interrupt") continue;
    nlohmann::json answer{{"error", "the program does not run"}};
    FileDescriptor file;
    if (what == "select") {
      question.at("selection").get_to(trip_.selection);
      answer = {{"shown", shown()}};
    } else if (const Process* const process = choose_process()) {
      answer = view_.answer(question, *process, has_begun_ ? thread_ : nullptr, file);
    }
    if (!channel_->send(answer, file.is_open() ? std::vector{file.get()} : std::vector<int>()))
      throw Left();
  }
}

void Inspector::adopt(inspection::Trip trip) {
  trip_ = std::move(trip);
  stop_ = {};
  sends_.clear();
  moves_done_ = awaited_count_ = 0;
  stepping_ = nullptr;
  if (!trip_.steps || trip_.passes_triggers) return;
  for (const auto& thread : supervisor_.processes.threads) {
    if (!thread->ended && thread->tracee.tid() == trip_.thread) stepping_ = thread.get();
  }
}

}  // namespace faultline::virtual_time
