#include "checkers/set_order.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

namespace faultline {
namespace {

// An op and its place: adds of the elements that the i-th different read has first are at 2i, the
// reads that returned the same as that one at 2i + 1.
struct Placed {
  const Access* access;
  std::size_t place;
};

// Something that `read` has and `other` has not; there must be.
std::int64_t only_in(const Access& read, const Access& other) {
  return *std::ranges::find_if(read.values, [&other](std::int64_t value) {
    return !std::ranges::binary_search(other.values, value);
  });
}

Violation no_chain(const KeyAccesses& accesses, const Access& a, const Access& b) {
  const std::int64_t in_a = only_in(a, b);
  const std::int64_t in_b = only_in(b, a);
  Violation violation{kinds::kIncompatibleOrder,
                      fmt::format("process {} read {} but not {}, and process {} read {} but not "
                                  "{}: neither can have been added first",
                                  a.process, in_a, in_b, b.process, in_b, in_a)};
  violation.with(accesses.writes[accesses.written.at(in_a)]);
  violation.with(accesses.writes[accesses.written.at(in_b)]);
  return violation.with(a).with(b);
}

class Placing {
 public:
  explicit Placing(const KeyAccesses& accesses) : accesses_(accesses) {
    for (const Access& read : accesses.reads) reads_.push_back(&read);
    std::ranges::sort(reads_, {}, [](const Access* read) {
      return std::tuple(read->values.size(), read->invoked);
    });
  }

  // The conflict: two reads that are no chain.
  std::optional<Violation> place_all() {
    std::vector<char> placed(accesses_.writes.size());
    const Access* before = nullptr;
    for (const Access* read : reads_) {
      if (before == nullptr || before->values != read->values) {
        if (before != nullptr && !std::ranges::includes(read->values, before->values)) {
          return no_chain(accesses_, *before, *read);
        }
        firsts_.push_back(read);
        for (const std::int64_t value : read->values) {
          const std::size_t add = accesses_.written.at(value);
          if (placed[add] == 0) all_.push_back({&accesses_.writes[add], 2 * firsts_.size() - 2});
          placed[add] = 1;
        }
      }
      all_.push_back({read, 2 * firsts_.size() - 1});
      before = read;
    }
    for (std::size_t add = 0; add < placed.size(); ++add) {
      const Access& access = accesses_.writes[add];
      if (placed[add] != 0 || access.returned == Access::kOpen) continue;
      all_.push_back({&access, 2 * firsts_.size()});
    }
    return std::nullopt;
  }

  // Two adds, the later of which was seen without the earlier.
  std::optional<Violation> find_late() const {
    std::vector<const Placed*> by_return;
    for (const Placed& op : all_) by_return.push_back(&op);
    std::vector<const Placed*> by_invocation = by_return;
    std::ranges::sort(by_return, {}, [](const Placed* op) { return op->access->returned; });
    std::ranges::sort(by_invocation, {}, [](const Placed* op) { return op->access->invoked; });
    const Placed* last = nullptr;  // in place, of those that returned by now
    std::size_t returned = 0;
    for (const Placed* op : by_invocation) {
      for (; by_return[returned]->access->returned < op->access->invoked; ++returned) {
        if (last == nullptr || last->place < by_return[returned]->place) last = by_return[returned];
      }
      if (last != nullptr && last->place > op->place) return seen_without(*last, *op);
    }
    return std::nullopt;
  }

  std::vector<std::size_t> linearization() {
    std::ranges::sort(all_, {},
                      [](const Placed& op) { return std::tuple(op.place, op.access->invoked); });
    std::vector<std::size_t> order;
    for (const Placed& op : all_) order.push_back(op.access->invoked);
    return order;
  }

 private:
  Violation seen_without(const Placed& earlier, const Placed& later) const {
    const Access& read = *firsts_[later.place / 2];
    const std::int64_t seen = later.access->values.front();
    Violation violation{
        kinds::kNotLinearizable,
        fmt::format("process {} read {} but not {}, whose add was done before that of {} began",
                    read.process, seen, earlier.access->values.front(), seen)};
    return violation.with(*earlier.access).with(*later.access).with(read);
  }

  const KeyAccesses& accesses_;
  std::vector<const Access*> reads_;   // those that returned least first
  std::vector<const Access*> firsts_;  // of those that returned the same
  std::vector<Placed> all_;
};

}  // namespace

SetOrder order_of(const KeyAccesses& accesses) {
  Placing placing(accesses);
  SetOrder order;
  order.conflict = placing.place_all();
  if (!order.conflict) order.conflict = placing.find_late();
  if (!order.conflict) order.linearization = placing.linearization();
  return order;
}

}  // namespace faultline
