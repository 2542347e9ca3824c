#include "checkers/accesses.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/core/invocation_flags.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

constexpr std::uint32_t kFirstLine = 2;  // of a stored history the first is its header

OpResult<void> add_write(const History& history, const Operation& operation, KeyAccesses& into) {
  const Op& op = history[operation.invocation];
  const std::uint32_t at = operation.invocation;
  if (!op.value.is_integer()) {
    return OpError{at,
                   fmt::format("{}s {}, expected an integer", op.f.name(), op.value.to_string())};
  }
  const std::int64_t value = op.value.integer();
  if (into.written.contains(value) || into.failed.contains(value)) {
    return OpError{
        at, fmt::format("{0}s {1} for the second time: it would be ambiguous which {0} a read saw",
                        op.f.name(), value)};
  }
  const bool open = operation.completion == Operation::kOpen;
  const OpType type = open ? OpType::info : history[operation.completion].type;
  if (type == OpType::fail) {
    into.failed.emplace(value, at);
    return {};
  }
  const bool ok = type == OpType::ok;
  into.written.emplace(value, into.writes.size());
  into.writes.push_back({op.process, at, ok ? operation.completion : Access::kOpen, {value}});
  return {};
}

OpResult<void> add_read(const History& history, const Operation& operation, KeyAccesses& into) {
  if (operation.completion == Operation::kOpen) return {};
  const Op& op = history[operation.completion];
  if (op.type != OpType::ok) return {};
  Access read{op.process, operation.invocation, operation.completion, {}};
  for (const Value& value : op.value.items()) {
    if (!value.is_integer()) {
      return OpError{operation.completion,
                     fmt::format("reads {}, expected nil, an integer or a list of integers",
                                 op.value.to_string())};
    }
    read.values.push_back(value.integer());
  }
  std::ranges::sort(read.values);
  into.reads.push_back(std::move(read));
  return {};
}

}  // namespace

OpResult<std::vector<KeyAccesses>> read_accesses(const History& history, Symbol write) {
  const auto partitions = split_by_key(history);
  if (!partitions) return partitions.error();
  std::vector<KeyAccesses> all;
  for (const Partition& partition : *partitions) {
    KeyAccesses& accesses = all.emplace_back();
    accesses.key = partition.key;
    accesses.write = write;
    for (const Operation& operation : partition.operations) {
      const Op& op = history[operation.invocation];
      OpResult<void> added;
      if (op.f == write) {
        added = add_write(history, operation, accesses);
      } else if (op.f == f::kRead) {
        added = add_read(history, operation, accesses);
      } else {
        added = OpError{operation.invocation, fmt::format("is a {}, expected read or {}",
                                                          printable(op.f.name()), write.name())};
      }
      if (!added) return added.error();
    }
  }
  return all;
}

std::optional<std::string> thin_air(const KeyAccesses& accesses, const Access& read) {
  const bool adds = accesses.write == f::kAdd;
  for (const std::int64_t value : read.values) {
    if (const auto found = accesses.written.find(value); found != accesses.written.end()) {
      if (accesses.writes[found->second].invoked < read.returned) continue;
      return fmt::format("process {} read {}, which was {} only later", read.process, value,
                         adds ? "added" : "written");
    }
    if (accesses.failed.contains(value)) {
      return fmt::format("process {} read {}, though the {} of it failed", read.process, value,
                         accesses.write.name());
    }
    return fmt::format("process {} read {}, which nobody {}", read.process, value,
                       adds ? "added" : "wrote");
  }
  return std::nullopt;
}

std::vector<Sighting> sightings(const KeyAccesses& accesses) {
  std::vector<Sighting> all;
  for (const Access& read : accesses.reads) all.push_back({read.returned, &read, false});
  for (const Access& write : accesses.writes) all.push_back({write.invoked, &write, true});
  std::ranges::sort(all, {}, &Sighting::at);
  return all;
}

std::string shown(const std::vector<std::int64_t>& values) {
  if (values.empty()) return "nil";
  if (values.size() == 1) return std::to_string(values.front());
  return fmt::format("[{}]", fmt::join(values, " "));
}

std::optional<Time> quiet_since(const History& history, Symbol write) {
  std::optional<Time> healed;
  Time written = 0;
  for (const Op& op : history) {
    if (op.is_nemesis() && op.f == f::kHealed && op.type == OpType::info) healed = op.time;
    if (!op.is_nemesis() && op.f == write) written = op.time;
  }
  if (!healed) return std::nullopt;
  return std::max(*healed, written);
}

bool is_final_read(const Op& invoked, Time settled) {
  return invoked.time >= settled || invoked.error == kFinalRead;
}

std::string of_key(const Value& key) {
  return key.is_nothing() ? "" : fmt::format("key {}: ", key.to_string());
}

std::string event_line(const History& history, std::uint32_t index, const Labels& labels) {
  constexpr std::size_t kNumberWidth = 7;
  const std::string stored = std::to_string(index + kFirstLine);
  const std::string padding(kNumberWidth - std::min(stored.size(), kNumberWidth), ' ');
  return fmt::format("  line {}{} {:9.3f} s  {}\n",
                     labels.lines.empty() ? stored : std::to_string(labels.lines[index]), padding,
                     to_seconds(history[index].time), to_string(history[index]));
}

std::string event_lines(const History& history, std::vector<std::uint32_t> events,
                        const Labels& labels) {
  std::ranges::sort(events);
  events.erase(std::unique(events.begin(), events.end()), events.end());
  std::string text;
  for (const std::uint32_t event : events) text += event_line(history, event, labels);
  return text;
}

}  // namespace faultline
