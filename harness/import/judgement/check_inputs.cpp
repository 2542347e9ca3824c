#include "harness/import/judgement/check_inputs.hpp"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <filesystem>
#include <optional>
#include <set>

#include "harness/core/errors.hpp"
#include "harness/import/input/history_files.hpp"
#include "harness/import/input/only_client.hpp"
#include "harness/verdict/conclusion.hpp"

namespace faultline {
namespace {

// Judged alone, one client's reads would be of values that nobody wrote.
void refuse_clients_apart(const std::vector<std::string>& histories, const Schema& given) {
  if (!are_of_a_client_each({histories.begin(), histories.end()}, given)) return;
  throw UsageError(
      fmt::format("{} has the operations of client {} only, and {} those of client {}: if they "
                  "belong to one run, they are one history; name the folder that they are in, or "
                  "put them into one file. Otherwise, name one at a time",
                  histories[0], *only_client(histories[0], given), histories[1],
                  *only_client(histories[1], given)));
}

// ops.log.1 or ops.log-20260502 beside ops.log: the latter goes on where the other ends, or each is
// of a run of its own.
void refuse_parts_of_a_log(const std::vector<std::string>& histories) {
  constexpr std::string_view kDigits = "0123456789";
  const std::set<std::string, std::less<>> named(histories.begin(), histories.end());
  for (const std::string& file : histories) {
    const std::string_view name = file;
    for (std::size_t at = 0; (at = name.find_first_of(".-", at)) != std::string_view::npos; ++at) {
      if (at + 1 == name.size() || kDigits.find(name[at + 1]) == std::string_view::npos) continue;
      const std::string_view log = name.substr(0, at);
      if (!named.contains(log) || !std::filesystem::path(log).has_extension()) continue;
      throw UsageError(
          fmt::format("{0} may be an older part of {1}; if both belong to one run, concatenate "
                      "them, the oldest first (zcat -f {0} {1}); if not, name one at a time",
                      file, log));
    }
  }
}

}  // namespace

std::vector<std::string> histories_named(const std::vector<std::string>& named,
                                         const Schema& given) {
  std::vector<std::string> histories;
  for (const std::string& each : named) {
    const auto report = report_of_client(each);
    const std::string history = report ? report->string() : each;
    const bool is_known = std::find(histories.begin(), histories.end(), history) != histories.end();
    if (!report || !is_known) histories.push_back(history);
  }
  if (histories.size() > 1) {
    refuse_parts_of_a_log(histories);
    refuse_clients_apart(histories, given);
  }
  return histories;
}

void keep_input(const std::string& file) {
  int input = file == "-" || file == "/dev/stdin" ? STDIN_FILENO : -1;
  constexpr std::string_view kOpenFiles = "/dev/fd/";  // as a shell names <(zcat ...)
  if (file.starts_with(kOpenFiles)) {
    (void)std::from_chars(file.data() + kOpenFiles.size(), file.data() + file.size(), input);
  }
  struct stat status {};
  if (::fstat(input, &status) != 0 || S_ISDIR(status.st_mode)) return;
  if (S_ISREG(status.st_mode) && ::lseek(input, 0, SEEK_CUR) == 0) return;
  // A file without a name takes its place.
  const int kept = ::memfd_create("input", MFD_CLOEXEC);
  if (kept < 0) throw SystemError(fmt::format("-: cannot keep it: {}", std::strerror(errno)));
  std::array<char, 65536> chunk{};
  for (ssize_t size = 0; (size = ::read(input, chunk.data(), chunk.size())) != 0;) {
    if (size < 0 && errno == EINTR) continue;
    if (size < 0 || ::write(kept, chunk.data(), static_cast<std::size_t>(size)) != size) {
      throw SystemError(fmt::format("-: cannot keep it: {}", std::strerror(errno)));
    }
  }
  ::lseek(kept, 0, SEEK_SET);
  ::dup2(kept, input);
  ::close(kept);
}

RecordedJudgement judge_but_cut_end(const std::string& file, RecordedHistory& history,
                                    const HowToJudge& how) {
  std::optional<RecordedHistory> whole;
  if (history.may_be_cut) whole = history;
  RecordedJudgement judgement = judge_recorded(file, history, how);
  if (judgement.report.verdict != Verdict::invalid || !whole) return judgement;
  const std::size_t last = whole->last_event_in_file();
  const std::uint32_t line = whole->lines[last];
  whole->ops.erase(whole->ops.begin() + static_cast<std::ptrdiff_t>(last));
  whole->lines.erase(whole->lines.begin() + static_cast<std::ptrdiff_t>(last));
  if (judge_recorded(file, *whole, how).report.verdict == Verdict::invalid) return judgement;
  cast_doubt(
      {DoubtKind::incomplete,
       fmt::format("line {}, the last one, has no line feed and may have lost its end; without it "
                   "there is no violation ({})",
                   line, judgement.report.reason)},
      judgement.report);
  return judgement;
}

Verdict verdict_on(const std::string& file, RecordedHistory& history, const HowToJudge& how) {
  try {
    return judge_but_cut_end(file, history, how).report.verdict;
  } catch (const UsageError&) {
    return Verdict::unknown;
  }
}

}  // namespace faultline
