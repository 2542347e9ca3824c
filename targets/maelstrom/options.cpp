#include "targets/maelstrom/options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <string_view>
#include <utility>

#include "harness/core/tools/utf8.hpp"

namespace faultline::maelstrom {
namespace {

constexpr std::array<std::string_view, 3> kShapes{"constant", "uniform", "exponential"};
constexpr std::int64_t kLongestLatency = 600'000;

Result<std::int64_t> parse_number(std::string_view text, std::int64_t most) {
  std::int64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, number);
  if (read.ec == std::errc() && read.ptr == end && number >= 0 && number <= most) return number;
  return Error{
      fmt::format("expected a whole number from 0 to {}, not '{}'", most, printable(text))};
}

// Error: what was expected instead of the value.
Result<void> read(std::string_view name, std::string_view value, Options& options) {
  if (name == "bin") {
    options.program.insert(options.program.begin(), std::string(value));
  } else if (name == "arg") {
    options.program.emplace_back(value);
  } else if (name == "latency") {
    const auto number = parse_number(value, kLongestLatency);
    if (!number) return number.error();
    options.latency.mean = *number * kMillisecond;
  } else if (name == "latency-dist") {
    const auto shape = parse_shape(value);
    if (!shape) return shape.error();
    options.latency.shape = *shape;
  } else if (name == "topology") {
    const auto known = topology(value, {});
    if (!known) return known.error();
    options.topology = value;
  } else if (name == "first-name") {
    if (value != "n0") return Error{"expected n0, not '" + printable(value) + "'"};
    options.first_number = 0;
  } else if (name == "first-node") {
    const auto number = parse_number(value, 1);
    if (!number) return number.error();
    options.first_number = static_cast<int>(*number);
  } else if (name == "availability") {
    if (!least_share(value)) {
      return Error{"expected total, or a number from 0 to 1, not '" + printable(value) + "'"};
    }
    options.availability = value;
  } else if (name == "protocol") {
    options.protocol = value;
  } else {
    return Error{"there is no such setting"};
  }
  return {};
}

}  // namespace

std::optional<double> least_share(std::string_view availability) {
  if (availability == "total") return 1;
  double share = 0;
  const char* const end = availability.data() + availability.size();
  const auto read = std::from_chars(availability.data(), end, share);
  const bool is_share = read.ec == std::errc() && read.ptr == end && share >= 0 && share <= 1;
  return is_share ? std::optional(share) : std::nullopt;
}

std::vector<std::string> to_settings(const Options& options) {
  std::vector<std::string> settings;
  for (std::size_t i = 0; i < options.program.size(); ++i) {
    settings.push_back((i == 0 ? "bin=" : "arg=") + options.program[i]);
  }
  const Options usual;
  if (options.latency.mean != 0) {
    settings.push_back(fmt::format("latency={}", options.latency.mean / kMillisecond));
  }
  if (options.latency.shape != usual.latency.shape) {
    settings.push_back(
        fmt::format("latency-dist={}", kShapes[static_cast<std::size_t>(options.latency.shape)]));
  }
  if (options.topology != usual.topology) settings.push_back("topology=" + options.topology);
  if (options.first_number == 0) settings.emplace_back("first-name=n0");
  if (!options.availability.empty()) settings.push_back("availability=" + options.availability);
  if (!options.protocol.empty()) settings.push_back("protocol=" + options.protocol);
  return settings;
}

Result<Options> parse_options(std::span<const std::string> settings) {
  Options options;
  bool has_program = false;
  for (const std::string& setting : settings) {
    const std::size_t equals = std::min(setting.find('='), setting.size());
    const std::string_view name = std::string_view(setting).substr(0, equals);
    const std::string_view value =
        std::string_view(setting).substr(std::min(equals + 1, setting.size()));
    const auto done = read(name, value, options);
    if (!done) {
      return Error{fmt::format("--set {}: {}", printable(name), done.error().message)};
    }
    has_program = has_program || (name == "bin" && !value.empty());
  }
  if (!has_program) {
    return Error{
        "--target maelstrom needs the program of a node: use the command `maelstrom test --bin "
        "FILE`"};
  }
  return {boost::system::in_place_value, std::move(options)};
}

}  // namespace faultline::maelstrom
