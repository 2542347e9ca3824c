#include "harness/core/node.hpp"

#include <fmt/format.h>

#include <atomic>
#include <charconv>

#include "harness/core/node_numbering.hpp"

namespace faultline {
namespace {

std::atomic<int> number_of_first_node = 1;

}  // namespace

int first_node_number() {
  return number_of_first_node.load(std::memory_order_relaxed);
}

void set_first_node_number(int number) {
  number_of_first_node.store(number, std::memory_order_relaxed);
}

std::string node_name(NodeId node) {
  return node == kClients ? "clients" : fmt::format("n{}", node + first_node_number());
}

std::optional<NodeId> node_named(std::string_view name) {
  if (!name.starts_with('n')) return std::nullopt;
  NodeId number = 0;
  const char* const end = name.data() + name.size();
  const auto read = std::from_chars(name.data() + 1, end, number);
  if (read.ec != std::errc() || read.ptr != end || number < first_node_number()) {
    return std::nullopt;
  }
  return number - first_node_number();
}

}  // namespace faultline
