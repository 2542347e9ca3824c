// ClockPages: the time of the virtual world, in memory that all of its programs share, with the
// code by which they read it: a reading costs no stop. Owns the file behind it; one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "harness/core/time.hpp"
#include "harness/environments/virtual/loading/known_answers.hpp"

namespace faultline::virtual_time {

// Where the pages lie in every program: the clock of all, the code, the clock of its host.
// Sanitizers claim most addresses. All of them leave this range to position-independent programs,
// which the kernel loads a little higher.
inline constexpr std::uint64_t kClockAddress = 0x5550'0000'0000;
inline constexpr std::size_t kPage = 4096;
inline constexpr std::uint64_t kKnownAddress = kClockAddress + 3 * kPage;  // KnownAnswers
inline constexpr std::uint64_t kErrandAddress = kClockAddress + kPage + kPage / 2;  // of Errands
inline constexpr Duration kReading = 50;  // what it takes to read the time
inline constexpr Time kTimeOfDay = 1'767'225'600 * kSecond;  // 2026-01-01, when the run begins
inline constexpr Time kMinUptime = 100 * kSecond;            // of a host, when the run begins

inline constexpr int kMaxReadings = 200;  // of the time, without another stop

// Returns how many times longer than kReading a reading takes, after which so many are left. Two in
// thirteen take 2 us, as if an interrupt had come. Otherwise a loop that doubles its work until the
// clock shows a microsecond for it would never end, since work takes no time.
constexpr std::uint8_t slowness_of_reading(std::uint8_t left) {
  constexpr int kPeriod = 13;  // A prime, so that a loop does not always get the quick ones.
  return (kMaxReadings - left) % kPeriod >= kPeriod - 2 ? 40 : 1;
}

// Returns whether the address is in code of ours, which only one thread at a time may be in.
constexpr bool is_our_code(std::uint64_t address) {
  return address - kClockAddress < (1 << 24);
}

// The clock of the whole world. Each reading moves it on by `step` or a multiple of it, so that
// loops that wait for it end. The reader must let others run when `readings_left` are used up.
struct WorldClock {
  Time now;
  Duration step;
  std::int64_t readings_left;
};

// By which of a host's clocks a time is meant.
enum class Dial : std::uint8_t { uptime, time_of_day };

// How a host's own clocks follow it: own_base + (now - world_base) * permille / 1000.
struct HostClock {
  Time world_base;
  Time own_base;
  std::int64_t permille;
  Duration wall;  // the time of day is so much later

  // Returns the clock of a host that has been up for so long when the run begins.
  static HostClock with_uptime(Time uptime) { return {0, uptime, 1000, kTimeOfDay - uptime}; }

  Time own(Time now) const { return own_base + (now - world_base) * permille / 1000; }
  Time shown(Dial dial, Time now) const {
    return own(now) + (dial == Dial::time_of_day ? wall : 0);
  }
  // The first moment at which the host's clock shows `time`.
  Time world(Dial dial, Time time) const {
    const Time own = dial == Dial::time_of_day ? time - wall : time;
    return own <= own_base ? world_base
                           : world_base + ((own - own_base) * 1000 + permille - 1) / permille;
  }
  void set_rate(Time now, std::int64_t rate) {
    own_base = own(now);
    world_base = now;
    permille = rate;
  }
};

class ClockPages {
 public:
  // For that many hosts; the file is made at `path`. Throws std::system_error.
  ClockPages(std::string path, std::size_t hosts);
  ~ClockPages();
  ClockPages(const ClockPages&) = delete;
  ClockPages& operator=(const ClockPages&) = delete;

  WorldClock& world() const { return *reinterpret_cast<WorldClock*>(pages_); }
  HostClock& host(std::size_t index) const {
    return *reinterpret_cast<HostClock*>(pages_ + offset_of(index));
  }
  KnownAnswers& answers() const {
    return *reinterpret_cast<KnownAnswers*>(pages_ + offset_of_answers());
  }
  // KnownAnswers and the code that uses them.
  std::size_t offset_of_answers() const { return size_ - kAnswersSize - kCodeSize; }
  static constexpr std::size_t kAnswersSize = (sizeof(KnownAnswers) + kPage - 1) / kPage * kPage;
  static constexpr std::size_t kCodeSize = 3 * kPage;
  static constexpr std::uint64_t kCodeAddress = kKnownAddress + kAnswersSize;
  Duration ahead(std::size_t index) const;  // of the true time of day
  static std::size_t offset_of(std::size_t host) { return (2 + host) * kPage; }
  const std::string& path() const { return path_; }
  // Returns where we have what programs have at this address, in the first two pages.
  char* at(std::uint64_t address) const { return pages_ + (address - kClockAddress); }
  // Maps the file that has the path now in the same place. Throws std::system_error.
  void map_again();

 private:
  std::string path_;
  std::size_t size_;
  char* pages_;
};

// The functions of the vDSO, which programs call instead of the kernel, and what to jump to
// instead.
struct ClockFunction {
  const char* name;
  std::uint64_t address;
};
const ClockFunction* clock_functions();  // ends with one without a name

}  // namespace faultline::virtual_time
