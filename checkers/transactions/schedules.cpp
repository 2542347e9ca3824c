#include "checkers/transactions/schedules.hpp"

#include <span>
#include <utility>

#include "checkers/transactions/choice_search.hpp"
#include "checkers/transactions/dynamic_order.hpp"
#include "checkers/transactions/single_search.hpp"
#include "checkers/transactions/write_orders.hpp"

namespace faultline::transactions {
namespace {

using Arc = DynamicOrder::Arc;

std::span<const std::uint32_t> elements_of(const Transactions& history,
                                           const Transactions::MicroOp& op) {
  if (op.kind != Transactions::MicroOp::Kind::list) return {};
  return history.elements(op);
}

// Which nodes an edge is between. With snapshots each transaction has two: its beginning, which is
// its own number, and its end, as far behind as there are transactions. It reads what there is when
// it begins, and what it writes is there when it ends (Cerone and Gotsman).
class Nodes {
 public:
  Nodes(const Transactions& history, const WriteOrders& writes, Isolation isolation)
      : transactions_(static_cast<std::uint32_t>(history.all.size())),
        has_ends_(isolation == Isolation::snapshots),
        misses_count_(isolation != Isolation::view) {
    ranks_.resize(writes.certain().nodes + (has_ends_ ? transactions_ : 0));
    for (std::uint32_t t = 0; t < transactions_; ++t) {
      const Transactions::Transaction& some = history.all[t];
      const bool is_known = some.completed != Transactions::kNone;
      ranks_[has_ends_ ? t + transactions_ : t] = is_known ? some.completed : some.invoked;
    }
  }

  // By node: when it is likely to have taken place.
  const std::vector<std::uint32_t>& ranks() const { return ranks_; }

  void add(const Edges::Edge& edge, std::vector<Arc>& arcs) const {
    const bool is_miss = (edge.mask & kRw) != 0;
    if (is_miss && !misses_count_) return;
    if (!has_ends_) return arcs.push_back({edge.from, edge.to});
    const bool from_beginning = edge.from < transactions_ && is_miss;
    const bool to_beginning = edge.to < transactions_ && !is_miss;
    arcs.push_back({from_beginning ? edge.from : edge.from + transactions_,
                    to_beginning ? edge.to : edge.to + transactions_});
  }
  std::vector<Arc> of(std::span<const Edges::Edge> edges) const {
    std::vector<Arc> arcs;
    arcs.reserve(edges.size() + (has_ends_ ? transactions_ : 0));
    for (const Edges::Edge& edge : edges) add(edge, arcs);
    for (std::uint32_t t = 0; has_ends_ && t < transactions_; ++t) {
      arcs.push_back({t, t + transactions_});
    }
    return arcs;
  }

  // Those in cycles, with the writers of what they read, without which they read nothing.
  std::vector<std::uint32_t> suspects(const DynamicOrder& order, const Transactions& history,
                                      const Writers& writers) const {
    std::vector<std::uint8_t> is_suspect(transactions_);
    const auto suspect_writer = [&](std::uint32_t version) {
      const std::uint32_t writer = writers.committed(version);
      if (writer != Writers::kNobody) is_suspect[writer] = 1;
    };
    for (std::uint32_t node = 0; node < (has_ends_ ? 2 * transactions_ : transactions_); ++node) {
      const bool is_committed = writers.is_committed[node % transactions_] != 0;
      if (order.were_in_cycles()[node] == 0 || !is_committed) continue;
      is_suspect[node % transactions_] = 1;
      for (const Transactions::MicroOp& op : history.of(history.all[node % transactions_])) {
        const bool has_seen = op.kind == Transactions::MicroOp::Kind::read;
        if (has_seen && op.what != Transactions::kNone) suspect_writer(op.what);
        for (const std::uint32_t version : elements_of(history, op)) suspect_writer(version);
      }
    }
    std::vector<std::uint32_t> found;
    for (std::uint32_t t = 0; t < transactions_; ++t) {
      if (is_suspect[t] != 0) found.push_back(t);
    }
    return found;
  }

  std::vector<std::uint32_t> committed(const DynamicOrder& order, const Writers& writers) const {
    std::vector<std::uint32_t> found;
    for (const std::uint32_t node : order.nodes_in_order()) {
      if (node >= (has_ends_ ? 2 * transactions_ : transactions_)) continue;
      const std::uint32_t transaction = node % transactions_;
      if (writers.is_committed[transaction] != 0) found.push_back(transaction);
    }
    return found;
  }

 private:
  std::uint32_t transactions_;
  bool has_ends_;
  bool misses_count_;
  std::vector<std::uint32_t> ranks_;
};

std::optional<Schedule> try_likely(const WriteOrders& writes, const Nodes& nodes,
                                   const Writers& writers, Budget& budget) {
  std::vector<Edges::Edge> edges = writes.likely();
  edges.insert(edges.end(), writes.certain().all.begin(), writes.certain().all.end());
  const DynamicOrder order(nodes.of(edges), nodes.ranks(), budget);
  if (!order.is_possible()) return std::nullopt;
  return Schedule{true, nodes.committed(order, writers), {}};
}

}  // namespace

Schedule find_schedule(const Transactions& history, const Analysis& analysis, Isolation isolation,
                       Extent extent, Budget& budget) {
  // These are estimates for the graphs and for the search.
  constexpr std::size_t kBytesPerStep = 200;
  constexpr std::size_t kBytesPerOutcome = 50;
  budget.require_memory(kBytesPerStep * history.micro_ops.size());
  const WriteOrders writes(history, analysis, extent, budget);
  const Nodes nodes(history, writes, isolation);
  const bool is_view = isolation == Isolation::view;
  if (!is_view) {
    if (auto found = try_likely(writes, nodes, analysis.writers, budget)) return *std::move(found);
    // Most stores keep the order of each process, and it leaves few choices.
    Schedule ordered;
    const auto search = [&] {
      ordered = find_schedule(history, analysis, isolation, Extent::process, budget);
    };
    if (extent == Extent::data && budget.try_with_half(search) && ordered.is_possible) {
      return ordered;
    }
  }
  DynamicOrder order(nodes.of(writes.certain().all), nodes.ranks(), budget);
  if (!order.is_possible()) return {};
  const WriteOrders::Choices choices = writes.choices();
  budget.require_memory(kBytesPerOutcome * choices.begins.size() +
                        sizeof(Arc) * choices.edges.size());
  std::vector<Arc> arcs;
  arcs.reserve(choices.edges.size());
  std::vector<std::uint32_t> begins{0};
  for (std::size_t outcome = 0; outcome + 1 < choices.begins.size(); ++outcome) {
    for (std::uint32_t i = choices.begins[outcome]; i < choices.begins[outcome + 1]; ++i) {
      nodes.add(choices.edges[i], arcs);
    }
    begins.push_back(static_cast<std::uint32_t>(arcs.size()));
  }
  ChoiceSearch search(begins, arcs, order, budget);
  if (is_view) {
    SingleSearch singles(history, writes.certain(), choices, budget);
    return {search.run([&] { return singles.find(search); }), {}, {}};
  }
  if (!search.run()) return {false, {}, nodes.suspects(order, history, analysis.writers)};
  return {true, nodes.committed(order, analysis.writers), {}};
}

}  // namespace faultline::transactions
