// GuidedSearch walks through a whole history. Where it is stuck, it also walks through small parts
// around that place, which the model has loosened (Model::loosen). If one of them has no order,
// neither has the history, and that part is where the search for a core begins. Only one thread may
// use it.
#pragma once

#include "checkers/guided/walk.hpp"

namespace faultline::guided {

class GuidedSearch {
 public:
  // `object` and `model` must outlive it. It looks at parts only if `with_parts` is true.
  GuidedSearch(const ObjectHistory& object, const Model& model, std::unique_ptr<Guide> guide,
               bool with_parts);

  Progress advance(std::uint64_t steps);

  const Walk& whole() const { return whole_; }
  // If the history is invalid, this returns the operations of a part that shows it, or none.
  const std::vector<std::uint32_t>& refuted() const { return part_ops_; }
  std::uint64_t visited() const { return whole_.visited() + visited_in_parts_; }
  std::size_t memory_bytes() const;

 private:
  bool refute(std::uint64_t steps);
  void begin_part();
  std::vector<bool> ops_around_obstacle(std::uint32_t reach) const;

  const ObjectHistory& object_;
  const Model& model_;
  const bool with_parts_;
  Walk whole_;
  std::uint32_t obstacle_ = kNone;  // The parts are around it.
  std::uint32_t parts_ = 0;         // So many were begun there.
  std::vector<std::uint32_t> part_ops_;
  ObjectHistory part_history_;
  std::optional<Walk> part_;
  std::uint64_t steps_left_in_part_ = 0;
  std::uint64_t steps_until_part_ = 0;
  std::uint64_t visited_in_parts_ = 0;
};

}  // namespace faultline::guided
