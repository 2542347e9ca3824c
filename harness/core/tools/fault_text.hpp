// Describes faults of links between nodes in words. Pure functions.
#pragma once

#include <optional>
#include <string>

#include "harness/core/op.hpp"

namespace faultline {

// "partition between n1 and n2 n3", "partition from n1 to n2 n3" (one way only), "packet loss 20%
// between clients and n1"; where the links make no such groups "partition bridge n1>n3 ...". Of a
// fault whose value has no links nothing. Rules about messages read "hold vote-reply from n1 to
// n2; drop all messages between n1 and n3". Printable.
std::optional<std::string> told_by_links(const Op& fault);

}  // namespace faultline
