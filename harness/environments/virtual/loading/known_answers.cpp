#include "harness/environments/virtual/loading/known_answers.hpp"

#include <algorithm>
#include <cstring>
#include <string_view>
#include <utility>

#include "harness/environments/virtual/files/file.hpp"

namespace faultline::virtual_time {

void KnownAnswers::Registers::copy_to(user_regs_struct& regs) const {
  regs.rax = rax;
  regs.rip = regs.rcx = rcx;
  regs.rdx = rdx;
  regs.rsi = rsi;
  regs.rdi = rdi;
  regs.r8 = r8;
  regs.r9 = r9;
  regs.r10 = r10;
  regs.rsp = rsp;
  regs.rbx = rbx;
  regs.rbp = rbp;
  regs.r12 = r12;
  regs.r13 = r13;
  regs.r14 = r14;
  regs.r15 = r15;
}

void KnownAnswers::begin(std::uint32_t its_process, std::uint64_t its_memory, bool of_controller) {
  constexpr std::uint64_t kFar = 601;  // the slots of two processes seldom meet
  process = std::uint64_t{its_process} << 32;
  first_slot = its_process * kFar;
  is_controller = of_controller;
  memory = key_of_futex(its_memory, 0);
  first_futex = its_memory * kFar;
}

KnownAnswers::Notice KnownAnswers::notice_of(int descriptor, const File& file) const {
  const auto told = file.notice();
  if (!told || told->epoll.process != process >> 32) return {};
  Notice notice{static_cast<std::uint32_t>(told->epoll.number),
                static_cast<std::uint32_t>(descriptor)};
  static_assert(sizeof told->event == sizeof notice.event);
  std::memcpy(notice.event.data(), &told->event, sizeof notice.event);
  return notice;
}

void KnownAnswers::note(int descriptor, File& file) {
  const std::uint64_t key = process | static_cast<std::uint32_t>(descriptor);
  const std::uint64_t kind = file.is_counter() ? kCounter : 0;
  const std::size_t slot = slot_of(static_cast<std::uint32_t>(descriptor));
  file.forget();
  if (file.descriptors != 1) return;  // others may read and write there
  if (const std::size_t more = file.room(); more > 0) {
    writable.at(slot) = key | kind;
    room.at(slot) = more;
    const File* const echo = file.echo();
    const bool is_simple = echo != nullptr && echo != &file && echo->descriptors == 1 &&
                           echo->nonblocking && echo->descriptor.process == process >> 32;
    echoes.at(slot) = echo == nullptr ? kNone : is_simple ? echo->descriptor.number : kSomewhere;
    file.is_known(writable.at(slot));
  }
  const std::uint32_t ready = file.ready() & ~kWritable;
  if (!file.nonblocking || (ready & ~kReadable) != 0) return;
  if (ready == 0 && file.unread() > 0) return;  // It has less than its SO_RCVLOWAT.
  descriptors.at(slot) = 0;
  notices.at(slot) = notice_of(descriptor, file);
  if (ready == 0) {
    descriptors.at(slot) = key;
  } else {
    const std::string_view input = file.input();
    if (input.empty() || input.size() > kLongest) return;
    const std::uint64_t next = is_controller
                                   ? kMostInputs + next_controller_input++ % kControllerInputs
                                   : next_input++ % kMostInputs;
    const auto buffer = static_cast<std::uint32_t>(kMostRequests + next);
    const std::size_t before = std::exchange(owners.at(next), slot);
    const bool is_in_use = (descriptors.at(before) & kInput) != 0;
    if (is_in_use && found.at(before).number == buffer) descriptors.at(before) = 0;
    std::ranges::copy(input, buffers.at(buffer).begin());
    found.at(slot) = {buffer, 0, static_cast<std::uint16_t>(input.size())};
    descriptors.at(slot) = key | kInput | kind;
  }
  file.is_known(descriptors.at(slot));
}

void KnownAnswers::note_no_event(int descriptor, File& epoll) {
  const auto number = static_cast<std::uint32_t>(descriptor);
  std::uint64_t& slot = descriptors.at(slot_of(number));
  epoll.forget();
  slot = process | kNoEvent | number;
  epoll.is_known(slot);
}

void KnownAnswers::note_no_event_after_timer(int descriptor, File& epoll) {
  const auto number = static_cast<std::uint32_t>(descriptor);
  epoll.forget();
  after_timer = process | kNoEvent | number;
  epoll.is_known(after_timer);
  epoll.is_known(descriptors.at(slot_of(number)));
}

// Returns a key that matches nothing if the number of the memory is too large for a slot.
std::uint64_t KnownAnswers::key_of_futex(std::uint64_t memory, std::uint64_t address) {
  constexpr int kBits = 48;
  return memory < 1U << 15 ? memory << kBits | address : ~std::uint64_t{0};
}

std::size_t KnownAnswers::slot_of_futex(std::uint64_t memory, std::uint64_t address) {
  constexpr std::uint64_t kFar = 601;
  return slot_at(memory * kFar, address);
}

}  // namespace faultline::virtual_time
