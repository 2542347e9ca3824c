#include "harness/import/operations/process_names.hpp"

#include <fmt/format.h>

#include <boost/unordered/unordered_flat_map.hpp>

#include "harness/store/source.hpp"

namespace faultline::formats {

Process ProcessNames::of(std::string_view name) {
  const auto known = names_.find(name);
  if (known != names_.end()) return known->second;
  return names_.emplace(std::string(name), unnamed()).first->second;
}

void ProcessNames::finish(RecordedHistory& history) const {
  if (next_ == kFirst) return;
  boost::unordered_flat_map<Process, Process> numbers;
  Process next = greatest_ + 1;
  for (Op& op : history.ops) {
    if (op.process < kFirst) continue;
    const auto [number, is_new] = numbers.try_emplace(op.process, next);
    if (is_new) ++next;
    op.process = number->second;
  }
  const auto number_of = [&](Process process) {
    const auto known = numbers.find(process);
    return known == numbers.end() ? process : known->second;
  };
  std::map<Process, Process> clients;
  for (const auto& [further, client] : history.clients) {
    clients.emplace(number_of(further), number_of(client));
  }
  history.clients = std::move(clients);
  if (names_.empty()) return;
  std::string shown;
  std::size_t count = 0;
  for (const auto& [name, number] : names_) {
    const auto known = numbers.find(number);
    if (known == numbers.end()) continue;
    history.process_names.emplace(known->second, excerpt(name));
    if (count++ >= kMostNoted) continue;
    shown += fmt::format("{}{} is {}", shown.empty() ? "" : ", ", excerpt(name), known->second);
  }
  history.notes.push_back(fmt::format("processes are named in the file, and numbered here: {}{}",
                                      shown, count > kMostNoted ? ", ..." : ""));
}

}  // namespace faultline::formats
