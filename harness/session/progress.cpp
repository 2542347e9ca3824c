#include "harness/session/progress.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <utility>

#include "harness/core/faults/fault_kinds.hpp"
#include "harness/core/hold.hpp"
#include "harness/core/node_marks.hpp"
#include "harness/core/point.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/plan/plan.hpp"
#include "harness/run/own_ops/cluster_waits.hpp"
#include "harness/verdict/injected_faults.hpp"

namespace faultline {
namespace {

using namespace std::chrono_literals;

const std::string kClearLine = "\r\x1b[K";

bool is_progress_hidden = false;

// Less the last column: who writes there may find himself on the next line.
std::size_t terminal_width() {
  constexpr std::size_t kUsual = 80;
  winsize size{};
  const bool known = ::ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 1;
  return (known ? size.ws_col : kUsual) - 1;
}

// Nobody may be there any more to read it: that is no reason to end.
void show(std::string_view text) {
  if (is_progress_hidden) return;
  (void)std::fwrite(text.data(), 1, text.size(), stderr);
  (void)std::fflush(stderr);
}

}  // namespace

std::int64_t Tally::faults() const {
  std::int64_t sum = 0;
  for (const auto& [name, times] : injected) sum += times;
  return sum;
}

RunCoverage Tally::coverage(int nodes) const {
  RunCoverage coverage{nodes, {}, injected, {}};
  for (const auto& [message, property] : properties) {
    if (property.is_goal()) coverage.goals[property.text()] = property.is_reached;
  }
  for (const auto& [f, outcomes] : functions) coverage.operations[f.name()] = outcomes;
  return coverage;
}

void Tally::add(const Op& op) {
  if (op.type == OpType::invoke) return;
  if (op.is_nemesis()) {
    if (const auto death = DeathMark::of(op); death && deaths++ == 0) dead_node = death->node;
    are_leaders_watched |= op.f == f::kLeader;
    // A mark may be older than a wait that has ended in the same instant.
    if (const auto seen = leader_seen_by(op); seen && (op.f != f::kLeader || op.time != asked)) {
      leaders += std::exchange(leader, seen->node) != seen->node ? 1 : 0;
      if (op.f != f::kLeader) asked = op.time;
    }
    Properties asserted;
    asserted.see(op);
    for (const auto& [message, property] : asserted.all()) {
      Property& known = properties.try_emplace(message, property).first->second;
      known.is_reached = known.is_reached || property.is_reached;
    }
    if (op.f == kThreadHeld) ++injected[kHoldNemesis];
    if (!is_fault_or_cure(op)) return;
    if (const auto name = name_of_fault(op.f); !name.empty()) ++injected[std::string(name)];
    return;
  }
  auto function = std::ranges::find(functions, op.f, &decltype(functions)::value_type::first);
  if (function == functions.end()) function = functions.insert(function, {op.f, {}});
  RunCoverage::Outcomes& outcomes = function->second;
  ++(op.type == OpType::ok ? ok : op.type == OpType::fail ? fail : info);
  trouble = ok == 0 ? op.error : Symbol();
  ++(op.type == OpType::ok ? outcomes.ok : op.type == OpType::fail ? outcomes.fail : outcomes.info);
}

void hide_progress() {
  is_progress_hidden = true;
}

LiveLine::LiveLine()
    : is_terminal_(::isatty(STDERR_FILENO) != 0), next_(begin_ + (is_terminal_ ? 0s : 5s)) {}

void LiveLine::show(const std::function<std::string()>& text) {
  const Clock::time_point now = Clock::now();
  if (now < next_) return;
  next_ = now + (is_terminal_ ? 100ms : std::clamp<Clock::duration>(now - begin_, 5s, 5min));
  faultline::show(is_terminal_ ? kClearLine + text().substr(0, terminal_width()) : text() + "\n");
  is_open_ = is_terminal_;
}

void LiveLine::clear() {
  if (std::exchange(is_open_, false)) faultline::show(kClearLine);
}

double LiveLine::seconds() const {
  return std::chrono::duration<double>(Clock::now() - begin_).count();
}

RunProgress::RunProgress(const TestPlan& plan)
    : title_(printable(std::filesystem::path(plan.scenario_name).filename().string())),
      terminal_(::isatty(STDERR_FILENO) != 0),
      next_print_(Clock::now() + (terminal_ ? Clock::duration(100ms) : Clock::duration(5s))) {}

RunProgress::~RunProgress() {
  if (line_open_) show(kClearLine);
}

void RunProgress::see(const Op& op) {
  tally_.add(op);
  if (terminal_ && interrupted() && !std::exchange(stops_, true)) tell_that_it_stops();
  const bool is_done = op.is_nemesis() && op.type != OpType::invoke;
  if (const FaultKind* const kind = is_done ? fault_kind_of(op.f) : nullptr) {
    const std::optional<Strike> strike = Strike::of(op);
    const bool lasts = op.error.empty() && (!strike || strikes_node(strike->fault.effect));
    if (op.f == kind->strike.f && lasts) faults_.insert(kind->name);
    if (op.f == kind->cure.f) faults_.erase(kind->name);
  }
  constexpr std::int64_t kLookEvery = 64;  // events between two looks at the watch
  if (op.type != OpType::invoke && tally_.total() % kLookEvery != 0) return;
  const auto now = Clock::now();
  if (now < next_print_) return;
  next_print_ = now + (terminal_ ? Clock::duration(100ms) : Clock::duration(5s));
  print(op.time);
}

std::string progress_line(const Tally& tally, Time now, double rate,
                          const std::set<std::string_view>& faults, std::size_t width) {
  const std::string time = fmt::format("{:.1f} s", to_seconds(now));
  constexpr Time kUsualStart = 3 * kSecond;  // until somebody leads, say
  if (!tally.trouble.empty() && now >= kUsualStart) {
    return fmt::format("{}  none of {} ops succeeded: {}", time, tally.total(),
                       tally.trouble.name())
        .substr(0, width);
  }
  const std::string speed = fmt::format("{:.0f} ops/s", rate);
  const std::string outcomes =
      fmt::format("ok {}  fail {}  info {}", tally.ok, tally.fail, tally.info);
  const std::string named =
      faults.empty() ? "no fault" : fmt::format("now: {}", fmt::join(faults, ", "));
  const std::string counted =
      faults.size() < 2 ? named : fmt::format("now: {} faults", faults.size());
  for (const std::string& line : {fmt::format("{:>8}  {}  {}  {}", time, speed, outcomes, named),
                                  fmt::format("{}  {}  {}", time, outcomes, named),
                                  fmt::format("{}  {}  {}", time, outcomes, counted),
                                  fmt::format("{}  {} ops  {}", time, tally.total(), counted)}) {
    if (line.size() <= width) return line;
  }
  return time.substr(0, width);
}

void RunProgress::tell_that_it_stops() {
  show(kClearLine + "stopping cleanly; another Ctrl-C ends it at once\n");
  line_open_ = false;
}

void RunProgress::print(Time now) {
  const double rate = static_cast<double>(tally_.total()) / std::max(to_seconds(now), 1e-3);
  const std::size_t width = terminal_ ? terminal_width() : std::string::npos;
  const std::string title = title_.empty() || title_.size() > width / 2 ? "" : title_ + ": ";
  const std::string line = title + progress_line(tally_, now, rate, faults_, width - title.size());
  if (terminal_) {
    show(kClearLine + line);
    line_open_ = true;
  } else {
    show(line + "\n");
  }
}

void CheckPace::see(double done, double seconds) {
  constexpr double kMinChange = 0.001;
  if (std::abs(done - done_) < kMinChange && done != 1 && done_ != 0) return;
  done_ = done;
  moved_ = seconds;
}

std::string CheckPace::line(double seconds) const {
  std::string line = fmt::format("checking: {:.0f} % in {:.0f} s", 100 * done_, seconds);
  const double still = seconds - moved_;
  // A checker that reports nothing is not stuck, and neither is one that explains its verdict.
  if (done_ == 0 || done_ == 1) return line;
  if (still >= std::min(2.0, seconds / 2)) {
    return line + fmt::format(", stuck there for {:.0f} s", still);
  }
  if (done_ <= 0.01) return line;
  return line + fmt::format(", about {:.0f} s left", seconds / done_ - seconds);
}

CheckProgress::CheckProgress()
    : terminal_(::isatty(STDERR_FILENO) != 0),
      begin_(Clock::now()),
      next_print_(begin_ + (terminal_ ? Clock::duration(1s) : Clock::duration(5s))) {}

Watch CheckProgress::watch() {
  return {.should_stop = interrupted, .progress = [this](double done) { see(done); }};
}

void CheckProgress::see(double done) {
  const auto now = Clock::now();
  const double spent = std::chrono::duration<double>(now - begin_).count();
  pace_.see(done, spent);
  if (now < next_print_) return;
  next_print_ = now + (terminal_ ? Clock::duration(200ms) : Clock::duration(5s));
  const std::string line = pace_.line(spent);
  if (terminal_) {
    show(kClearLine + line);
    line_open_ = true;
  } else {
    show(line + "\n");
  }
}

void CheckProgress::clear() {
  if (line_open_) show(kClearLine);
  line_open_ = false;
}

}  // namespace faultline
