// Inspection: what a node of our own tells whoever asks it what it holds, beside what clients and
// operators ask. Its binary form is told from that of a kv::Command by its first byte.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "harness/core/target.hpp"

namespace faultline {

bool is_inspection(std::string_view request);
Bytes encode(const Holdings& holdings);

// Asks hosted nodes. The environment must host nodes, and outlive it.
std::unique_ptr<ContentsPower> make_hosted_contents(Environment& environment);

}  // namespace faultline
