// What an answer of etcd, or none, says about an op: ok, fail or info, by the rule in op.hpp.
//
// Fail only where etcd's sources (3.4 to 3.6) show that the op cannot have had an effect; whatever
// is not known for certain is info, and of a read fail, as it has no effect. A pure function.
#pragma once

#include "harness/core/op.hpp"
#include "targets/engine/http_connection.hpp"

namespace faultline::etcd {

struct Judgement {
  Op completion;
  // It had no effect, and another node, or the same one a little later, may carry it out.
  bool ask_again = false;
};

// `op` is an invocation for which request_of() has a request.
Judgement judge(const Op& op, const HttpAnswer& answer);

// The same for an op of any object, if etcd did not answer that it was done (status 200).
// `is_read`: the op can change nothing.
Judgement judge_failure(const Op& op, bool is_read, const HttpAnswer& answer);
// If it did, but the answer makes no sense.
Judgement judge_malformed(const Op& op, bool is_read);

}  // namespace faultline::etcd
