// The code that answers system calls inside programs, by what KnownAnswers says. It stands wherever
// it is copied to, and is jumped to from before the instruction `syscall`, with the address behind
// that in rcx.
#pragma once

#include <cstddef>
#include <string_view>

namespace faultline::virtual_time {

// By this number, which no call has, the code stops its thread to ask for an answer.
inline constexpr int kAskCall = 1001;

struct AnswerCode {
  std::string_view bytes;
  std::size_t entry;  // where it begins
  std::size_t asked;  // and where it goes on after asking,
  std::size_t given;  // until there
  std::size_t passed;  // The system call just before this place does not stop.
  // These are the two choices for KnownAnswers::function.
  std::size_t without_shortcuts;
  std::size_t with_shortcuts;
};
AnswerCode answer_code();

}  // namespace faultline::virtual_time
