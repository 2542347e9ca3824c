#include "harness/messages/wire/waiting_writes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

namespace faultline::messages {
namespace {

constexpr std::size_t kWriteStartBytes = 4;
constexpr std::size_t kMaxWriteStarts = 32;
constexpr std::size_t kMinAlikeWrites = 6;

// A large message leaves in large writes, or in those of a small buffer, such as 512 bytes.
bool may_be_full_buffer(std::size_t size) {
  return size >= 1000 || (size >= 64 && std::has_single_bit(size));
}

}  // namespace

void WaitingWrites::see_write(std::string_view bytes) {
  const bool is_short = !may_be_full_buffer(bytes.size());
  ++writes_;
  if (is_short && was_short_ && is_answered_) ++turns_;
  was_short_ = is_short;
  is_answered_ = false;
  // The pieces of a value such as "xxxxxxxx" look alike, too.
  if (!is_short || bytes.size() < kWriteStartBytes ||
      bytes.find_first_not_of(bytes[0]) == std::string_view::npos) {
    return;
  }
  const std::string_view start = bytes.substr(0, kWriteStartBytes);
  if (std::ranges::find(starts_, start) != starts_.end()) {
    ++alike_;
  } else if (starts_.size() < kMaxWriteStarts) {
    starts_.emplace_back(start);
  }
}

// An encoder without a buffer makes a write for each name and number, and meanwhile the other side
// may answer earlier messages. So a few turns or alike writes among many others prove nothing.
std::string WaitingWrites::evidence() const {
  if (turns_ >= (has_message_ ? 3 : 1) && 4 * turns_ >= writes_) {
    return fmt::format("{} writes complete no message, although the other side has answered them",
                       writes_);
  }
  if (alike_ >= kMinAlikeWrites && 2 * alike_ > writes_) {
    return fmt::format("{} writes complete no message, although most of them begin alike", writes_);
  }
  return "";
}

}  // namespace faultline::messages
