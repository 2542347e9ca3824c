#include "harness/environments/virtual/requests.hpp"

#include <unistd.h>

#include <cstdlib>
#include <memory>

#include "harness/core/environment.hpp"
#include "harness/environments/linux/system_failure.hpp"
#include "harness/environments/virtual/calls/calls.hpp"

namespace faultline::virtual_time {
namespace {

const volatile KnownAnswers& known_answers() {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): every program of the world has it there.
  return *reinterpret_cast<const volatile KnownAnswers*>(kKnownAddress);
}

}  // namespace

Result<nlohmann::json> ask(const nlohmann::json& request, std::size_t max_answer) {
  static const bool kIsTraced = std::getenv(kUnfiltered) == nullptr || install_filter(false);
  if (!kIsTraced) return local::system_failure("the controller cannot filter its system calls");
  const std::string text = request.dump();
  const auto answer = std::make_unique_for_overwrite<char[]>(max_answer);
  const long size = ::syscall(kServiceCall, text.data(), text.size(), answer.get(), max_answer);
  if (size < 0) return local::system_failure("the virtual world does not answer");
  nlohmann::json said = nlohmann::json::parse(answer.get(), answer.get() + size);
  if (said.contains("error")) return Error{said["error"]};
  return {boost::system::in_place_value, std::move(said)};
}

nlohmann::json require_answer(const nlohmann::json& request) {
  auto answer = ask(request);
  if (!answer) throw EnvironmentLost(answer.error().message);
  return std::move(*answer);
}

std::uint64_t count_ended_processes() {
  return known_answers().ended_processes;
}

std::uint64_t count_stops() {
  return known_answers().stops;
}

}  // namespace faultline::virtual_time
