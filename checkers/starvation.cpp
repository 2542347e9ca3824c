#include "checkers/starvation.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace faultline {

Starvation::Starvation(const History& history) {
  for (const Op& op : history) {
    if (op.type != OpType::info) continue;
    if (const auto mark = StarvedMark::of(op)) marks_.push_back(*mark);
  }
}

Duration Starvation::between(Time from, Time to) const {
  Duration lost = 0;
  for (const StarvedMark& mark : marks_) {
    const Duration common = std::min(to, mark.to) - std::max(from, mark.from);
    lost += std::clamp<Duration>(mark.waited, 0, std::max<Duration>(common, 0));
  }
  return std::min(lost, std::max<Duration>(to - from, 0));
}

std::string Starvation::excuse(Time from, Time to) const {
  const Duration lost = between(from, to);
  return 2 * lost < to - from || lost == 0 ? "" : told(lost);
}

std::string Starvation::told(Duration lost) {
  return fmt::format(
      "; but the machine was too busy for a verdict: for {:.1f} s of that time programs of this "
      "run waited for a processor; run fewer other programs, or test with fewer --nodes",
      to_seconds(lost));
}

}  // namespace faultline
