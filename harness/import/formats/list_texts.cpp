#include "harness/import/formats/list_texts.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cstring>
#include <string_view>

namespace faultline {
namespace {

bool separates(char c) {
  return c == ' ' || c == ',';
}

// As many bytes are the same.
std::size_t common_length(std::string_view text, std::string_view known) {
  const std::size_t most = std::min(text.size(), known.size());
  std::size_t same = 0;
  for (; same + sizeof(std::uint64_t) <= most; same += sizeof(std::uint64_t)) {
    std::uint64_t a = 0;
    std::uint64_t b = 0;
    std::memcpy(&a, text.data() + same, sizeof a);
    std::memcpy(&b, known.data() + same, sizeof b);
    if (a == b) continue;
    if constexpr (std::endian::native != std::endian::little) break;
    return same + static_cast<std::size_t>(std::countr_zero(a ^ b)) / 8;
  }
  while (same < most && text[same] == known[same]) ++same;
  return same;
}

}  // namespace

bool ListTexts::parse(const char*& at, const char* end, std::uint32_t key) {
  const char* const begin = at;
  versions_.clear();
  ends_.clear();
  for (;;) {
    while (at < end && separates(*at)) ++at;
    if (at >= end) return false;
    if (*at == ']') return true;
    std::int64_t element = 0;
    const auto [next, error] = std::from_chars(at, end, element);
    const bool is_whole = next < end && (separates(*next) || *next == ']');
    if (error != std::errc() || !is_whole) return false;
    versions_.push_back(encoder_.version(key, element));
    ends_.push_back(static_cast<std::uint32_t>(next - begin));
    at = next;
  }
}

bool ListTexts::read(const char*& at, const char* end, std::uint32_t key,
                     Transactions::MicroOp& read) {
  if (key >= known_.size()) known_.resize(key + std::size_t{1});
  Known& known = known_[key];
  const std::size_t same = common_length({at, end}, known.text);
  const char* const begin = at;
  at += same;
  if (at >= end) return false;
  const std::uint32_t list = encoder_.first_list(key);
  read = {key, Transactions::kNone, 0, Transactions::MicroOp::Kind::list};
  if (*at == ']' && (same == known.text.size() || separates(known.text[same]))) {
    // The known one, or its beginning.
    const auto last = std::ranges::lower_bound(known.ends, same);
    const bool is_plain = same == 0 || (last != known.ends.end() && *last == same);
    if (is_plain) {
      if (same > 0) read.what = list;
      read.length = same > 0 ? static_cast<std::uint32_t>(last - known.ends.begin()) + 1 : 0;
      ++at;
      return true;
    }
  }
  const bool goes_on = same == known.text.size() && (same == 0 || separates(*at)) &&
                       encoder_.length_of_first(key) == known.ends.size();
  if (!goes_on) at = begin;
  if (!parse(at, end, key)) return false;
  if (!goes_on) {
    read = encoder_.read_list(key, versions_);
    ++at;
    return true;
  }
  for (const std::uint32_t offset : ends_) {
    known.ends.push_back(static_cast<std::uint32_t>(same) + offset);
  }
  if (!ends_.empty()) known.text.append(begin + same, ends_.back());
  read.length = static_cast<std::uint32_t>(known.ends.size());
  read.what = encoder_.extend_first(key, versions_);
  ++at;
  return true;
}

}  // namespace faultline
