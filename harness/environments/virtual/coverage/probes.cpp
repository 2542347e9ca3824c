#include "harness/environments/virtual/coverage/probes.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstddef>

#include "harness/core/tools/file_descriptor.hpp"
#include "harness/core/tools/stable_hash.hpp"
#include "harness/environments/virtual/code/function_names.hpp"
#include "harness/environments/virtual/coverage/line_readers.hpp"
#include "harness/environments/virtual/loading/caller.hpp"

namespace faultline::virtual_time {
namespace {

using coverage::Probe;
using coverage::ProgramProbes;

// Commands that run beside a node, such as its health check, are not what is tested.
bool is_measured(const Process& process) {
  return process.host->node != kClients && !process.program->is_command;
}

// It turns an offset in the file into an address.
std::uint64_t shift_of(const Mapping& mapping) {
  return mapping.begin - std::stoull(mapping.offset, nullptr, 16);
}

// Sets or removes the breakpoints of probes that are in the order of their offsets. Neighbours are
// written together. A byte stays as it is if a hold or a trap has changed it.
void rewrite(const Tracee& tracee, const Mapping& mapping, std::vector<const Probe*> probes,
             bool sets) {
  const std::uint64_t shift = shift_of(mapping);
  std::erase_if(probes, [&](const Probe* one) {
    return one->at + shift - mapping.begin >= mapping.end - mapping.begin;
  });
  if (probes.empty()) return;
  const FileDescriptor memory(
      ::open(fmt::format("/proc/{}/mem", tracee.tid()).c_str(), O_WRONLY | O_CLOEXEC));
  for (auto first = probes.begin(), end = first; first != probes.end(); first = end) {
    for (++end; end != probes.end() && (*end)->at - end[-1]->at < kPage;) ++end;
    const std::uint64_t begin = (*first)->at;
    std::vector<std::uint8_t> code(end[-1]->at + 1 - begin);
    if (!tracee.read(begin + shift, code.data(), code.size())) continue;
    for (const Probe* const probe : std::span(first, end)) {
      std::uint8_t& byte = code[probe->at - begin];
      if (byte == (sets ? probe->first_byte : kProbeByte))
        byte = sets ? kProbeByte : probe->first_byte;
    }
    if (::pwrite(memory.get(), code.data(), code.size(), static_cast<off_t>(begin + shift)) !=
        std::ssize(code))
      tracee.patch(begin + shift, code.data(), code.size());
  }
}

// The thread stands at no call, so it gets one of its own. The stack of a goroutine may end just
// below its pointer, so the memory there gets its bytes back.
void restore_action(const Thread& thread) {
  constexpr std::uint64_t kBelowRedZone = 256;
  const SignalAction& action = thread.process->illegal_action;
  Tracee tracee = Tracee::between_calls(thread.tracee.tid());
  const std::uint64_t place = tracee.regs.rsp - kBelowRedZone;
  const auto before = tracee.value<SignalAction>(place);
  if (!tracee.put(place, action)) return;
  Caller(tracee).attempt(SYS_rt_sigaction, {SIGILL, place, 0, sizeof(std::uint64_t)});
  tracee.put(place, before);
}

}  // namespace

// If SIGILL is blocked or ignored when it is raised, the kernel unblocks it and resets its handler.
// Without a handler nothing shows that it was blocked, but programs block it along with the others.
void undo_illegal_signal(const Thread& thread) {
  const auto bit = [](int signal) { return std::uint64_t{1} << (signal - 1); };
  const pid_t tid = thread.tracee.tid();
  const std::uint64_t handler = thread.process->illegal_action[0];
  const bool is_ignored = handler == 1;
  const bool was_reset = handler > 1 && (signals_of(thread, "SigCgt:") & bit(SIGILL)) == 0;
  if (is_ignored || was_reset) restore_action(thread);
  if (handler > 1 && !was_reset) return;
  std::uint64_t blocked = 0;
  ::ptrace(PTRACE_GETSIGMASK, tid, sizeof blocked, &blocked);
  if (!was_reset && (blocked & bit(SIGFPE)) == 0) return;
  blocked |= bit(SIGILL);
  ::ptrace(PTRACE_SETSIGMASK, tid, sizeof blocked, &blocked);
}

std::optional<ProgramProbes>& Probes::probes_of(const Process& process, const Mapping& mapping) {
  return files_[process.root ? process.root->code : ""][mapping.version];
}

void Probes::arm(const Thread& thread, std::size_t first_mapping) {
  const Process& process = *thread.process;
  if (!is_measured(process)) return;
  for (std::size_t i = 0; i < process.image.code.size(); ++i) {
    const Mapping& mapping = process.image.code[i];
    std::optional<ProgramProbes>& its = probes_of(process, mapping);
    if (!its && i >= first_mapping && !is_system_library(mapping.file)) {
      const std::uint64_t key = stable_hash(fmt::format(
          "{} {} {}", process.root ? process.root->code : "", mapping.version, paths_.parts));
      its = shared_.find(key);
      if (!its) {
        const std::string root = fmt::format("/proc/{}/root", thread.tracee.tid());
        its = shared_.add(key, mapping.file.substr(mapping.file.rfind('/') + 1),
                          read_line_table(root, mapping.file, paths_));
      }
    }
    if (!its) continue;
    // The program comes first. The libraries of an interpreter are a part of it.
    if (i == 0 && its->obstacle() >= coverage::Obstacle::python) return;
    if (i < first_mapping) continue;
    cleared_[{process.memory, mapping.begin}] = its->log().size();
    std::vector<const Probe*> unreached;
    const std::span<const Probe> all = its->probes();
    for (std::size_t probe = 0; probe < all.size(); ++probe) {
      if (!its->is_reached(probe)) unreached.push_back(&all[probe]);
    }
    rewrite(thread.tracee, mapping, std::move(unreached), true);
  }
}

// Returns whether the instruction had a breakpoint of ours. A checkpoint has those that later runs
// have reached, too. They are all removed at the first hit, or each run would stop at each again.
bool Probes::reach_instruction(const Thread& thread) {
  const Process& process = *thread.process;
  if (!is_measured(process)) return false;
  const auto address = static_cast<std::uint64_t>(
      ::ptrace(PTRACE_PEEKUSER, thread.tracee.tid(), offsetof(user, regs.rip), 0));
  const std::vector<Mapping>& code = process.image.code;
  const auto mapping = std::find_if(code.rbegin(), code.rend(), [address](const Mapping& one) {
    return one.begin <= address && address < one.end;
  });
  if (mapping == code.rend()) return false;
  std::optional<ProgramProbes>& its = probes_of(process, *mapping);
  if (!its) return false;
  const std::span<const Probe> all = its->probes();
  const std::uint64_t at = address - shift_of(*mapping);
  const std::span here(std::ranges::lower_bound(all, at, {}, &Probe::at),
                       std::ranges::upper_bound(all, at, {}, &Probe::at));
  for (const Probe& probe : here) its->reach(static_cast<std::size_t>(&probe - all.data()), trial_);
  if (here.empty() || thread.tracee.value<std::uint8_t>(address) != kProbeByte) return false;
  std::vector reached{&here.front()};
  const std::span<const std::uint32_t> log = its->log();
  for (const std::uint32_t entry :
       log.subspan(std::exchange(cleared_[{process.memory, mapping->begin}], log.size()))) {
    if (entry > 0) reached.push_back(&all[entry - 1]);
  }
  std::ranges::sort(reached);
  rewrite(thread.tracee, *mapping, std::move(reached), false);
  return true;
}

bool Probes::take_breakpoint(const Thread& thread) {
  siginfo_t signal{};
  ::ptrace(PTRACE_GETSIGINFO, thread.tracee.tid(), 0, &signal);
  const bool was_sent = signal.si_code <= 0;
  if (was_sent || !reach_instruction(thread)) return false;
  undo_illegal_signal(thread);
  ::ptrace(PTRACE_CONT, thread.tracee.tid(), 0, 0);
  return true;
}

// A thread that was interrupted just as it hit a breakpoint has yet to get its signal. The
// breakpoint stays until then, since it shows that the signal is ours.
void Probes::pass(const Thread& thread) {
  constexpr int kMaxPending = 4;
  __ptrace_peeksiginfo_args first{.off = 0, .flags = 0, .nr = kMaxPending};
  std::array<siginfo_t, kMaxPending> pending{};
  ::ptrace(PTRACE_PEEKSIGINFO, thread.tracee.tid(), &first, pending.data());
  if (std::ranges::count(pending, SIGILL, &siginfo_t::si_signo) == 0) reach_instruction(thread);
}

void Probes::note_server(const Process& process) {
  if (!is_measured(process)) return;
  for (const Mapping& mapping : process.image.code) {
    if (std::optional<ProgramProbes>& its = probes_of(process, mapping)) its->note_server();
  }
}

}  // namespace faultline::virtual_time
