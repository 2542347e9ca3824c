// PlainGuide knows only the model's step, and tries operations in the order of their invocations,
// as Porcupine does. That order matters where operations time out. It spends each of them at the
// first place where it does no harm, such as an append right before a put. The searches in
// linearizability/ save them instead, and so have ever more of them to try at each dead end.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>

#include "checkers/guided/guide.hpp"

namespace faultline::guided {

class PlainGuide : public Guide {
 public:
  PlainGuide(const ObjectHistory& object, const Model& model);  // Both must outlive it.

  std::optional<Fingerprint> look(const Pending& pending) override;
  Move judge(std::uint32_t op, const Pending& pending) override;
  void take(std::uint32_t op) override;
  void undo(std::uint32_t) override { path_.pop_back(); }
  std::size_t memory_bytes() const override { return bytes_; }

 protected:
  const Value& state() const { return states_[path_.back()]; }

 private:
  std::uint32_t number_of(Value state);

  const ObjectHistory& object_;
  const Model& model_;
  std::vector<bool> pure_;
  std::vector<Value> states_;
  boost::unordered_flat_map<Value, std::uint32_t> numbers_;
  std::vector<std::uint32_t> path_;  // The last state is kNone after an illegal step.
  std::size_t bytes_ = 0;
};

}  // namespace faultline::guided
