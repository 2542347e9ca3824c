// Reads the values of flags: numbers, seconds, lists of names. Throws a UsageError that names the
// flag, the value, and what was expected.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/core/time.hpp"

namespace faultline {

[[noreturn]] void refuse(std::string_view flag, std::string_view given, std::string_view expected);

// A whole number from `least` to `most`.
std::uint64_t parse_whole(std::string_view flag, std::string_view text, std::uint64_t least,
                          std::uint64_t most);

bool is_all_digits(std::string_view text);
// Reads the value of --seed. "random" is another one each time.
std::uint64_t parse_seed(const std::string& text);

// "1.5" -> 1,500,000,000 ns; "90s", "10m" and "1h" have a unit. Without a `least` anything above 0
// will do.
Duration parse_seconds(std::string_view flag, std::string_view text, Duration least = 0);
// Reads a time of a run, which may also be 0.
Time parse_moment(std::string_view flag, std::string_view text);

// "kill,pause": none empty, none twice.
std::vector<std::string> parse_names(std::string_view flag, std::string_view text);

}  // namespace faultline
