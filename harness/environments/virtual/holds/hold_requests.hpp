// Both ends of the controller's requests about holds.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "harness/core/hold.hpp"

namespace faultline::virtual_time {

class Supervisor;

class RequestedHolds : public HoldPower {
 private:
  void hold_thread(const Hold& hold, const std::vector<NodeId>& nodes) override;
  void start_holds(const std::vector<NodeId>& nodes) override;
  void stop_holds() override;
  std::vector<Hold> take_holds() override;

  bool has_asked_ = false;  // A run without holds need not look for any.
};

nlohmann::json answer_about_holds(Supervisor& supervisor, const nlohmann::json& request);

}  // namespace faultline::virtual_time
