#include "harness/environments/virtual/points/send_preview.hpp"

#include <sys/socket.h>
#include <sys/syscall.h>

#include <utility>

#include "harness/environments/virtual/calls/calls.hpp"
#include "harness/environments/virtual/loading/answer_code.hpp"
#include "harness/environments/virtual/loading/clock_pages.hpp"
#include "harness/environments/virtual/network/stream.hpp"

namespace faultline::virtual_time {
namespace {

// Returns null unless the descriptor is a connection to another host.
const Stream* remote_stream(const Process& process, std::uint64_t descriptor) {
  const auto* stream = dynamic_cast<Stream*>(process.file(static_cast<int>(descriptor)).get());
  if (stream == nullptr) return nullptr;
  const Transmission any = stream->transmission_of({});
  return any.host != any.other ? stream : nullptr;
}

// Returns an empty text unless the call is a send that can be answered inside the program.
std::string bytes_to_send(const Thread& thread, const KnownAnswers::Registers& call) {
  Pieces pieces;
  if (call.rax == SYS_write || call.rax == SYS_sendto) pieces = {{call.rsi, call.rdx}};
  if (call.rax == SYS_sendmsg) {
    const auto header = thread.tracee.value<msghdr>(call.rsi);
    pieces = pieces_at(thread, reinterpret_cast<std::uint64_t>(header.msg_iov), header.msg_iovlen);
  }
  if (size_of(pieces) > KnownAnswers::kLongest) return "";
  return gather(thread, part_of(pieces, 0, KnownAnswers::kLongest)).value_or("");
}

// Returns the sends that the thread has made since its last stop, and then the next one.
std::vector<Transmission> pending_sends(const Process& process, const KnownAnswers& answers,
                                        const Stream& next, std::string_view next_bytes) {
  std::vector<Transmission> sends;
  std::map<const Stream*, std::size_t> earlier;
  for (std::size_t i = 0; i < answers.request_count; ++i) {
    const KnownAnswers::Request& request = answers.requests.at(i);
    if (request.kind != KnownAnswers::Request::write) continue;
    if (const Stream* const stream = remote_stream(process, request.where)) {
      sends.push_back(
          stream->foresee({answers.buffers.at(i).data(), request.size}, earlier[stream]++));
    }
  }
  sends.push_back(next.foresee(next_bytes, earlier[&next]));
  return sends;
}

// The answering code has restored all other registers before it asked.
void restart_answering_code(Tracee& tracee, KnownAnswers& answers) {
  answers.is_asked = 0;
  tracee.load();
  tracee.regs.orig_rax = ~0ULL;  // The kernel skips the call by which it asked.
  tracee.regs.rax = answers.registers.rax;
  tracee.regs.rcx = answers.registers.rcx;
  tracee.regs.rip = ClockPages::kCodeAddress + answer_code().entry;
  tracee.store();
}

}  // namespace

void SendPreview::begin(const Process& process, KnownAnswers& answers) {
  for (const auto& [number, file] : process.files) {
    const auto descriptor = static_cast<std::uint64_t>(number);
    const std::size_t slot = answers.slot_of(descriptor);
    if (answers.writable.at(slot) == (answers.process | descriptor) &&
        remote_stream(process, descriptor) != nullptr) {
      hidden_room_[slot] = std::exchange(answers.room.at(slot), 0);
    }
  }
}

bool SendPreview::lets_pass(Thread& thread, KnownAnswers& answers, const WillFail& will_fail) {
  const std::size_t slot = answers.slot_of(answers.registers.rdi);
  // A thread that asks although it was given room has another reason, such as the end of its turn.
  if (answers.is_asked == 0 || !hidden_room_.contains(slot) || answers.room.at(slot) > 0)
    return false;
  const Stream* const stream = remote_stream(*thread.process, answers.registers.rdi);
  const std::string bytes = bytes_to_send(thread, answers.registers);
  if (stream == nullptr || bytes.empty() || bytes.size() > hidden_room_[slot]) return false;
  if (will_fail(pending_sends(*thread.process, answers, *stream, bytes))) return false;
  hidden_room_[slot] -= bytes.size();
  answers.room.at(slot) = bytes.size();
  restart_answering_code(thread.tracee, answers);
  return true;
}

void SendPreview::end(KnownAnswers& answers) {
  for (const auto& [slot, room] : hidden_room_) answers.room.at(slot) += room;
  hidden_room_.clear();
}

}  // namespace faultline::virtual_time
