#include "harness/import/judgement/guesses_of_times.hpp"

#include <fmt/format.h>

#include <utility>

#include "harness/core/tools/utf8.hpp"
#include "harness/import/history_reader.hpp"
#include "harness/import/judgement/check_inputs.hpp"

namespace faultline {
namespace {

// Returns the option that names the times of the history.
std::string option_for_times(const RecordedHistory& history) {
  Schema times{.fields = history.schema.fields};
  std::erase_if(times.fields, [](const Field& field) {
    return field.role != Role::call && field.role != Role::end && field.role != Role::time;
  });
  return typed_options(times);
}

// The operations were put in order by a steady clock. That is wrong if clients ran on several
// machines, since each machine has a steady clock of its own.
void check_steady_clock(const std::string& file, const RecordedHistory& history,
                        const HowToJudge& how, RecordedJudgement& judgement) {
  const bool is_valid = judgement.report.verdict == Verdict::valid;
  if (is_valid && history.has_one_steady_clock) return;
  Result<RecordedHistory> again = read_history(
      file, {.independent = how.independent, .given = how.given, .by_time_of_day = true});
  if (!again) return;
  const Verdict another = is_valid ? Verdict::invalid : Verdict::valid;
  if (verdict_on(file, *again, how) != another) return;
  judgement.doubt_reading(fmt::format(
      "by the time of day, which the file has, too, {}: if clients ran on several machines, say "
      "{}; "
      "if on one, {}{}",
      is_valid ? "something is wrong" : "all is valid", option_for_times(*again),
      option_for_times(history), is_valid ? "" : " (" + judgement.report.reason + ")"));
}

// The file has one time for each operation. Whether it is that of the call or of the end was
// guessed from the order of the lines.
void check_single_time(const std::string& file, const std::string& name, const HowToJudge& how,
                       RecordedJudgement& judgement) {
  for (const auto& [role, when] : {std::pair(Role::call, "began"), {Role::end, "ended"}}) {
    Result<RecordedHistory> again =
        read_history(file, {.independent = how.independent, .given = how.given.with(name, role)});
    if (!again || verdict_on(file, *again, how) != Verdict::valid) continue;
    judgement.doubt_reading(fmt::format(
        "if \"{}\" is when an operation {}, all is valid: say {} then ({})", printable(name), when,
        typed_options({.fields = {{name, role}}}), judgement.report.reason));
    return;
  }
}

}  // namespace

void check_guesses_of_times(const std::string& file, const RecordedHistory& history,
                            const HowToJudge& how, RecordedJudgement& judgement) {
  const auto is_decided = [&] { return judgement.report.verdict != Verdict::unknown; };
  if (history.has_two_clocks && is_decided()) check_steady_clock(file, history, how, judgement);
  const bool is_invalid = judgement.report.verdict == Verdict::invalid;
  if (is_invalid && !history.unclear_time.empty()) {
    check_single_time(file, history.unclear_time, how, judgement);
  }
}

}  // namespace faultline
