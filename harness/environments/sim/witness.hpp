// Witness: hears what all nodes of a simulated cluster claim, and compares it with what they
// promise together (Promise in harness/core/node.hpp). No node could: it sees itself alone. One
// thread; changes nothing in the run.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "harness/core/environment.hpp"
#include "harness/core/node.hpp"

namespace faultline::sim {

class Witness {
 public:
  // With a clock it also prints every breach of a promise to standard error, with its time.
  explicit Witness(int nodes, const Clock* clock = nullptr)
      : nodes_(static_cast<std::size_t>(nodes)), clock_(clock) {}

  // `node` claims that, and others may rely on it by now.
  void hear(NodeId node, Claim claim);

  // A node takes up that request, which may ask for all that is decided by now.
  void ask(RequestId request) { asked_[request] = decided_; }

  // The last place in that order.
  std::uint64_t decided() const { return decided_; }

  // Those found since the last call; of each promise the first time that it was broken.
  std::vector<BrokenPromise> take() { return std::exchange(broken_, {}); }

 private:
  struct Said {
    NodeId by;
    Bytes what;
    std::uint64_t number;
  };
  using BySubject = std::unordered_map<std::uint64_t, Said>;  // never iterated
  struct Record {
    const Promise* promise;
    std::vector<BySubject> said;  // by node; what all must agree on is the first one's
    bool broken = false;
  };

  Record& record_of(const Promise& promise);
  void compare(Record& record, const Said& before, const Said& now, std::uint64_t subject);
  void count(Record& record, NodeId node, const Claim& claim);
  void look_back(Record& record, NodeId node, const Claim& claim);
  void look_round(Record& record, NodeId node, const Claim& claim);
  void note(Record& record, std::string how);

  const std::size_t nodes_;
  const Clock* const clock_;
  std::deque<Record> records_;  // a handful; they stay where they are
  std::uint64_t decided_ = 0;
  std::unordered_map<RequestId, std::uint64_t> asked_;  // and what was decided then
  std::vector<BrokenPromise> broken_;
};

}  // namespace faultline::sim
