// ApiDriver: all that the controller and the player know of the workload `api`, which harness/api
// implements. A run has one. On the run's event loop.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/core/client.hpp"
#include "harness/core/generator.hpp"
#include "harness/core/node.hpp"

namespace faultline {

inline constexpr const char* kApiWorkload = "api";

// Its value is [name, arguments as JSON, label]; see harness/api/call_op.hpp.
inline const Symbol kApiCall = Symbol::of("call");
// A call fails with this error if the system has refused it by its rules.
inline const Symbol kRefusedCall = Symbol::of("refused-call");
// This operation of the controller compares the answers of the reads. Its value begins with one of
// kOccasions, which says what is done to the cluster between two rounds of reads.
inline const Symbol kCompareAnswers = Symbol::of("compare-answers");
inline constexpr const char* kOccasions = "nodes leaders restart snapshot errors twin";
// This occasion only repeats the writes that have worked before a fault, and now get errors.
inline constexpr const char* kErrorsOccasion = "errors";
// This occasion compares nothing at once. After the run, a healthy twin repeats the calls before
// it.
inline constexpr const char* kTwinOccasion = "twin";
// A step `read` of such a run sends at most so many calls to a node, all at once.
inline constexpr std::size_t kMaxReadsOfWrites = 12;

// These are the kinds of its findings.
inline constexpr const char* kDifferentAnswers = "different-answers";
inline constexpr const char* kUnansweredCall = "unanswered-call";
inline constexpr const char* kFailingCall = "failing-call";
inline constexpr const char* kUnexplainedAnswer = "unexplained-answer";
// This fact of its check has [name, successes, attempts] for each call.
inline constexpr const char* kCallCounts = "api_calls";

inline std::string occasion_of(const Op& comparison) {
  const Value::List parts = comparison.value.items();
  return !parts.empty() && parts.front().is_text() ? parts.front().text() : "nodes";
}

inline bool is_twin_mark(const Op& event) {
  return event.is_nemesis() && event.f == kCompareAnswers && occasion_of(event) == kTwinOccasion;
}
// Such a mark ends with this value if no earlier write can take effect any more.
inline Value settled_mark() {
  return Value::List{kTwinOccasion, 1};
}

class ApiDriver {
 public:
  virtual ~ApiDriver() = default;
  // Returns a client, which refers to the driver.
  virtual std::unique_ptr<Client> connect(NodeId node) = 0;
  // Takes every event of the run, in order.
  virtual void see(const Op& event) = 0;
  // Returns why a call or a comparison could never be carried out, or an empty text.
  virtual std::string objection(const Op& op) const = 0;
  // Carries out kCompareAnswers.
  virtual Task<Op> compare(Op op) = 0;
  // Returns the reads that show what the latest writes have done. They have no process yet.
  virtual std::vector<Op> reads_of_latest_writes(Rng& rng) = 0;
  // Returns the operations with which a run ends, once all faults are healed.
  virtual Gen last_comparisons() = 0;
};

}  // namespace faultline
