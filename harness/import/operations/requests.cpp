#include "harness/import/operations/requests.hpp"

#include <algorithm>
#include <boost/container_hash/hash.hpp>

#include "harness/import/operations/parts.hpp"
#include "harness/import/schema/time_names.hpp"

namespace faultline::formats {

Op call_of(Process process, const History& before) {
  constexpr std::size_t kMaxDistance = 10'000;
  const auto last = before.size() > kMaxDistance ? before.rbegin() + kMaxDistance : before.rend();
  const auto call =
      std::find_if(before.rbegin(), last, [&](const Op& op) { return op.process == process; });
  return call == last ? Op() : *call;
}

bool are_events_paired(const History& ops) {
  boost::unordered_flat_map<Process, Symbol> open;
  return std::ranges::all_of(ops, [&](const Op& op) {
    if (op.is_nemesis()) return true;
    const auto [call, is_new] = open.try_emplace(op.process, op.f);
    if (op.type == OpType::invoke) return is_new;
    const bool fits = !is_new && (op.f.empty() || op.f == call->second);
    open.erase(call);
    return fits;
  });
}

bool OpenCalls::pair(const Parts& parts, Op& op, ProcessNames& processes,
                     RecordedHistory& history) {
  if (parts[Role::id] == nullptr) return false;
  const std::string id(parts[Role::id]->spelling());
  const Process client = op.process;
  const bool has_client = parts[Role::process] != nullptr;
  const auto [begin, end] = calls_.equal_range(id);
  // A return without a client must have an id that only one call has.
  const auto call =
      std::find_if(begin, end, [&, is_alone = std::distance(begin, end) == 1](const auto& open) {
        return has_client ? history.client_of(open.second.process) == client
                          : is_alone || op.type == OpType::invoke;
      });
  if (op.type != OpType::invoke) {
    if (call == end || (!op.f.empty() && op.f != call->second.f)) return false;
    op.process = call->second.process;
    if (op.key.is_nothing()) op.key = call->second.key;
    if (op.type != OpType::info) idle_[history.client_of(op.process)].push_back(op.process);
    calls_.erase(call);
    return true;
  }
  if (call != end &&
      (op.f != call->second.f || op.key != call->second.key || op.value != call->second.value))
    return false;
  history.clients_are_told = history.clients_are_told && has_client;
  std::vector<Process>& idle = idle_.try_emplace(client, 1, client).first->second;
  if (idle.empty()) history.clients[idle.emplace_back(processes.unnamed())] = client;
  op.process = idle.back();
  idle.pop_back();
  calls_.emplace(id, op);
  return true;
}

void RequestId::see_call(const Edn& value, const Parts& parts, const Op& op, bool is_read,
                         std::uint32_t line) {
  constexpr std::size_t kMaxRemembered = 1 << 16;
  if (!scopes_[0].is_id && !scopes_[1].is_id) return;
  std::size_t id = value.value().hash();
  std::size_t asked = op.f.id();
  boost::hash_combine(asked, op.key);
  if (!is_read && parts[Role::value] != nullptr)
    boost::hash_combine(asked, parts[Role::value]->value());
  for (Scope& scope : scopes_) {
    if (scope.firsts.size() == kMaxRemembered) scope.firsts.clear();
    const auto [first, is_new] = scope.firsts.try_emplace(id, asked, line);
    const auto [first_asked, first_line] = first->second;
    scope.is_id = scope.is_id && first_asked == asked;
    if (scope.is_id && !is_new)
      scope.retries.insert({{first_line, first_line}, {line, first_line}});
    if (parts[Role::process] != nullptr) boost::hash_combine(id, parts[Role::process]->spelling());
  }
  values_ = std::max(values_, scopes_[0].firsts.size());
  is_plausible_ = is_plausible_ || op.type == OpType::info || is_token(value.spelling());
}

void RequestId::finish(const std::string& name, RecordedHistory& history) const {
  const auto* const scope = std::ranges::find(scopes_, true, &Scope::is_id);
  if (scope == scopes_.end()) return;
  // In a short history, even a constant may repeat only where a client asks for the same again.
  const std::vector<std::string> words = words_in(name);
  const std::string last = words.empty() ? "" : words.back();
  const bool is_likely = values_ > (is_plausible_ || last.ends_with("id") ? 1 : 2) || last == "id";
  auto& lines = history.retries[name];
  if (is_likely) lines = scope->retries;
}

}  // namespace faultline::formats
