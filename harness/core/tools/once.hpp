// once(): computes a short text only once for this process and all of its forks. Each run of a
// search is a fork, and would otherwise install the target, ask its version and hash its files
// again. One thread.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace faultline {

// A process calls this before it forks. Otherwise each fork may get a memory of its own.
void share_once_with_forks();

// Returns what `make` has returned for this key before, or else calls it. Other processes that ask
// for the same key meanwhile wait. A nullopt, or a text of more than 119 bytes, is not remembered.
std::optional<std::string> once(std::string_view key,
                                const std::function<std::optional<std::string>()>& make);

}  // namespace faultline
