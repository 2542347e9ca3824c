// The controller's requests about single messages, and the supervisor's answers to them.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "harness/core/protocol/message_power.hpp"

namespace faultline::virtual_time {

struct Process;
class Supervisor;

// This is the controller's side.
class RequestedMessages : public MessagePower {
 public:
  void set_message_rules(const std::vector<MessageRule>& rules) override;
  MessageCounts message_counts() override;
  std::vector<SeenMessage> take_messages() override;
  std::optional<Leader> shown_leader() override;
  std::optional<ProtocolReport> protocol_report() override { return ask_for_report(false); }
  std::optional<ProtocolReport> interim_report() override { return ask_for_report(true); }

 protected:
  // Has the supervisor write to the descriptor at the next message. Returns false if it refuses.
  static bool ring_at_next_count(int bell);

 private:
  static std::optional<ProtocolReport> ask_for_report(bool is_interim);
};

nlohmann::json answer_about_messages(Supervisor& supervisor, Process& controller,
                                     const nlohmann::json& request);

}  // namespace faultline::virtual_time
