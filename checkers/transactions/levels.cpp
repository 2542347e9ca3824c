#include "checkers/transactions/levels.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <utility>

namespace faultline::transactions {
namespace {

constexpr std::uint32_t bits(std::initializer_list<Fault> faults) {
  std::uint32_t all = 0;
  for (const Fault fault : faults) all |= 1U << static_cast<unsigned>(fault);
  return all;
}

constexpr std::uint32_t kUncommitted =
    bits({Fault::g0, Fault::duplicate_elements, Fault::unwritten_read});
constexpr std::uint32_t kCommitted =
    kUncommitted | bits({Fault::g0_seen, Fault::g1a, Fault::g1b, Fault::g1c, Fault::dirty_update,
                         Fault::incompatible_order, Fault::misordered_appends, Fault::future_read});
constexpr std::uint32_t kMonotonic = kCommitted | bits({Fault::non_monotonic_read});
constexpr std::uint32_t kAtomic = kMonotonic | bits({Fault::fractured_read, Fault::internal});
constexpr std::uint32_t kCausal = kAtomic | bits({Fault::causality_violation});
constexpr std::uint32_t kCursor = kCommitted | bits({Fault::lost_update});
constexpr std::uint32_t kView =
    kCursor | kMonotonic | bits({Fault::fractured_read, Fault::g_single, Fault::no_view});
constexpr std::uint32_t kSnapshot =
    kView | kCausal | bits({Fault::g_nonadjacent, Fault::no_snapshots});
constexpr std::uint32_t kSerializable = kSnapshot | bits({Fault::g2, Fault::no_order});

constexpr Extent kData = Extent::data;
constexpr Extent kSessions = Extent::process;
constexpr Extent kStrong = Extent::realtime;

constexpr std::array kLevels{
    Level{"read-uncommitted", "writes of two transactions do not interleave (PL-1)", kUncommitted,
          kData},
    Level{"strong-session-read-uncommitted", "the same, in the order of each process", kUncommitted,
          kSessions},
    Level{"strong-read-uncommitted", "the same, in real time", kUncommitted, kStrong},
    Level{"read-committed", "only what was committed is read (PL-2)", kCommitted, kData},
    Level{"strong-session-read-committed", "the same, in the order of each process", kCommitted,
          kSessions},
    Level{"strong-read-committed", "the same, in real time", kCommitted, kStrong},
    Level{"monotonic-atomic-view", "once a write of a transaction was read, its others are seen",
          kMonotonic, kData},
    Level{"read-atomic", "all writes of a transaction are seen, or none", kAtomic, kData},
    Level{"strong-session-read-atomic", "the same, and each process sees what it did before",
          kAtomic, kSessions},
    Level{"causal",
          "the same, and a transaction sees all that the transactions it read from had seen",
          kCausal, kSessions},
    Level{"cursor-stability", "read committed, and no update of a key is lost (PL-CS)", kCursor,
          kData},
    Level{"consistent-view", "each one reads a consistent state (PL-2+)", kView, kData},
    Level{"snapshot-isolation",
          "each reads from one snapshot, and concurrent ones never both write a key", kSnapshot,
          kData},
    Level{"strong-session-snapshot-isolation",
          "the same, and a snapshot includes the earlier transactions of its process", kSnapshot,
          kSessions},
    Level{"strong-snapshot-isolation",
          "the same, and a snapshot includes all transactions that ended before it", kSnapshot,
          kStrong},
    Level{"repeatable-read", "what was read stays as it is until the end (PL-2.99)", kSerializable,
          kData},
    Level{"serializable", "as if one transaction ran after the other (PL-3)", kSerializable, kData},
    Level{"strong-session-serializable", "the same, in the order of each process", kSerializable,
          kSessions},
    Level{kStrictest, "the same, in real time", kSerializable, kStrong},
};

constexpr std::pair<std::string_view, std::string_view> kOtherNames[] = {
    {"PL-1", "read-uncommitted"},    {"PL-2", "read-committed"},
    {"PL-CS", "cursor-stability"},   {"PL-2+", "consistent-view"},
    {"PL-SI", "snapshot-isolation"}, {"PL-2.99", "repeatable-read"},
    {"PL-3", "serializable"},        {"conflict-serializable", "serializable"},
    {"PL-SS", kStrictest},           {"strong-serializable", kStrictest},
    {"linearizable", kStrictest},    {"causal-cerone", "causal"},
};

}  // namespace

std::span<const Level> levels() {
  return kLevels;
}

const Level* find_level(std::string_view name) {
  for (const auto& [other, known] : kOtherNames) {
    if (name == other) name = known;
  }
  const auto found = std::ranges::find(kLevels, name, &Level::name);
  return found == kLevels.end() ? nullptr : &*found;
}

const Level& with_extent(const Level& level, Extent extent) {
  return *std::find_if(kLevels.rbegin(), kLevels.rend(), [&](const Level& other) {
    return other.extent <= extent && level.implies(other);
  });
}

std::optional<Isolation> isolation_of(const Level& level) {
  if (level.forbids_anomaly(Fault::no_order, Extent::data)) return Isolation::serial;
  if (level.forbids_anomaly(Fault::no_snapshots, Extent::data)) return Isolation::snapshots;
  if (level.forbids_anomaly(Fault::no_view, Extent::data)) return Isolation::view;
  return std::nullopt;
}

std::optional<Visibility> visibility_of(const Level& level) {
  if (level.forbids == kMonotonic) return Visibility::earlier_reads;
  if (level.forbids == kCausal) return Visibility::causal;
  if (level.forbids != kAtomic) return std::nullopt;
  return level.extent == kData ? Visibility::reads : Visibility::session;
}

}  // namespace faultline::transactions
