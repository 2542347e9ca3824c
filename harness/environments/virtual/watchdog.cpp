#include "harness/environments/virtual/watchdog.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/time.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <utility>

#include "harness/environments/virtual/supervisor.hpp"

namespace faultline::virtual_time {
namespace {

constexpr Duration kCheckInterval = 10 * kMillisecond;  // of virtual time
constexpr Duration kFirstNote = 6 * kSecond;

volatile std::sig_atomic_t has_alarm_rung = 0;

void on_alarm(int /*signal*/) {
  has_alarm_rung = 1;
}

Duration steady_time() {
  return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
}

// "100,000" for 100,018.
std::string in_thousands(std::uint64_t number) {
  std::string text = std::to_string(number < 1000 ? number : number / 1000 * 1000);
  for (std::size_t end = text.size(); end > 3; end -= 3) text.insert(end - 3, ",");
  return text;
}

}  // namespace

Watchdog::Watchdog(Supervisor& supervisor, std::string history)
    : supervisor_(supervisor), history_(std::move(history)) {}

void Watchdog::start() {
  struct sigaction action {};
  action.sa_handler = on_alarm;  // without SA_RESTART
  ::sigaction(SIGALRM, &action, nullptr);
  constexpr timeval kInterval{0, kRingInterval / kMicrosecond};
  constexpr itimerval kOften{kInterval, kInterval};
  ::setitimer(ITIMER_REAL, &kOften, nullptr);
  sampled_at_ = steady_time();
  stuck_for_ = slow_for_ = second_ = 0;
  next_note_ = kFirstNote;
  second_begun_ = supervisor_.world.now();
  slow_ = open_window();
}

bool Watchdog::take_ring() {
  if (has_alarm_rung == 0) return false;
  has_alarm_rung = 0;
  return true;
}

void Watchdog::sample(const Process& running) {
  constexpr Duration kMaxSample = 250 * kMillisecond;    // More is a checkpoint, or Ctrl-Z.
  constexpr Duration kMinProgress = 100 * kMillisecond;  // in a second
  // For programs that compute between their calls, and so would need hours to reach a count.
  constexpr Duration kMaxStuck = 120 * kSecond;
  const Duration now = steady_time();
  const Duration taken = std::min(now - std::exchange(sampled_at_, now), kMaxSample);
  supervisor_.tally.busy[Supervisor::name_of(running)] += taken;
  running.program->load.real_time += taken;
  stuck_for_ += taken;
  second_ += taken;
  is_read_wanted_ = true;
  if (second_ < kSecond) return;

  slow_for_ += std::exchange(second_, 0);
  const Time time = supervisor_.world.now();
  const bool has_time_passed = time - std::exchange(second_begun_, time) >= kMinProgress;
  if (std::exchange(has_read_further_, false) || has_time_passed) {
    slow_ = open_window();
    slow_for_ = stuck_for_ = 0;
  } else if (stuck_for_ >= kMaxStuck && reason_.empty()) {
    reason_ = fmt::format("the run made no progress for {:.0f} s of real time: {}",
                          to_seconds(stuck_for_), describe(slow_, true));
  } else if (slow_for_ >= next_note_) {
    next_note_ *= 4;
    supervisor_.say(fmt::format("virtual time has hardly passed for {:.0f} s: {}",
                                to_seconds(slow_for_), describe(slow_, true)));
  }
}

void Watchdog::note_idle() {
  next_check_ = supervisor_.world.now() + kCheckInterval;
  busy_.reset();
  note_progress();
}

void Watchdog::note_file_read(const Thread& thread, int descriptor) {
  note_progress();
  if (std::exchange(is_read_wanted_, false) && reads_further(thread, descriptor)) {
    has_read_further_ = true;
  }
}

// A program that starts, or packs files, keeps reading data that it has not read before. A loop
// that polls a file, or starts the same command again and again, does not.
bool Watchdog::reads_further(const Thread& thread, int descriptor) {
  const pid_t tid = thread.tracee.tid();
  struct stat file {};
  if (::stat(fmt::format("/proc/{}/fd/{}", tid, descriptor).c_str(), &file) != 0) return false;
  std::string label;  // "pos:"
  std::int64_t offset = 0;
  std::ifstream(fmt::format("/proc/{}/fdinfo/{}", tid, descriptor)) >> label >> offset;
  if (offset >= file.st_size) return false;
  const auto [furthest, is_new] =
      offsets_.try_emplace({thread.process->program->index, file.st_dev, file.st_ino}, offset);
  if (offset <= furthest->second) return is_new;
  furthest->second = offset;
  return true;
}

void Watchdog::note_progress() {
  ++progress_;
  stuck_.reset();
  stuck_for_ = 0;
}

void Watchdog::check() {
  constexpr std::uint64_t kMaxMessages = 50'000;  // of one program
  constexpr std::uint64_t kMaxCalls = 1'000'000;
  constexpr std::uint64_t kMaxCallsWithFiles = 5'000'000;
  if (supervisor_.world.now() < next_check_ || !reason_.empty()) return;
  next_check_ = supervisor_.world.now() + kCheckInterval;
  const auto note_stall = [&](const Window& window) {
    give_up("the run made no progress: " + describe(window, false));
  };
  // A tested command may be busy until a deadline, which its work brings nearer.
  if (!supervisor_.work && is_stalled(stuck_, kMaxCalls, kMaxMessages)) {
    note_stall(*stuck_);
  } else if (is_stalled(busy_, kMaxCallsWithFiles, UINT64_MAX)) {
    note_stall(*busy_);
  }
}

bool Watchdog::is_stalled(std::optional<Window>& window, std::uint64_t max_calls,
                          std::uint64_t max_messages) {
  constexpr std::uintmax_t kMinRecorded = 128 << 10;  // about a thousand events
  if (!window) window = open_window();
  std::uint64_t calls = 0;
  std::uint64_t messages = 0;
  for (const Share& share : shares_in(*window)) {
    calls += share.load.calls;
    messages = std::max(messages, share.load.messages);
  }
  if (calls < max_calls && messages < max_messages) return false;
  Window next = open_window();
  if (next.history_bytes < window->history_bytes + kMinRecorded) return true;
  window = std::move(next);  // The clients keep the cluster busy, and it serves them.
  return false;
}

Watchdog::Window Watchdog::open_window() const {
  std::error_code error;
  const std::uintmax_t bytes = std::filesystem::file_size(history_, error);
  Window window{supervisor_.world.now(), error ? 0 : bytes, {}};
  for (const auto& process : supervisor_.processes.all) {
    if (process->program == process.get()) window.before[process->index] = process->load;
  }
  return window;
}

std::vector<Watchdog::Share> Watchdog::shares_in(const Window& window) const {
  std::vector<Share> shares;
  for (const auto& process : supervisor_.processes.all) {
    if (process->program != process.get() || process->ended) continue;
    const auto found = window.before.find(process->index);
    const ProgramLoad before = found == window.before.end() ? ProgramLoad() : found->second;
    const ProgramLoad& now = process->load;
    shares.push_back({process.get(),
                      {now.calls - before.calls, now.messages - before.messages,
                       now.real_time - before.real_time}});
  }
  return shares;
}

std::string Watchdog::describe(const Window& window, bool by_real_time) const {
  constexpr std::size_t kMaxNamed = 3;
  constexpr Duration kSlowCall = 500 * kMicrosecond;
  std::vector<Share> shares = shares_in(window);
  ProgramLoad all;
  for (const Share& share : shares) {
    all.calls += share.load.calls;
    all.messages += share.load.messages;
    all.real_time += share.load.real_time;
  }
  const bool computes =
      by_real_time && all.real_time > static_cast<Duration>(all.calls) * kSlowCall;
  const bool talks = !computes && 20 * all.messages > all.calls;
  const auto amount = [&](const ProgramLoad& load) {
    if (computes) return static_cast<std::uint64_t>(load.real_time);
    return talks ? load.messages : load.calls;
  };
  std::uint64_t most = 0;
  for (const Share& share : shares) most = std::max(most, amount(share.load));
  std::erase_if(shares, [&](const Share& share) { return 4 * amount(share.load) < most; });
  std::vector<std::string> names;
  for (std::size_t i = 0; i < std::min(shares.size(), kMaxNamed); ++i) {
    names.push_back(Supervisor::name_of(*shares[i].program));
  }
  if (shares.size() > kMaxNamed) names.push_back(fmt::format("{} more", shares.size() - kMaxNamed));
  std::string text;
  for (std::size_t i = 0; i < names.size(); ++i) {
    text += (i == 0 ? "" : i + 1 == names.size() ? " and " : ", ") + names[i];
  }
  const bool is_one = names.size() == 1;
  if (computes) return text + (is_one ? " computes" : " compute") + ", with few system calls";
  const char* const done = !talks ? "made" : is_one ? "sent" : "exchanged";
  return fmt::format("{} {} {} {} {} in {:.2f} s", text, is_one ? "has" : "have", done,
                     in_thousands(amount(all)), talks ? "messages" : "system calls",
                     to_seconds(supervisor_.world.now() - window.begun));
}

}  // namespace faultline::virtual_time
