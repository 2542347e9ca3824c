// A Guide is how a model tells the search what the answers in one history reveal. It keeps the
// state of the object while the search (walk.hpp) appends operations to an order and takes them
// back. Operations that are not in the order yet are pending. Only one thread may use a guide.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checkers/guided/op_lists.hpp"
#include "checkers/linearizability/object_history.hpp"

namespace faultline {
namespace guided {

// These 128 bits stand for a set of numbers (Zobrist 1970). The odds that two of a billion sets
// share them are below 1 in 10^20.
struct Fingerprint {
  std::uint64_t low = 0;
  std::uint64_t high = 0;

  // Adds the number to the set, or removes it. Numbers of different domains are unrelated.
  Fingerprint& toggle(std::uint64_t number, std::uint64_t domain = 0) {
    low ^= mix(mix(number) + 2 * domain);
    high ^= mix(mix(number) + 2 * domain + 1);
    return *this;
  }
  friend bool operator==(const Fingerprint&, const Fingerprint&) = default;
  friend std::size_t hash_value(const Fingerprint& print) { return print.low; }

 private:
  static std::uint64_t mix(std::uint64_t x) {  // This is SplitMix64.
    x += 0x9e3779b97f4a7c15ULL;
    x = (x ^ (x >> 30)) * 0xbf58476d1ce4e5b9ULL;
    x = (x ^ (x >> 27)) * 0x94d049bb133111ebULL;
    return x ^ (x >> 31);
  }
};

// A guide answers with a Move whether an operation may come next. If the order can be completed at
// all, that must be possible with any forced operation, and with one of those that are not refused.
struct Move {
  enum class Is : std::uint8_t { refused, possible, forced };
  static constexpr std::uint64_t kLastResort = std::uint64_t{1} << 62;
  Is is = Is::refused;
  std::uint64_t cost = 0;  // The cheapest move is tried first. Most costs are deadlines.

  static Move refused() { return {}; }
  static Move forced() { return {Is::forced}; }
  static Move at(std::uint64_t cost) { return {Is::possible, cost}; }
  static Move as_last_resort(std::uint64_t cost) { return at(cost + kLastResort); }
};

// These are the pending operations that must happen.
struct Pending {
  OpLists by_begin;
  OpLists by_end;
  // An operation is open if it begins before this time, and only open ones may come next.
  std::uint32_t due() const { return by_end.first()->time; }
};

}  // namespace guided

class Guide {
 public:
  // The constructor of a guide may sharpen what was recorded of each operation.
  struct Task {
    std::uint32_t begin = 0;
    std::uint32_t end = guided::kNone;
    // Operations of one kind can swap places. Kinds are numbers up to twice that of operations.
    std::uint32_t kind = 0;
    bool useless = false;  // It is not required, and no order needs it.
    bool required() const { return end != guided::kNone; }
  };

  explicit Guide(const ObjectHistory& object)
      : blamed_at(object.ops.size(), 0), sources(object.ops.size()) {
    tasks.reserve(object.ops.size());
    for (const auto& op : object.ops) tasks.push_back({op.invoked, op.returned, op.call});
  }
  virtual ~Guide() = default;

  // Returns a fingerprint of all that pending operations can see of the state. Returns nullopt if
  // the state can no longer lead to a pending answer. It is called at least after each `take`.
  virtual std::optional<guided::Fingerprint> look(const guided::Pending& pending) = 0;
  // Says whether an open operation may come next. It is called only right after `look`.
  virtual guided::Move judge(std::uint32_t op, const guided::Pending& pending) = 0;
  virtual void take(std::uint32_t op) = 0;
  virtual void undo(std::uint32_t op) = 0;  // It takes back the last operation of the order.
  // This is called once, when the search has been stuck for long. If it returns true, the guide has
  // worked out better costs, and the search begins again.
  virtual bool reconsider() { return false; }
  // Returns the size of what grows while the search goes on.
  virtual std::size_t memory_bytes() const { return 0; }

  std::vector<Task> tasks;      // There is one for each operation of the object.
  bool allows_restarts = true;  // The search may then deviate from the costs where it is stuck.
  // This says that `look` tells the whole state, and that no crashed operation is ever forced.
  bool allows_dominance = false;
  // If the constructor found that there is no order, these operations have to do with it.
  std::vector<std::uint32_t> conflict;
  // The rest only helps to find a small part of the history that shows a violation. It says of each
  // operation how far the search had come when that stood in the way, and which others it saw.
  std::vector<std::uint32_t> blamed_at;
  std::vector<std::vector<std::uint32_t>> sources;

 protected:
  void blame(std::uint32_t op, const guided::Pending& pending) {
    if (blamed_at[op] < pending.due()) blamed_at[op] = pending.due();
  }
  std::uint32_t size() const { return static_cast<std::uint32_t>(tasks.size()); }
  void give_own_kind(std::uint32_t op) { tasks[op].kind = size() + op; }
  std::uint32_t spare_kind() const { return 2 * size(); }
};

}  // namespace faultline
