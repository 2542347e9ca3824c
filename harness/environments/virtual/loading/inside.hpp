// The code of answer_code.cpp and shortcut_code.cpp runs inside other programs, and shares this.
#pragma once

#include <cstddef>
#include <cstdint>

#include "harness/environments/virtual/loading/known_answers.hpp"

namespace faultline::virtual_time {

enum class Outcome : std::uint32_t { answered, leaves, asks };

// The entry calls one of these two, which deals with the call in KnownAnswers::registers.
extern "C" [[gnu::visibility("hidden")]] Outcome faultline_answer();
extern "C" [[gnu::visibility("hidden")]] Outcome faultline_skip_or_answer();

template <class T>
[[gnu::always_inline]] inline T* at(std::uint64_t address) {
  return reinterpret_cast<T*>(address);  // NOLINT(performance-no-int-to-ptr)
}

[[gnu::always_inline]] inline void copy(void* to, const void* from, std::size_t size) {
  asm volatile("rep movsb" : "+D"(to), "+S"(from), "+c"(size) : : "memory");
}

[[gnu::always_inline]] inline Outcome answer(KnownAnswers& known, long result) {
  known.registers.rax = static_cast<std::uint64_t>(result);
  return Outcome::answered;
}

}  // namespace faultline::virtual_time
