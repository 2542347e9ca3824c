// TwinOutcome: what came of repeating the calls of a run on a healthy twin. A plain value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace faultline {

struct TwinOutcome {
  std::int64_t calls = 0;
  std::int64_t checked = 0;               // So many of them, from the first on, have an order.
  std::int64_t runs = 0;                  // of the twin
  std::vector<std::string> varying = {};  // These fields differ between twins.
  std::string doubt = {};                 // It says why the check has given up.
  // If no order gives the answers, the rest describes that.
  std::string reason = {};
  std::string field = {};  // "getQueue /jobs"
  std::string text = {};
  std::vector<std::size_t> events = {};
};

}  // namespace faultline
