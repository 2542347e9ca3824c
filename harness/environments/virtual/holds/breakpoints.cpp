#include "harness/environments/virtual/holds/breakpoints.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>

#include "harness/core/tools/file_descriptor.hpp"
#include "harness/environments/virtual/coverage/probes.hpp"

namespace faultline::virtual_time {
namespace {

constexpr std::uint8_t kBreakpoint = 0x06;
constexpr std::uint64_t kComparedBytes = 8;

// The supervisor makes calls of its own through a program's `syscall`, which must stay as it is.
bool may_break(std::span<const std::uint8_t> in_memory, std::span<const std::uint8_t> in_file) {
  const auto is_same = [](std::uint8_t has, std::uint8_t had) {
    return has == had || has == kBreakpoint || has == kProbeByte;
  };
  return std::ranges::equal(in_memory, in_file, is_same) && in_file[0] != kBreakpoint &&
         (in_file[0] != 0x0f || in_file[1] != 0x05);
}

// This writes an aligned word, which cannot reach beyond the mapping.
void write_code_byte(const Tracee& tracee, std::uint64_t address, std::uint8_t byte) {
  auto word = tracee.value<std::array<std::uint8_t, 8>>(address / 8 * 8);
  word.at(address % 8) = byte;
  tracee.patch(address / 8 * 8, word.data(), word.size());
}

}  // namespace

// A large program gets tens of thousands at once, so neighbours are written together.
void set_breakpoints(const Tracee& tracee, const LoadedFile& file,
                     std::span<const Place* const> places) {
  if (places.empty()) return;
  const FileDescriptor memory(
      ::open(fmt::format("/proc/{}/mem", tracee.tid()).c_str(), O_WRONLY | O_CLOEXEC));
  while (!places.empty()) {
    std::size_t count = 1;
    while (count < places.size() && places[count]->address - places[count - 1]->address < kPage)
      ++count;
    const std::span<const Place* const> near = places.first(count);
    places = places.subspan(count);
    const std::uint64_t begin = near.front()->address;
    std::vector<std::uint8_t> code(near.back()->address + kComparedBytes - begin);
    if (!tracee.read(begin + file.shift, code.data(), code.size())) continue;
    for (const Place* const place : near) {
      const auto its = std::span(code).subspan(place->address - begin, kComparedBytes);
      if (may_break(its, file.code->file().code(place->address, place->address + kComparedBytes)))
        its[0] = kBreakpoint;
    }
    const auto at = static_cast<off_t>(begin + file.shift);
    if (::pwrite(memory.get(), code.data(), code.size(), at) != std::ssize(code)) {
      tracee.patch(begin + file.shift, code.data(), code.size());
    }
  }
}

bool remove_breakpoint(const Tracee& tracee, const LoadedFile& file, const Place& place) {
  const std::uint8_t original = file.code->file().code(place.address, place.address + 1)[0];
  const std::uint64_t address = place.address + file.shift;
  if (original == kBreakpoint || tracee.value<std::uint8_t>(address) != kBreakpoint) return false;
  write_code_byte(tracee, address, original);
  return true;
}

void restore_breakpoint(const Tracee& tracee) {
  write_code_byte(tracee, tracee.regs.rip, kBreakpoint);
}

// A step would swallow the signal of int3, and pushf would save the flag that makes it a step. The
// SIGILL of an illegal instruction must not look like ours. So these lose their breakpoints.
bool pass_breakpoint(Tracee& tracee, const LoadedFile& file) {
  const std::uint64_t address = tracee.regs.rip - file.shift;
  const std::uint8_t opcode = file.code->file().code(address, address + 1)[0];
  if (opcode == 0xcc || opcode == 0x9c) return true;
  const bool has_passed = tracee.take_step();
  siginfo_t signal{};
  if (!has_passed) ::ptrace(PTRACE_GETSIGINFO, tracee.tid(), 0, &signal);
  if (signal.si_signo != SIGILL) restore_breakpoint(tracee);
  return has_passed;
}

}  // namespace faultline::virtual_time
