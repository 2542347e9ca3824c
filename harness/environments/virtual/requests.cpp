#include "harness/environments/virtual/requests.hpp"

#include <unistd.h>

#include "harness/core/environment.hpp"
#include "harness/environments/linux/system_failure.hpp"
#include "harness/environments/virtual/calls/calls.hpp"

namespace faultline::virtual_time {

Result<nlohmann::json> ask(const nlohmann::json& request, std::size_t max_answer) {
  const std::string text = request.dump();
  std::string answer(max_answer, '\0');
  const long size = ::syscall(kServiceCall, text.data(), text.size(), answer.data(), answer.size());
  if (size < 0) return local::system_failure("the virtual world does not answer");
  answer.resize(static_cast<std::size_t>(size));
  nlohmann::json said = nlohmann::json::parse(answer);
  if (said.contains("error")) return Error{said["error"]};
  return {boost::system::in_place_value, std::move(said)};
}

nlohmann::json require_answer(const nlohmann::json& request) {
  auto answer = ask(request);
  if (!answer) throw EnvironmentLost(answer.error().message);
  return std::move(*answer);
}

}  // namespace faultline::virtual_time
