// Handing over: an op of the controller after which another node leads. What a node holds shows to
// clients only while it leads, so the controller has each lead once when all is healed.
#pragma once

#include <functional>

#include "harness/core/generator.hpp"
#include "harness/core/nemesis_op.hpp"
#include "harness/core/target.hpp"
#include "harness/run/own_ops/own_ops.hpp"

namespace faultline {

// kHandOver: this node is to lead.
Op hand_over_to(NodeId node);

// Whether a node had to lead decides how its failure is told (ErrorKind::left_out).
enum class Handover { required, worth_a_try };
// Adds kHandOver, whose completion says who leads now. Where the target cannot hand over, the
// leader is stopped until any other node leads. The environment and the target must outlive the
// table.
void add_handover(OwnOps& ops, Environment& environment, Target& target,
                  Handover kind = Handover::required);

class Interpreter;
struct Parts;
struct ScheduledPhase;
struct TestPlan;

// Carries out the final phase of a schedule. In a run from a seed the controller asks the nodes who
// leads before the first hand-over and after each one. Real programs in virtual time are asked at
// the same points again, since they would go on differently without these requests. All arguments
// must outlive the task.
Task<> follow_final_phase(const TestPlan& plan, const ScheduledPhase& phase, Parts& parts,
                          Interpreter& interpreter);

// Has each node lead that does not yet, and runs the final phase again under it: a node whose state
// is not that of the others shows it to clients only then. A node that cannot lead is asked once
// more when others have led, unless each attempt `is_slow`. Returns whether others led.
Task<bool> let_all_lead(Parts& parts, Interpreter& interpreter,
                        std::function<Gen(int turn)> final_phase, bool is_slow);

}  // namespace faultline
