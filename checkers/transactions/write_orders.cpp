#include "checkers/transactions/write_orders.hpp"

#include <algorithm>
#include <iterator>
#include <numeric>
#include <tuple>
#include <utility>

#include "checkers/transactions/known_orders.hpp"
#include "checkers/transactions/link_all.hpp"
#include "checkers/transactions/register_lives.hpp"

namespace faultline::transactions {
namespace {

constexpr std::uint32_t kUnreplaced = Transactions::kNone;

// The successor and the readers of each state of the registers, as far as they are known.
struct RegisterStates {
  using Reader = std::pair<std::uint32_t, std::uint32_t>;  // state, transaction

  RegisterStates(const Transactions& history, const RegisterAccesses& accesses)
      : next(accesses.states, kUnreplaced), is_first(accesses.states, 1) {
    for (std::uint32_t t = 0; t < history.all.size(); ++t) {
      for (const RegisterAccesses::Access& access : accesses.of(t)) {
        if (access.needs == RegisterAccesses::kAny) continue;
        readers.emplace_back(access.needs, t);
        if (access.leaves == RegisterAccesses::kAny) continue;
        next[access.needs] = access.leaves;
        is_first[access.leaves] = 0;
      }
    }
    for (const RegisterAccesses::Read& stray : accesses.strays) {
      readers.emplace_back(stray.state, stray.transaction);
    }
    std::ranges::sort(readers);
    readers.erase(std::unique(readers.begin(), readers.end()), readers.end());
  }

  std::uint32_t last_of_row(std::uint32_t state) const {
    while (next[state] != kUnreplaced) state = next[state];
    return state;
  }
  std::vector<std::uint32_t> readers_of(std::uint32_t state) const {
    std::vector<std::uint32_t> found;
    for (auto at = std::ranges::lower_bound(readers, Reader(state, 0));
         at != readers.end() && at->first == state; ++at) {
      found.push_back(at->second);
    }
    return found;
  }

