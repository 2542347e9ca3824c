#include "harness/api/draw/latest_writes.hpp"

#include <algorithm>
#include <set>

#include "harness/api/draw/arguments.hpp"
#include "harness/api/draw/unused_arguments.hpp"
#include "harness/api/names.hpp"
#include "harness/core/api_driver.hpp"

namespace faultline::api {

void LatestWrites::see(const Op& event) {
  constexpr std::size_t kMaxWrites = 8;
  const std::optional<CallOp> op = CallOp::of(event);
  const Call* const call = op ? api_.find(op->name) : nullptr;
  if (call == nullptr || call->is_read) return;
  if (event.type == OpType::invoke) {
    if (std::exchange(were_read_, false)) writes_.clear();
    writes_.push_front({event.process, Subject(*call, op->arguments)});
    if (writes_.size() > kMaxWrites) writes_.pop_back();
  } else if (event.type == OpType::ok) {
    const auto write = std::ranges::find(writes_, event.process, &Write::process);
    if (write != writes_.end()) write->subject.see_answer(*op);
  }
}

std::vector<Op> LatestWrites::choose_reads(const Memory& memory, Rng& rng) {
  were_read_ = true;
  std::vector<Op> reads;
  std::set<std::string> seen;
  for (const Write& write : writes_) {
    for (const Call& call : api_.calls) {
      if (!call.is_read || call.may_wait || (!call.is_linearizable && !takes_all_)) continue;
      Json arguments = draw_arguments(api_, call, memory, rng, Optionals::none);
      // A read that names nothing, such as a list of all things, may show any write.
      const bool names_nothing = !unused_arguments(api_, call);
      if ((write.subject.aim(api_, call, arguments, rng) || names_nothing) &&
          seen.insert(call.name + json_text(arguments)).second)
        reads.push_back(invocation(f::kRead, CallOp{call.name, arguments, kUnusedLabel}.value()));
    }
  }
  rng.shuffle(reads);
  reads.resize(std::min(reads.size(), kMaxReadsOfWrites));
  return reads;
}

}  // namespace faultline::api
