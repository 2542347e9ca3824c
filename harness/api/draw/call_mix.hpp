// CallMix: chooses the next call of a run. A run has its own subset of the calls, so that deletions
// do not keep every run's state small, and one broken call does not end every run.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "harness/api/draw/arguments.hpp"
#include "harness/api/draw/memory.hpp"
#include "harness/api/draw/subject.hpp"
#include "harness/api/draw/write_turns.hpp"
#include "harness/api/tested_api.hpp"
#include "harness/core/rng.hpp"

namespace faultline::api {

class CallMix {
 public:
  // Without `subset`, it has all calls. The API must have a read and a write.
  CallMix(std::shared_ptr<const TestedApi> api, std::optional<Rng> subset);

  // The mix draws an avoided call only if no other write succeeds.
  void avoid(std::size_t call);
  // The mix then has no subset, but its writes take turns. It avoids what a twin cannot check.
  void prepare_for_twin();

  // These return an invocation without a process.
  Op draw(Rng& rng) const;
  // Does the same, but writes that begin at the same time mostly are about the same thing. With a
  // twin, so are the last write under one leader and the first under the next.
  Op draw_at(Time now, Rng& rng) const;
  Op draw_write(Rng& rng) const;
  Op draw(const Call& call, Rng& rng) const;
  // Takes every event, in order.
  void see(const Op& event);
  const TestedApi& api() const { return *api_; }
  const Memory& memory() const { return memory_; }

 private:
  struct Odds {
    std::uint32_t weight = 0;
    int misses = 0;  // since its latest success
    bool is_avoided = false;
    std::int64_t successes = 0;  // of a write
    std::uint64_t turn = 0;      // Calls join the subset in this order.
  };

  struct LatestWrite {
    const Call* call;
    std::string label;
    Time time;
    Subject subject;
    bool has_new_leader = false;  // Another node has taken the lead since.
  };

  const Call& choose(bool is_read, Rng& rng) const;
  std::optional<CallOp> draw_in_turn(const Subject* rival, Rng& rng) const;
  CallOp draw_rival(Rng& rng) const;
  std::size_t position_of(const Call& call) const {
    return static_cast<std::size_t>(&call - api_->calls.data());
  }
  void see_nemesis(const Op& event);
  void see_invocation(const Op& event);
  void see_subject(const Call& call, const Json& arguments, const CallOp& done);
  // Returns whether a write has had more than its share of the successes.
  bool is_ahead(std::size_t call) const;
  void widen_subset();

  std::shared_ptr<const TestedApi> api_;
  std::vector<Odds> odds_;  // by call
  Memory memory_;
  Payloads payloads_ = Payloads::small;
  std::optional<WriteTurns> turns_;
  std::optional<LatestWrite> latest_;
  std::string leader_;
  std::map<Process, Json> drawn_;  // the arguments of the open calls, with their references
  std::int64_t invoked_ = 0;
  std::int64_t weight_of_writes_ = 0;
  std::int64_t successes_ = 0;  // of all writes
  int misses_ = 0;              // of all writes, since the latest success
};

}  // namespace faultline::api
