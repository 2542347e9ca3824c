// Instructions that `image` has replaced by a trap, and that the supervisor carries out instead.
#include <cpuid.h>

#include <array>
#include <cstdint>

#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {
namespace {

unsigned long long& register_of(user_regs_struct& regs, std::uint8_t number) {
  const std::array<unsigned long long*, 16> registers = {
      &regs.rax, &regs.rcx, &regs.rdx, &regs.rbx, &regs.rsp, &regs.rbp, &regs.rsi, &regs.rdi,
      &regs.r8,  &regs.r9,  &regs.r10, &regs.r11, &regs.r12, &regs.r13, &regs.r14, &regs.r15};
  return *registers.at(number);
}

// Carries out `cpuid` as if on the first core. A leaf that the processor lacks gives zeros, where
// Intel would repeat its last leaf, which may have the number of the core.
void describe_processor(user_regs_struct& regs) {
  const auto leaf = static_cast<unsigned>(regs.rax);
  unsigned eax = 0;
  unsigned ebx = 0;
  unsigned ecx = 0;
  unsigned edx = 0;
  __get_cpuid_count(leaf, static_cast<unsigned>(regs.rcx), &eax, &ebx, &ecx, &edx);
  if (leaf == 1) ebx &= 0x00ffffffU;                               // the APIC id
  if (leaf == 0xb || leaf == 0x1f || leaf == 0x80000026) edx = 0;  // the x2APIC id
  if (leaf == 0x1a) eax = 0;                                       // the kind of core
  if (leaf == 0x8000001e) {  // AMD's ids of the APIC, the core and the node
    eax = 0;
    ebx &= ~0xffU;
    ecx &= ~0xffU;
  }
  regs.rax = eax;
  regs.rbx = ebx;
  regs.rcx = ecx;
  regs.rdx = edx;
}

}  // namespace

// Returns false if the thread does not stand at such an instruction.
bool Supervisor::emulate(Thread& thread) {
  Tracee& tracee = thread.tracee;
  tracee.load();
  user_regs_struct& regs = tracee.regs;
  const Image& image = thread.process->image;
  if (image.sweeper != 0 && regs.rip == image.sweeper) {  // cmp 16(%r14), %rsp
    constexpr std::uint64_t kCarry = 1;
    constexpr std::uint64_t kZero = 64;
    const auto limit = tracee.value<std::uint64_t>(regs.r14 + 16);
    regs.eflags = (regs.eflags & ~(kCarry | kZero)) | (regs.rsp < limit ? kCarry : 0) |
                  (regs.rsp == limit ? kZero : 0);
    regs.rip += 4;
    thread.yields = true;
    tracee.store();
    return true;
  }
  const auto found = image.trapped.find(regs.rip);
  if (found == image.trapped.end()) return false;
  const Unrepeatable& instruction = found->second;
  if (instruction.kind == Unrepeatable::Kind::pause) {
    Spinning::note_pause(thread, regs.rip);
  } else if (instruction.kind == Unrepeatable::Kind::description) {
    describe_processor(regs);
  } else if (instruction.kind == Unrepeatable::Kind::processor) {
    register_of(regs, instruction.to) = 0;
  } else if (instruction.kind == Unrepeatable::Kind::random) {
    register_of(regs, instruction.to) =
        thread.process->chance().next() >> (instruction.wide ? 0 : 32);
    regs.eflags |= 1;  // carry: there was a number
  } else {
    world.count_reading();
    if (world.readings_left() <= 0) thread.yields = true;
    const auto ticks = static_cast<std::uint64_t>(thread.process->host->clock->own(world.now()));
    regs.rax = ticks & UINT32_MAX;
    regs.rdx = ticks >> 32;
    if (instruction.kind == Unrepeatable::Kind::counter_and_processor) regs.rcx = 0;
  }
  regs.rip += instruction.length;
  tracee.store();
  return true;
}

}  // namespace faultline::virtual_time
