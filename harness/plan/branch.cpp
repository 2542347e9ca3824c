#include "harness/plan/branch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <concepts>

namespace faultline {
namespace {

constexpr std::size_t kMostDigits = 9;  // behind the point, and before it

template <std::integral Number>
bool read_whole(std::string_view text, Number& number) {
  const char* const end = text.data() + text.size();
  const auto [at, error] = std::from_chars(text.data(), end, number);
  return error == std::errc() && at == end && number >= 0;
}

// "12.345678", exactly: no floating point.
bool read_time(std::string_view text, Time& time) {
  const std::size_t point = std::min(text.find('.'), text.size());
  std::string fraction(text.substr(std::min(point + 1, text.size())));
  Time seconds = 0;
  Time rest = 0;
  if (point > kMostDigits || fraction.size() > kMostDigits) return false;
  fraction.resize(kMostDigits, '0');
  if (!read_whole(text.substr(0, point), seconds) || !read_whole(fraction, rest)) return false;
  time = seconds * kSecond + rest;
  return true;
}

std::string exact_seconds(Time time) {
  std::string fraction = fmt::format("{:09}", time % kSecond);
  fraction.erase(fraction.find_last_not_of('0') + 1);
  return fmt::format("{}{}{}", time / kSecond, fraction.empty() ? "" : ".", fraction);
}

}  // namespace

std::string to_string(const Branch& branch) {
  return fmt::format("{}:{}:{}", exact_seconds(branch.time), branch.after, branch.seed);
}

std::string to_string(const Reseed& reseed) {
  return fmt::format("{}:{}", exact_seconds(reseed.time), reseed.seed);
}

Result<Reseed> parse_reseed(std::string_view text) {
  const std::size_t colon = text.find(':');
  Reseed reseed;
  if (colon != std::string_view::npos && read_time(text.substr(0, colon), reseed.time) &&
      read_whole(text.substr(colon + 1), reseed.seed)) {
    return reseed;
  }
  return Error{"expected TIME:SEED, such as 12.345678:99"};
}

std::string to_string(const LostMessage& message) {
  return fmt::format("{}:{}:{}", exact_seconds(message.time), message.from, message.to);
}

Result<LostMessage> parse_lost_message(std::string_view text) {
  const std::size_t first = std::min(text.find(':'), text.size());
  const std::size_t second = std::min(text.find(':', first + 1), text.size());
  LostMessage message;
  if (second >= text.size() || !read_time(text.substr(0, first), message.time)) {
    return Error{"expected TIME:FROM:TO, such as 12.345678:n1:n2"};
  }
  message.from = text.substr(first + 1, second - first - 1);
  message.to = text.substr(second + 1);
  return message;
}

Result<Branch> parse_branch(std::string_view text) {
  const std::size_t first = std::min(text.find(':'), text.size());
  const std::size_t second = std::min(text.find(':', first + 1), text.size());
  Branch branch;
  if (second < text.size() && read_time(text.substr(0, first), branch.time) &&
      read_whole(text.substr(first + 1, second - first - 1), branch.after) &&
      read_whole(text.substr(second + 1), branch.seed)) {
    return branch;
  }
  return Error{"expected TIME:FAULTS:SEED, such as 12.345678:17:99"};
}

}  // namespace faultline
