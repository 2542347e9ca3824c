// The system calls of programs in virtual time, by family. One thread.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/environments/virtual/calls/reply.hpp"
#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {

struct Call {
  long number;
  Reply (*answer)(Supervisor& supervisor, Thread& thread);
};

std::span<const Call> file_calls();
std::span<const Call> storage_calls();
std::span<const Call> control_calls();
std::span<const Call> name_calls();
std::span<const Call> copy_calls();
std::span<const Call> opening_calls();
std::span<const Call> socket_calls();
std::span<const Call> message_calls();
std::span<const Call> waiting_calls();
std::span<const Call> timer_calls();
std::span<const Call> asynchronous_calls();
std::span<const Call> process_calls();
std::span<const Call> machine_calls();
std::span<const Call> user_calls();  // These stop only in programs of images.
std::span<const Call> listing_calls();
std::span<const Call> tracing_calls();

Reply answer(Supervisor& supervisor, Thread& thread);
// Answers the call if it is one of those in silent.cpp, and returns whether it was.
bool answer_silently(Supervisor& supervisor, Thread& thread);
// For a thread that has stopped with SIGSYS: if our filter has sent that because of a 32-bit system
// call, makes the call fail and returns true.
bool refuse_foreign_call(Supervisor& supervisor, Thread& thread);

// By which the controller asks for what happens to its world: (request, its length, room for the
// answer, its length); returns the length of the answer. No kernel has it.
inline constexpr long kServiceCall = 1000;

// Makes the calling process stop at its system calls, but for those whose effect depends on nothing
// but the program and its files. For who is about to become a program. `reads_stop`: reads of the
// kernel's files at an offset, too, since they may fail.
bool install_filter(bool reads_stop, bool is_in_image = false, bool listings_stop = false);

// Returns whether a name in /proc is the number of a process or thread that a program of an image
// must not see, since it belongs to another host or to us.
bool is_foreign_process(const Supervisor& supervisor, const Process& asking, std::string_view name);

// For the families.

Reply leave_to_kernel(Supervisor& supervisor, Thread& thread);
inline int descriptor_of(const Thread& thread) {  // the first argument of its call
  return static_cast<int>(thread.tracee.argument(0));
}

// Returns whether the thread's call on the file, with these MSG_ flags, may wait or go on waiting.
bool may_wait(const Thread& thread, const File& file, std::uint64_t flags);
// The result of a call on the file; if that is -EAGAIN, the thread waits if it wants to, and for so
// long at most; 0: for ever.
Reply or_wait(Supervisor& supervisor, Thread& thread, File& file, long result, Duration longest);
Reply or_wait_to_write(Supervisor& supervisor, Thread& thread, File& file, long result,
                       bool signals = true);  // if nobody can read it: SIGPIPE
Reply interrupted(const Thread& thread);      // of a call that goes on after a signal, as a rule

// Answers a wait4() for a thread that the caller traces. Returns nullopt for any other call.
std::optional<long> wait_for_attached(const Thread& thread);

// As timerfd_settime() does.
void set_timer(File& timer_file, std::uint64_t flags, const itimerspec& asked);

// As epoll_wait() does, for an epoll. What is known of its files from now on is noted.
std::vector<epoll_event> take_events(Supervisor& supervisor, const Process& process, int descriptor,
                                     int most);

// To be called when the thread begins to wait: the monitor of its program, if that is one of Go,
// looks after it soon if it still waits then.
void wake_monitor_for(Supervisor& supervisor, Thread& thread);

// Where the call has the mask of signals that holds as long as it waits; 0: it has none.
std::uint64_t mask_of_call(const Thread& thread);
// For those calls: whether a signal is there that the mask lets through, and what to do then.
bool is_signalled(const Thread& thread);
Reply interrupted_with_mask(Thread& thread);

Time own_now(const Supervisor& supervisor, const Thread& thread);  // by its host's clock

// Where we find what the thread means by a path, from that folder if it is a relative one.
// `follows` says whether the call follows a link at the end of the path.
std::string our_path(const Thread& thread, int folder, const std::string& path,
                     bool follows = false);
// Returns that path as the thread would write it in full and without links. The thread must be in
// an image.
std::string path_in_image(const Thread& thread, int folder, const std::string& path, bool follows);

// The socket that the call is about; null: it is none of ours.
std::shared_ptr<Socket> socket_of(const Thread& thread);
// Of a call on what is no socket, or none of ours: the kernel has the right error.
template <Reply (*kAnswer)(Supervisor&, Thread&, Socket&)>
Reply on_socket(Supervisor& supervisor, Thread& thread) {
  const auto socket = socket_of(thread);
  return socket ? kAnswer(supervisor, thread, *socket) : Reply::kernel();
}

// Memory that a call names in pieces.
struct Piece {
  std::uint64_t address;
  std::uint64_t size;
};
using Pieces = std::vector<Piece>;
Pieces pieces_at(const Thread& thread, std::uint64_t address, std::uint64_t count);
// Returns the memory of the thread's call, which is read(), write() or one of their variants.
Pieces pieces_of(const Thread& thread);
Pieces part_of(const Pieces& pieces, std::size_t skipped, std::size_t most);
std::size_t size_of(const Pieces& pieces);
// Returns nullopt if the program has no such memory.
std::optional<std::string> gather(const Thread& thread, const Pieces& pieces);
// Returns false in that case.
bool scatter(const Thread& thread, const Pieces& pieces, const std::string& bytes);

// Hands the pieces to `write`, which returns what it has taken. A call that can wait goes on until
// all is taken, a signal comes or its time is up. `flags` are those of send().
Reply write_all(Supervisor& supervisor, Thread& thread, File& file, const Pieces& pieces,
                std::uint64_t flags, const std::function<long(std::string_view)>& write);
// These are send() and recv() without an address.
Reply send_from(Supervisor& supervisor, Thread& thread, Socket& socket, const Pieces& pieces,
                std::uint64_t flags);
Reply receive_into(Supervisor& supervisor, Thread& thread, Socket& socket, const Pieces& pieces,
                   std::uint64_t flags);

// Sends SIGVTALRM and SIGPROF to the thread if its process has worked long enough for them.
void ring_processor_timers(Supervisor& supervisor, Thread& thread);

}  // namespace faultline::virtual_time
