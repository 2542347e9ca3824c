#include "checkers/transactions/analysis.hpp"

#include <algorithm>
#include <utility>

#include "checkers/transactions/cycles.hpp"
#include "checkers/transactions/dependencies.hpp"
#include "checkers/transactions/faulty_reads.hpp"
#include "checkers/transactions/known_orders.hpp"
#include "checkers/transactions/register_order.hpp"
#include "checkers/transactions/serial_order.hpp"

namespace faultline::transactions {
namespace {

// One of each kind is kept: of the shortest cycles the earliest.
void add_cycle(Anomaly cycle, std::vector<Anomaly>& all) {
  const auto known = std::ranges::find_if(all, [&](const Anomaly& anomaly) {
    return anomaly.fault == cycle.fault && anomaly.extent == cycle.extent;
  });
  if (known == all.end()) return all.push_back(std::move(cycle));
  cycle.count += known->count;
  const auto rank = [](const Anomaly& some) {
    return std::pair(some.edges.size(), std::ranges::min(some.transactions));
  };
  if (rank(cycle) < rank(*known)) {
    *known = std::move(cycle);
  } else {
    known->count = cycle.count;
  }
}

// Returns the graph of the edges, with the order of each process if real time does not imply it.
Graph graph_of(const Transactions& history, const Writers& writers, const Edges& edges) {
  if (!has_touching_transactions(history)) return Graph(edges);
  Edges all = edges;
  add_committed_process_order(history, writers.is_committed, all);
  return Graph(all);
}

// Returns whether an order that keeps real time also keeps the order of each process.
bool keeps_processes(const Transactions& history, const Writers& writers,
                     const std::vector<std::uint32_t>& order) {
  if (!has_touching_transactions(history)) return true;
  std::vector<std::uint32_t> places(history.all.size());
  for (std::uint32_t place = 0; place < order.size(); ++place) places[order[place]] = place;
  Edges edges(history.all.size());
  add_committed_process_order(history, writers.is_committed, edges);
  return std::ranges::all_of(
      edges.all, [&](const Edges::Edge& edge) { return places[edge.from] < places[edge.to]; });
}

// Nothing else is, if there is an order.
void find_cycles(const Transactions& history, const Edges& edges, Budget& budget,
                 Analysis& analysis) {
  budget.spend(edges.all.size());
  budget.require_memory(2 * edges.all.size() * sizeof(Edges::Edge));
  const Graph graph = graph_of(history, analysis.writers, edges);
  SerialOrder serial = order_serially(history, analysis.writers.is_committed, graph);
  if (serial.is_complete) {
    analysis.order = std::move(serial.order);
    return;
  }
  find_tangles(history, graph, serial.is_unplaced, [&](const Tangle& tangle) {
    CycleAnomalies cycles = cycles_of(tangle, budget);
    analysis.may_have_single |= cycles.may_have_single;
    for (Anomaly& cycle : cycles.found) add_cycle(std::move(cycle), analysis.anomalies);
  });
}

// At the levels that allow dirty reads, a transaction of unknown outcome may have been rolled back
// although its writes were read. There only the cycles of transactions that were ok are faults; the
// others are from read committed on.
void separate_unknown_outcomes(const Transactions& history, Budget& budget, Analysis& analysis) {
  const auto is_ok = [&](std::uint32_t t) { return history.all[t].outcome == OpType::ok; };
  bool has_unknown = false;
  for (Anomaly& anomaly : analysis.anomalies) {
    if (anomaly.fault != Fault::g0 || std::ranges::all_of(anomaly.transactions, is_ok)) continue;
    anomaly.fault = Fault::g0_seen;
    has_unknown = true;
  }
  if (!has_unknown) return;
  Analysis certain;
  certain.writers = analysis.writers;
  for (std::uint32_t t = 0; t < history.all.size(); ++t) {
    certain.writers.is_committed[t] = is_ok(t) ? 1 : 0;
  }
  infer_orders(history, certain);
  Edges writes = dependencies_of(history, certain);
  std::erase_if(writes.all, [](const Edges::Edge& edge) { return (edge.mask & kWw) == 0; });
  find_cycles(history, writes, budget, certain);
  std::erase_if(analysis.anomalies, [](const Anomaly& some) { return some.fault == Fault::g0; });
  for (Anomaly& cycle : certain.anomalies) add_cycle(std::move(cycle), analysis.anomalies);
}

void analyze_lists(const Transactions& history, Budget& budget, Analysis& analysis) {
  find_cycles(history, dependencies_of(history, analysis), budget, analysis);
  separate_unknown_outcomes(history, budget, analysis);
}

// Without revisions an order is looked for first: if there is one, there is no cycle. Real time
// tells more of the order of writes, but is asked only if nothing else explains why there is none.
void analyze_registers(const Transactions& history, Budget& budget, Analysis& analysis) {
  const RegisterAccesses& accesses = *analysis.accesses;
  if (history.revisions.empty()) {
    analysis.order = order_registers(history, analysis.writers, accesses, budget);
    if (analysis.order && !keeps_processes(history, analysis.writers, *analysis.order)) {
      analysis.order.reset();
    }
    if (analysis.order && accesses.strays.empty()) return;
  }
  Edges edges = dependencies_of(history, analysis);
  find_cycles(history, edges, budget, analysis);
  separate_unknown_outcomes(history, budget, analysis);
  if (analysis.revisions.is_total()) return;
  if (analysis.anomalies.empty()) {
    add_real_time_of_registers(history, analysis.writers, accesses, edges);
    find_cycles(history, edges, budget, analysis);
  }
  analysis.order.reset();
}

}  // namespace

Edges dependencies_of(const Transactions& history, const Analysis& analysis) {
  return analysis.accesses ? register_dependencies(history, analysis.writers, *analysis.accesses,
                                                   analysis.revisions)
                           : list_dependencies(history, analysis.writers, analysis.list_order,
                                               analysis.revisions);
}

void infer_orders(const Transactions& history, Analysis& analysis) {
  analysis.revisions = RevisionOrder(history, analysis.writers);
  if (history.object == Transactions::Object::lists) {
    analysis.list_order = list_order_of(history, analysis.writers);
  } else {
    analysis.accesses.emplace(history, analysis.writers);
  }
}

Analysis analyze_reads(const Transactions& history) {
  Analysis analysis;
  analysis.writers = writers_of(history);
  infer_orders(history, analysis);
  analysis.anomalies = faulty_reads(history, analysis.writers, analysis.list_order);
  std::ranges::sort(analysis.anomalies, {}, &Anomaly::fault);
  return analysis;
}

Analysis analyze(const Transactions& history, Budget& budget) {
  Analysis analysis = analyze_reads(history);
  std::vector<Anomaly> of_reads = std::exchange(analysis.anomalies, {});
  analysis.has_cycles_sought = true;
  try {
    if (history.object == Transactions::Object::lists) {
      analyze_lists(history, budget, analysis);
    } else {
      analyze_registers(history, budget, analysis);
    }
  } catch (const BudgetSpent& spent) {
    analysis.order.reset();
    analysis.unfinished = spent.what();
  }
  std::ranges::move(of_reads, std::back_inserter(analysis.anomalies));
  std::ranges::stable_sort(analysis.anomalies, {}, [](const Anomaly& anomaly) {
    return std::pair(anomaly.extent, anomaly.fault);
  });
  return analysis;
}

Analysis analyze(const Transactions& history) {
  const Limits limits;
  const Watch watch;
  Budget budget(limits, watch);
  return analyze(history, budget);
}

}  // namespace faultline::transactions
