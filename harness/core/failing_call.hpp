// FailingCall: a write of an API that has worked before a fault, and keeps getting errors such as
// 500. The comparison `errors` ends with the value [occasion, list of those]. A plain value.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "harness/core/api_driver.hpp"

namespace faultline {

struct FailingCall {
  std::string name;
  std::string arguments;        // as they were sent
  std::string drawn_arguments;  // with their references
  std::string node;
  std::string reason;

  Value value() const { return Value::List{name, arguments, drawn_arguments, node, reason}; }

  static std::vector<FailingCall> in(const Op& event) {
    std::vector<FailingCall> all;
    if (event.f != kCompareAnswers || occasion_of(event) != kErrorsOccasion) return all;
    const Value::List calls = event.value.items().back().items();
    for (const Value& one : calls) {
      const Value::List parts = one.items();
      if (parts.size() != 5 || !std::ranges::all_of(parts, &Value::is_text)) continue;
      all.push_back(
          {parts[0].text(), parts[1].text(), parts[2].text(), parts[3].text(), parts[4].text()});
    }
    return all;
  }
};

// What twins have made of a failing call at this position of the history.
struct TriedCall {
  std::size_t event = 0;
  std::string name;
  bool works = false;  // If not, a twin has had an error for it, too.
};

}  // namespace faultline
