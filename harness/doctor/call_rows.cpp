#include "harness/doctor/call_rows.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/api/answer_check.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline::doctor {
namespace {

std::string in_lines(const std::vector<std::string>& items) {
  constexpr std::size_t kMaxColumns = 92;
  std::string text;
  for (const std::string& item : items) {
    const bool fits = !text.empty() && text.size() - text.rfind('\n') + item.size() < kMaxColumns;
    text += fmt::format("{}{}{}", text.empty() ? "" : ",", fits ? " " : "\n      ", item);
  }
  return text;
}

bool is_turned_away(const api::CallCount& count) {
  const auto statuses = {
      "401", "403", "UNAUTHENTICATED", "PERMISSION_DENIED", api::kLoginRefused, "login-failed"};
  return count.succeeded == 0 &&
         std::ranges::any_of(statuses, [&](const char* one) { return count.errors.contains(one); });
}

// Returns an empty text unless the credentials are the likely reason why little has succeeded.
std::string remedy_for_credentials(const api::TestedApi& api,
                                   const std::map<std::string, api::CallCount>& counts,
                                   bool has_written) {
  const auto turned_away =
      std::ranges::count_if(counts, [](const auto& one) { return is_turned_away(one.second); });
  if (turned_away == 0 || (has_written && 2 * turned_away < std::ssize(counts))) return "";
  if (!api.login && (!api.token.empty() || !api.headers.empty()))
    return R"(the nodes refuse what is in "token" or "headers"; a secret without a pointer is )"
           "all that its command prints";
  if (!api.login) return R"(the calls need credentials; add "login", "token" or "headers")";
  return fmt::format(R"(the login does not work; give it an account, and say where its token is: )"
                     R"("login": {{"call": "{}", "with": ..., "take": {{"token": "/..."}}}})",
                     api.login->call.name);
}

}  // namespace

std::vector<local::Finding> rows_of_calls(const api::TestedApi& api, const History& history,
                                          bool has_ended_early) {
  std::map<std::string, api::CallCount> counts = api::count_calls(history);
  std::vector<std::string> shares;
  std::vector<std::string> failed;
  bool has_read = false;
  bool has_written = false;
  for (const api::Call& call : api.calls) {
    const api::CallCount& count = counts[call.name];
    shares.push_back(fmt::format("{} {}/{}", call.name, count.succeeded, count.sent));
    (call.is_read ? has_read : has_written) |= count.succeeded > 0;
    if (count.succeeded > 0) continue;
    failed.push_back(fmt::format("{} never succeeded; the last answer was {}", call.name,
                                 count.sent > 0 ? count.last_error : "none"));
  }
  const std::string of_credentials = remedy_for_credentials(api, counts, has_written);
  std::vector<local::Finding> rows{
      {"api calls", has_read && has_written && of_credentials.empty(),
       fmt::format("{} of {} succeeded:{}", shares.size() - failed.size(), shares.size(),
                   in_lines(shares)),
       has_ended_early ? "the trial has ended early; see 'api nodes'"
       : !of_credentials.empty()
           ? of_credentials
           : R"(a read and a write must succeed; check "port", "base", "tls" and "failure")",
       true}};
  if (!failed.empty() && !has_ended_early) {
    rows.push_back(
        {kApiArgumentsStep, false, fmt::format("{}", fmt::join(failed, "\n      ")),
         R"(give such a call values in "arguments", or add it to "leave_out". An error such as )"
         R"(500 may also be a bug, since the nodes have been restarted by now)",
         false});
  }
  for (const auto& [call, count] : counts) {
    const auto unsent = count.errors.find("bad-arguments");
    if (unsent == count.errors.end() || count.succeeded == 0) continue;
    rows.push_back(
        {kApiArgumentsStep, false,
         fmt::format("some calls of {} were not sent: {}", printable(call), unsent->second),
         R"(a value in "arguments" must fit its field, and bytes are in Base64)", false});
  }
  if (api.login && !api.login->is_stated) {
    rows.push_back({"api login", true,
                    printable(api.login->call.name) + " is taken for the login, if one is needed"});
  }
  for (const api::UnusableCall& call : api.unusable)
    rows.push_back({"api unused", true, printable(call.name + ": " + call.why)});
  return rows;
}

}  // namespace faultline::doctor
