// message: holds back or drops the messages between nodes that some rules name. Only scenarios and
// schedules give it rules; it proposes nothing.
#pragma once

#include "nemeses/context.hpp"

namespace faultline {

// The value of start-messages is the list of all rules that hold from then on, as in
// ["drop all n1>n2 first 2", "hold vote n3>n2"]. The op stop-messages removes all of them. Returns
// an error if the environment has no MessagePower.
Result<std::unique_ptr<Nemesis>> make_message(const NemesisContext& context);

}  // namespace faultline
