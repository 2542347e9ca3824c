#include "harness/core/tools/exit_status.hpp"

#include <fmt/format.h>

#include <charconv>

namespace faultline {
namespace {

constexpr std::string_view kExitedWith = "exited with status ";
constexpr std::string_view kEndedBySignal = "was ended by signal ";
constexpr std::string_view kNoMemoryLeft = ", as there was no memory left";
constexpr std::string_view kOffline = " before it had used the network";

}  // namespace

ProgramEnd ProgramEnd::of_shell(int status) {
  constexpr int kSignalled = 128;
  constexpr int kLastSignal = 64;
  const int signal = status - kSignalled;
  return signal > 0 && signal <= kLastSignal ? ProgramEnd{0, signal} : ProgramEnd{status};
}

std::optional<ProgramEnd> ProgramEnd::of(std::string_view text) {
  const bool exited = text.starts_with(kExitedWith);
  if (!exited && !text.starts_with(kEndedBySignal)) return std::nullopt;
  text.remove_prefix(exited ? kExitedWith.size() : kEndedBySignal.size());
  ProgramEnd end;
  int& number = exited ? end.status : end.signal;
  if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc()) {
    return std::nullopt;
  }
  end.lacked_memory = text.ends_with(kNoMemoryLeft);
  end.was_offline = text.ends_with(kOffline);
  return end;
}

std::string ProgramEnd::text() const {
  const std::string_view remark = lacked_memory ? kNoMemoryLeft : was_offline ? kOffline : "";
  return fmt::format("{}{}{}", signal != 0 ? kEndedBySignal : kExitedWith,
                     signal != 0 ? signal : status, remark);
}

}  // namespace faultline
