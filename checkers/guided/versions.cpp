// This is the guide for a register that counts its changes. Versions only rise, so the register
// must keep one while a required operation still has to find it. If an operation found a version
// with a value that only one update writes, that update made this version.
#include <algorithm>
#include <boost/unordered/unordered_flat_set.hpp>
#include <utility>

#include "checkers/guided/guides.hpp"
#include "checkers/guided/plain.hpp"

namespace faultline::guided {
namespace {

// Each member is nothing if it is not known.
struct VersionAccess {
  Value version;  // The call found this version.
  Value value;    // It found this value.
  std::optional<Value> writes = {};
};

VersionAccess version_access(const Call& call) {
  if (call.outcome != Outcome::ok) return {};
  const Value::List parts = (call.f == f::kRead ? call.result : call.argument).items();
  if (call.f == f::kRead) return {parts[0], parts[1]};
  if (call.f == kAfterOthers) return {parts[0], {}};
  const bool is_known = parts[0].is_integer() && parts[0].integer() > INT64_MIN;
  const Value found = is_known ? Value(parts[0].integer() - 1) : Value();
  if (call.f == f::kWrite) return {found, {}, parts[1]};
  return {found, parts[1].items()[0], parts[1].items()[1]};
}

class VersionGuide final : public PlainGuide {
 public:
  VersionGuide(const ObjectHistory& object, const Model& model)
      : PlainGuide(object, model), object_(object) {
    for (const auto& op : object.ops) accesses_.push_back(version_access(object.calls[op.call]));
    allows_restarts = true;
    const auto is_loosened = [](const Call& call) { return call.f == kAfterOthers; };
    if (std::ranges::none_of(object.calls, is_loosened)) pin_writers();
    std::vector<OpLists::Entry> entries;
    for (std::uint32_t op = 0; op < size(); ++op) {
      if (tasks[op].required() && accesses_[op].version.is_integer()) entries.push_back({0, 0, op});
    }
    std::ranges::stable_sort(entries, {}, [&](auto entry) { return accesses_[entry.op].version; });
    by_version_ = {1, size(), std::move(entries)};
  }

  std::optional<Fingerprint> look(const Pending& pending) override {
    const auto print = PlainGuide::look(pending);
    if (!print) return print;
    version_ = state().items()[0];
    const std::uint32_t lowest = by_version_.first()->op;
    if (lowest == kNone || accesses_[lowest].version >= version_) return print;
    blame(lowest, pending);
    return std::nullopt;
  }

  Move judge(std::uint32_t op, const Pending& pending) override {
    const VersionAccess& access = accesses_[op];
    const Call& call = object_.call_of(op);
    if (call.f == kAfterOthers) {
      const bool only_reads = access.version == version_ && call.result == state();
      return only_reads ? Move::forced() : Move::at(tasks[op].end);
    }
    if (access.version.is_integer() && access.version != version_) return Move::refused();
    if (!access.writes) return PlainGuide::judge(op, pending);
    const std::uint32_t lowest = by_version_.first_except(0, op)->op;
    if (lowest != kNone && accesses_[lowest].version == version_) {
      blame(lowest, pending);
      return Move::refused();
    }
    if (tasks[op].required()) return Move::at(tasks[op].end);
    // A crashed cas fits few places, so it is used before a crashed write.
    return Move::as_last_resort((call.f == f::kCas ? 0 : std::uint64_t{kNone}) + size() - op);
  }

  void take(std::uint32_t op) override {
    PlainGuide::take(op);
    by_version_.remove(op);
  }

  void undo(std::uint32_t op) override {
    PlainGuide::undo(op);
    by_version_.restore(op);
  }

 private:
  void pin_writers() {
    // A value has kNone here if it has several origins.
    boost::unordered_flat_map<Value, std::uint32_t> writers = {{state().items()[1], kNone}};
    for (std::uint32_t op = 0; op < size(); ++op) {
      if (!accesses_[op].writes) continue;
      const auto [known, is_new] = writers.try_emplace(*accesses_[op].writes, op);
      if (!is_new) known->second = kNone;
    }
    for (std::uint32_t op = size(); op-- > 0;) {
      const VersionAccess& access = accesses_[op];
      if (!tasks[op].required() || access.value.is_nothing()) continue;
      const auto known = writers.find(access.value);
      if (known == writers.end() || known->second == kNone) continue;
      const std::uint32_t writer = known->second;
      sources[op].push_back(writer);
      tasks[writer].end = std::min(tasks[writer].end, tasks[op].end);
      if (accesses_[writer].version.is_nothing() && access.version > Value(INT64_MIN)) {
        accesses_[writer].version = access.version.integer() - 1;
      }
    }
  }

  const ObjectHistory& object_;
  std::vector<VersionAccess> accesses_;
  OpLists by_version_;
  Value version_;
};

}  // namespace

std::unique_ptr<Guide> guide_versions(const ObjectHistory& object, const Model& model) {
  return std::make_unique<VersionGuide>(object, model);
}

// Only calls count that tell the whole state after them. Where the next of them finds the same
// version, nothing has changed in between. A call that found a value which nothing writes is in no
// linearization, so it may stay as it is.
Loosened loosen_versions(const Value& initial, const TimedCalls& ops) {
  boost::unordered_flat_set<Value> written = {Value(), initial.items().at(1)};
  for (const TimedCall& op : ops) {
    if (op.call->f == kAfterOthers) return std::nullopt;
    written.insert(version_access(*op.call).writes.value_or(Value()));
  }
  std::vector<Call> calls;
  for (const TimedCall& op : ops) {
    if (!op.kept) continue;
    const auto [version, value, writes] = version_access(*op.call);
    if (!written.contains(value)) {
      calls.push_back(*op.call);
    } else if (version.is_nothing() || (!writes && value.is_nothing())) {
      calls.push_back(unanswered());
    } else {
      calls.push_back({kAfterOthers, Value::List{version, value},
                       Value::List{version.integer() + (writes ? 1 : 0), writes.value_or(value)}});
    }
  }
  return calls;
}

}  // namespace faultline::guided
