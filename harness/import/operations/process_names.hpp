// ProcessNames: numbers for the processes of a history that have names, "client-a". One thread.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <string_view>

#include "harness/store/recorded_history.hpp"

namespace faultline::formats {

class ProcessNames {
 public:
  static constexpr std::size_t kMostNoted = 5;

  // A number for the time being; not for "nemesis".
  Process of(std::string_view name);
  // Returns such a number for a further process of a client.
  Process unnamed() { return next_++; }
  // Is told of those that have a number.
  void see(Process numbered) { greatest_ = std::max(greatest_, numbered); }

  // Numbers the named ones behind the others, in the order of the history, and says so of the first
  // few.
  void finish(RecordedHistory& history) const;

 private:
  static constexpr Process kFirst = 900'000'000;

  std::map<std::string, Process, std::less<>> names_;
  Process next_ = kFirst;
  Process greatest_ = -1;
};

}  // namespace faultline::formats
