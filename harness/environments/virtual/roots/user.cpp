#include "harness/environments/virtual/roots/user.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>

#include "harness/core/tools/utf8.hpp"
#include "harness/environments/images/rooted_path.hpp"

namespace faultline::virtual_time {
namespace {

using Account = std::vector<std::string>;  // the fields of a line

// In both files a line begins with a name, a password and an id.
constexpr std::size_t kIdField = 2;
constexpr std::size_t kGroupField = 3;    // of a user
constexpr std::size_t kMembersField = 3;  // of a group
constexpr std::size_t kHomeField = 5;

std::optional<std::uint32_t> id_in(const std::string& text) {
  std::uint32_t id = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), id);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return id;
}

std::vector<Account> read_accounts(const std::string& root, const char* path) {
  std::vector<Account> accounts;
  const std::string found = root + images::resolve_in(root, path, images::LastLink::followed);
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(found, ignored)) return accounts;
  std::ifstream file(found);
  for (std::string line; std::getline(file, line);) {
    Account account;
    std::istringstream fields(line);
    for (std::string field; std::getline(fields, field, ':');) account.push_back(field);
    account.resize(kHomeField + 1);
    if (id_in(account[kIdField])) accounts.push_back(std::move(account));
  }
  return accounts;
}

// Returns an account with only the id if the file has none of that number.
Result<Account> find_account(const std::vector<Account>& accounts, const std::string& name,
                             const char* kind) {
  const std::size_t field = id_in(name) ? kIdField : 0;
  const auto found =
      std::ranges::find_if(accounts, [&](const Account& one) { return one[field] == name; });
  if (found != accounts.end()) return *found;
  if (field == 0 && name != "root") {
    return Error{fmt::format("its image has no {} '{}'", kind, printable(name))};
  }
  Account account(kHomeField + 1);
  account[kIdField] = field == 0 ? "0" : name;
  return account;
}

}  // namespace

Result<Login> log_in(const std::string& root, const std::string& name,
                     const std::vector<std::string>& groups) {
  const std::size_t colon = name.find(':');
  const std::string user_name = name.substr(0, colon);
  const std::string group_name = colon == std::string::npos ? "" : name.substr(colon + 1);
  const Result<Account> account =
      find_account(read_accounts(root, "/etc/passwd"), user_name.empty() ? "0" : user_name, "user");
  if (!account) return account.error();

  const std::vector<Account> known = read_accounts(root, "/etc/group");
  std::vector<std::string> names{group_name.empty() ? (*account)[kGroupField] : group_name};
  if (names.front().empty()) names.front() = "0";
  for (const Account& group : known) {
    const std::string members = "," + group[kMembersField] + ",";
    const bool is_member = !account->front().empty() &&
                           members.find("," + account->front() + ",") != std::string::npos;
    if (is_member && group_name.empty()) names.push_back(group[kIdField]);
  }
  names.insert(names.end(), groups.begin(), groups.end());

  Login login{.home = (*account)[kHomeField].empty() ? "/" : (*account)[kHomeField]};
  std::vector<std::uint32_t>& ids = login.user.groups;
  for (const std::string& each : names) {
    const Result<Account> group = find_account(known, each, "group");
    if (!group) return group.error();
    const std::uint32_t id = id_in((*group)[kIdField]).value_or(0);
    if (std::ranges::count(ids, id) == 0) ids.push_back(id);
  }
  const std::uint32_t id = id_in((*account)[kIdField]).value_or(0);
  login.user.user = {id, id, id};
  login.user.group = {ids.front(), ids.front(), ids.front()};
  return login;
}

}  // namespace faultline::virtual_time