  std::vector<std::uint32_t> next;     // the state that replaced it, as far as that is known
  std::vector<std::uint8_t> is_first;  // nothing tells what it replaced
  std::vector<Reader> readers;
};

}  // namespace

WriteOrders::WriteOrders(const Transactions& history, const Analysis& analysis, Extent extent,
                         Budget& budget)
    : history_(history), budget_(budget), certain_(dependencies_of(history, analysis)) {
  budget_.spend(20 * history.micro_ops.size());
  std::vector<std::uint32_t> all(history.all.size());
  std::iota(all.begin(), all.end(), 0U);
  if (extent == Extent::process ||
      (extent == Extent::realtime && has_touching_transactions(history))) {
    add_process_order(history, all, certain_);
  }
  if (extent == Extent::realtime) add_real_time_order(history, all, certain_);
  if (analysis.accesses) {
    add_registers(analysis);
  } else {
    add_lists(analysis);
  }
  std::ranges::sort(rows_, {},
                    [](const Row& row) { return std::tuple(row.key, row.known_at, row.first); });
  if (!history.revisions.empty()) keep_revisions();
}

void WriteOrders::add_registers(const Analysis& analysis) {
  const RegisterAccesses& accesses = *analysis.accesses;
  const RegisterStates states(history_, accesses);
  const std::vector<RegisterLife> lives = lives_of(history_, accesses);
  std::vector<std::vector<std::uint32_t>> firsts(history_.keys.size());
  for (std::uint32_t t = 0; t < history_.all.size(); ++t) {
    for (const RegisterAccesses::Access& access : accesses.of(t)) {
      if (access.leaves == RegisterAccesses::kAny || states.is_first[access.leaves] == 0) continue;
      firsts[access.key].push_back(t);
      const std::uint32_t last = states.last_of_row(access.leaves);
      Row row{access.key, lives[access.leaves].there_at, t, analysis.writers.writer[last]};
      row.version = access.leaves;
      while (!history_.has_revision(row.version) && states.next[row.version] != kUnreplaced) {
        row.version = states.next[row.version];
      }
      row.readers = static_cast<std::uint32_t>(readers_.size());
      for (const std::uint32_t reader : states.readers_of(last)) readers_.push_back(reader);
      row.readers_end = static_cast<std::uint32_t>(readers_.size());
      if (analysis.accesses->strays.empty()) gather_readers(row);
      rows_.push_back(row);
    }
  }
  // The row that begins with what was there first comes before all others of its key.
  for (std::uint32_t key = 0; key < firsts.size(); ++key) {
    const std::uint32_t last = states.last_of_row(accesses.beginning(key));
    if (firsts[key].empty() || last == accesses.beginning(key)) continue;
    link_all(states.readers_of(last), firsts[key], kRw, certain_);
    link_all({analysis.writers.writer[last]}, std::move(firsts[key]), kWw, certain_);
  }
}

void WriteOrders::add_lists(const Analysis& analysis) {
  for (std::uint32_t t = 0; t < history_.all.size(); ++t) {
    if (analysis.writers.is_committed[t] == 0) continue;
    const auto begin = static_cast<std::ptrdiff_t>(rows_.size());
    for (const Transactions::MicroOp& op : history_.of(history_.all[t])) {
      const bool is_append = op.kind == Transactions::MicroOp::Kind::write;
      if (!is_append || analysis.list_order.places[op.what] != ListOrder::kUnread) continue;
      auto known = std::find_if(rows_.begin() + begin, rows_.end(),
                                [&](const Row& row) { return row.key == op.key; });
      if (known == rows_.end()) {
        rows_.push_back({op.key, history_.all[t].completed, t, t});
        known = rows_.end() - 1;
      }
      known->version = op.what;
    }
  }
}

// Puts one hub in the place of many readers.
void WriteOrders::gather_readers(Row& row) {
  constexpr std::uint32_t kFew = 3;
  if (row.readers_end - row.readers <= kFew) return;
  const std::uint32_t hub = certain_.add_hub();
  for (std::uint32_t i = row.readers; i < row.readers_end; ++i) {
    certain_.add(readers_[i], hub, kRw);
  }
  readers_.resize(row.readers);
  readers_.push_back(hub);
  row.readers_end = row.readers + 1;
}

// Rows whose revisions are known come in their order, each in a place that one of them had.
void WriteOrders::keep_revisions() {
  const auto is_older = [&](const Row& a, const Row& b) { return older(a, b); };
  const auto is_known = [&](const Row& row) { return history_.has_revision(row.version); };
  for (auto begin = rows_.begin(); begin != rows_.end();) {
    const auto end =
        std::find_if(begin, rows_.end(), [&](const Row& row) { return row.key != begin->key; });
    std::vector<Row> known;
    std::copy_if(begin, end, std::back_inserter(known), is_known);
    std::ranges::stable_sort(known, is_older);
    auto next = known.begin();
    for (; begin != end; ++begin) {
      if (is_known(*begin)) *begin = *next++;
    }
    for (std::size_t i = 1; i < known.size(); ++i) put_behind_older(known, i);
  }
}

// Behind all rows of the next lower revision; mostly that is one.
void WriteOrders::put_behind_older(const std::vector<Row>& sorted, std::size_t which) {
  const Row* last = nullptr;
  for (std::size_t i = which; i-- > 0;) {
    if (last != nullptr && older(sorted[i], *last)) return;
    if (!older(sorted[i], sorted[which])) continue;
    last = &sorted[i];
    add_in_front(*last, sorted[which], certain_.all);
  }
}

void WriteOrders::add_in_front(const Row& row, const Row& next,
                               std::vector<Edges::Edge>& edges) const {
  edges.push_back({row.last, next.first, kWw});
  for (std::uint32_t i = row.readers; i < row.readers_end; ++i) {
    if (readers_[i] != next.first) edges.push_back({readers_[i], next.first, kRw});
  }
}

std::vector<Edges::Edge> WriteOrders::likely() const {
  std::vector<Edges::Edge> edges;
  for (std::size_t i = 1; i < rows_.size(); ++i) {
    if (rows_[i].key == rows_[i - 1].key) add_in_front(rows_[i - 1], rows_[i], edges);
  }
  return edges;
}

WriteOrders::Choices WriteOrders::choices() const {
  Choices made;
  for (std::size_t a = 0; a < rows_.size(); ++a) {
    for (std::size_t b = a + 1; b < rows_.size() && rows_[b].key == rows_[a].key; ++b) {
      budget_.spend();
      if (older(rows_[a], rows_[b]) || older(rows_[b], rows_[a])) continue;
      // A vector that grows needs its old and its new memory at once.
      if (made.begins.size() % (1 << 16) == 1)
        budget_.require_memory(made.edges.size() * sizeof(Edges::Edge));
      for (const auto& [first, second] : {std::pair(a, b), std::pair(b, a)}) {
        add_in_front(rows_[first], rows_[second], made.edges);
        made.begins.push_back(static_cast<std::uint32_t>(made.edges.size()));
      }
      budget_.spend(100);
    }
  }
  return made;
}

}  // namespace faultline::transactions
