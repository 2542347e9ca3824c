// The flags by which machines that are reached over SSH are named, and what they make of a plan.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "harness/plan/plan.hpp"

namespace faultline {

// Holds the text that was typed behind each flag, if the flag was given.
using TypedTexts = std::map<std::string, std::optional<std::string>, std::less<>>;

// The first of these flags that was given. Empty: none was, and --env need not be ssh.
const char* first_machine_option(const TypedTexts& texts);

// Chooses the machines for --env ssh, which are the nodes: --nodes gives their names, or how many
// of the file are used. Throws UsageError.
void choose_machines(const TypedTexts& texts, TestPlan& plan);

}  // namespace faultline
