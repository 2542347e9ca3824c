// Carries out the reads and writes that were answered inside a program, and counts all reads and
// writes for the watchdog.
#include <sys/syscall.h>
#include <unistd.h>

#include <cstring>
#include <optional>
#include <string>
#include <utility>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {
namespace {

// Returns true for a call that writes to a descriptor, false for one that reads, or else nullopt.
std::optional<bool> direction_of(long call) {
  switch (call) {
    case SYS_write:
    case SYS_writev:
    case SYS_sendto:
    case SYS_sendmsg: return true;
    case SYS_read:
    case SYS_readv:
    case SYS_recvfrom:
    case SYS_recvmsg: return false;
    default: return std::nullopt;
  }
}

}  // namespace

// Does what the calls that were answered inside the program since its last stop still have to do.
void Supervisor::carry_out_requests(Thread& thread) {
  Process& process = *thread.process;
  KnownAnswers& answers = loading.pages.answers();
  if (points) points->end_preview();
  const std::uint64_t count = std::exchange(answers.request_count, 0);
  if (count > 0) thread.polling = {};
  answers.told_count = 0;
  answers.is_unknown = 0;
  answers.after_timer = 0;
  for (std::size_t i = 0; i < count; ++i) {
    using Request = KnownAnswers::Request;
    const Request request = answers.requests.at(i);
    const char* const data = answers.buffers.at(i).data();
    if (request.kind == Request::wake) {
      processes.futexes.wake(*this, {&process, request.where, true}, 1);
      continue;
    }
    const auto descriptor = static_cast<int>(request.where);
    const auto file = process.file(descriptor);
    if (request.kind == Request::take_events) {
      take_events(*this, process, descriptor, static_cast<int>(request.size));
      continue;
    }
    std::string bytes;
    if (request.kind == Request::read) file->read(bytes, request.size);
    if (request.kind == Request::write) file->write({data, request.size});
    if (request.kind == Request::set_timer) {
      itimerspec setting{};
      std::memcpy(&setting, data, sizeof setting);
      set_timer(*file, request.size, setting);
      continue;
    }
    answers.note(descriptor, *file);
    note_transfer(process, *file, request.kind == Request::write, request.size);
  }
}

void Supervisor::note_transfer(Process& process, const File& file, bool is_write,
                               long bytes) const {
  constexpr long kWakeUp = 8;  // So few bytes only wake a thread, as in Erlang.
  if (onlooker != nullptr && !is_write && bytes > 0) onlooker->note_read(process, file);
  if (process.is_timeless || bytes <= 0) return;
  if (dynamic_cast<const Socket*>(&file) == nullptr &&
      dynamic_cast<const Pipe*>(&file) == nullptr) {
    return;
  }
  const bool is_log = &file == process.file(STDERR_FILENO).get();
  if (is_write && process.has_received && !is_log && bytes > kWakeUp) {
    ++process.program->load.messages;
  }
  if (!is_write) process.has_received = true;
}

void Supervisor::note_transfer(const Thread& thread, const Reply& reply) {
  constexpr std::uint64_t kBlock = 512;
  const Tracee& tracee = thread.tracee;
  const std::optional<bool> is_write = direction_of(tracee.call());
  if (!is_write) return;
  const auto descriptor = static_cast<int>(tracee.argument(0));
  if (const auto file = thread.process->file(descriptor)) {
    note_transfer(*thread.process, *file, *is_write, reply.result());
  } else if (!*is_write && !thread.process->is_timeless &&
             (tracee.call() == SYS_readv || tracee.argument(2) >= kBlock)) {
    // The kernel's result is not known, so the size that the program asks for has to do.
    watchdog.note_file_read(thread, descriptor);
    if (work) work->note_file_read();
  }
}

}  // namespace faultline::virtual_time
