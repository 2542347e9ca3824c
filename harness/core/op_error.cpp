#include "harness/core/op_error.hpp"

#include <fmt/format.h>

#include <array>
#include <utility>

namespace faultline {
namespace {

constexpr std::string_view kMalformedError = "malformed";
constexpr std::string_view kMalformedMessagePrefix = "malformed answer: ";
constexpr std::string_view kUnconfirmedPrefix = "unknown: ";
constexpr std::string_view kLeftOutPrefix = "left out: ";

constexpr std::array<std::pair<std::string_view, ErrorKind>, 5> kErrorPrefixes{{
    {"malformed: ", ErrorKind::misunderstood},
    {kMalformedMessagePrefix, ErrorKind::misunderstood},
    {"said '", ErrorKind::misunderstood},
    {kUnconfirmedPrefix, ErrorKind::unconfirmed},
    {kLeftOutPrefix, ErrorKind::left_out},
}};

ErrorKind kind_of_text(std::string_view error) {
  if (error.empty()) return ErrorKind::none;
  if (error == kMalformedError) return ErrorKind::misunderstood;
  for (const auto& [prefix, kind] : kErrorPrefixes) {
    if (error.starts_with(prefix)) return kind;
  }
  return ErrorKind::other;
}

}  // namespace

ErrorKind kind_of(Symbol error) {
  return kind_of_text(error.name());
}

Symbol malformed_answer(std::string_view why) {
  if (why.empty()) return Symbol::of(kMalformedError);
  return Symbol::of(fmt::format("{}: {}", kMalformedError, why));
}

Symbol malformed_message(std::string_view why) {
  return Symbol::of(fmt::format("{}{}", kMalformedMessagePrefix, why));
}

std::string stray_line(std::string_view quoted_line, std::string_view rest) {
  return fmt::format("said {}{}", quoted_line, rest);
}

std::string unconfirmed(std::string_view why) {
  return fmt::format("{}{}", kUnconfirmedPrefix, why);
}

std::string left_out(std::string_view why) {
  return fmt::format("{}{}", kLeftOutPrefix, why);
}

Symbol foreign_error(std::string_view text) {
  if (kind_of_text(text) != ErrorKind::misunderstood) return Symbol::of(text);
  return Symbol::of(fmt::format("error: {}", text));
}

}  // namespace faultline
