// The process of the nemesis, as the tests of the controller's own operations need it.
#pragma once

#include <memory>
#include <utility>

#include "harness/run/own_ops/own_ops.hpp"
#include "nemeses/compose.hpp"
#include "tests/nemeses/recording.hpp"

namespace faultline {

struct NemesisProcess {
  std::unique_ptr<Nemesis> nemesis = compose_nemeses({});
  OwnOps ops = {};

  Task<> invoke(Op& op) const { op = co_await ops.invoke(*nemesis, op); }
};

inline Op carry_out(Environment& environment, const NemesisProcess& process, Op op) {
  op.process = kNemesis;
  environment.run(process.invoke(op));
  return op;
}

}  // namespace faultline
