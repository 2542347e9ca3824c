// The kernel's asynchronous input and output. Of files in memory, as nodes' are, the kernel is done
// when the call that asks for it returns.
#include <linux/aio_abi.h>
#include <sys/syscall.h>

#include <cerrno>
#include <cstddef>
#include <ctime>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/calls/changes.hpp"
#include "harness/environments/virtual/calls/times.hpp"
#include "harness/environments/virtual/files/pipes.hpp"

namespace faultline::virtual_time {
namespace {

// The beginning of the ring in which the kernel leaves events. A context is its address.
struct EventRing {
  std::uint32_t id, size, head, tail, magic, features, required_features, header_length;
};

bool is_sync(const iocb& request) {
  return request.aio_lio_opcode == IOCB_CMD_FSYNC || request.aio_lio_opcode == IOCB_CMD_FDSYNC;
}

// A thread of the kernel carries out a sync. We wait for its event, so that the program finds it at
// the same moment in each run, and put the result of our disk into it.
void complete_sync(Supervisor& supervisor, Thread& thread, const iocb& request,
                   const EventRing& before) {
  constexpr timespec kInterval{0, 20'000};
  const std::uint64_t ring = thread.tracee.argument(0);
  for (EventRing now{}; thread.tracee.read(ring, &now, sizeof now) && now.tail == before.tail;) {
    ::nanosleep(&kInterval, nullptr);
  }
  const auto descriptor = static_cast<int>(request.aio_fildes);
  supervisor.files.disk.begin_sync(thread, descriptor, request.aio_lio_opcode == IOCB_CMD_FDSYNC);
  note_sync(supervisor, thread, descriptor);
  const std::uint64_t event = ring + before.header_length + before.tail * sizeof(io_event);
  thread.tracee.put(event + offsetof(io_event, res), end_sync(supervisor, thread, descriptor));
}

void count(File& counter) {
  const std::uint64_t one = 1;
  counter.write({reinterpret_cast<const char*>(&one), sizeof one});
}

File& completions_of(Process& process) {
  if (!process.completions) process.completions = std::make_shared<EventCounter>(0, false);
  return *process.completions;
}

// Submits the request whose address stands at `entry`. Returns 1, or an error number below 0.
long submit_one(Supervisor& supervisor, Thread& thread, std::uint64_t entry) {
  Tracee& tracee = thread.tracee;
  const auto request = tracee.value<iocb>(tracee.value<std::uint64_t>(entry));
  // Before 4.18 Linux could not poll either. It has never read sockets or pipes without waiting.
  if (request.aio_lio_opcode == IOCB_CMD_POLL ||
      thread.process->file(static_cast<int>(request.aio_fildes))) {
    return -EINVAL;
  }
  if (const std::optional<FileWrite> write = write_of(thread, request)) {
    if (const long refused = begin_write(supervisor, thread, *write); refused != 0) return refused;
  }
  const auto before = is_sync(request) ? tracee.value<EventRing>(tracee.argument(0)) : EventRing{};
  const long submitted = tracee.carry_out(SYS_io_submit, {tracee.argument(0), 1, entry});
  if (submitted != 1) return submitted;
  if (is_sync(request)) complete_sync(supervisor, thread, request, before);
  if ((request.aio_flags & IOCB_FLAG_RESFD) != 0) {
    if (const auto file = thread.process->file(static_cast<int>(request.aio_resfd))) count(*file);
  }
  count(completions_of(*thread.process));
  return submitted;
}

Reply submit(Supervisor& supervisor, Thread& thread) {
  const auto wanted = static_cast<long>(thread.tracee.argument(1));
  if (wanted <= 0) return Reply::kernel();
  // On a slow disk the call waits for room in the queue of requests, and no signal interrupts it.
  const Duration slowness = thread.process->is_timeless
                                ? 0
                                : supervisor.files.disk.slowness_of(thread.process->host->node);
  if (thread.woken == Woken::by_signal || (thread.woken == Woken::not_yet && slowness > 0)) {
    const Time end =
        thread.woken == Woken::by_signal
            ? thread.deadline
            : own_now(supervisor, thread) + supervisor.world.chance().between(1, slowness);
    supervisor.processes.scheduler.sleep(thread, end);
    return Reply::waits();
  }
  const std::uint64_t list = thread.tracee.argument(2);
  for (long done = 0; done < wanted; ++done) {
    const long result =
        submit_one(supervisor, thread, list + static_cast<std::uint64_t>(done) * sizeof list);
    if (result != 1) return done > 0 ? done : result;
  }
  return wanted;
}

// Who waited in the kernel would hold up everybody.
Reply take_events(Supervisor& supervisor, Thread& thread) {
  if (thread.woken == Woken::by_signal) return -EINTR;
  if (thread.woken == Woken::by_time) return 0;
  if (thread.woken == Woken::by_event) return Reply::again();
  const Tracee& tracee = thread.tracee;
  const long taken = thread.tracee.carry_out(
      SYS_io_getevents, {tracee.argument(0), 0, tracee.argument(2), tracee.argument(3)});
  if (taken != 0 || tracee.argument(1) == 0) return taken;
  Time deadline = kNever;
  if (const std::uint64_t limit = tracee.argument(4); limit != 0) {
    deadline = own_now(supervisor, thread) + duration_of(tracee.value<timespec>(limit));
  }
  completions_of(*thread.process)
      .wait(thread, supervisor.processes.scheduler.sleep(thread, deadline));
  return Reply::waits();
}

// Who waits for its events asks again, and learns that there is no such context any more.
Reply destroy(Supervisor& /*supervisor*/, Thread& thread) {
  const long destroyed = thread.tracee.carry_out();
  if (destroyed == 0) count(completions_of(*thread.process));
  return destroyed;
}

}  // namespace

std::span<const Call> asynchronous_calls() {
  static constexpr Call kCalls[] = {{SYS_io_setup, leave_to_kernel},
                                    {SYS_io_destroy, destroy},
                                    {SYS_io_submit, submit},
                                    {SYS_io_getevents, take_events},
                                    {SYS_io_pgetevents, take_events}};
  return kCalls;
}

}  // namespace faultline::virtual_time
