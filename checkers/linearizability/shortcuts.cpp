#include "checkers/linearizability/shortcuts.hpp"
#include "checkers/models/models.hpp"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <utility>
#include <vector>

namespace faultline {
namespace {

class PieceSearch {
 public:
  PieceSearch(const ReadContext& with, Limits limits)
      : with_(with), limits_(std::move(limits)), state_(with.initial) {}

  std::optional<Decision> run(const std::vector<Operation>& all, const PieceSizes& sizes,
                              const std::function<bool(std::size_t)>& go_on) {
    found_.linearization.reserve(all.size());
    const auto position = [&](std::size_t operation) {
      return operation < all.size() ? all[operation].invocation : kEnd;
    };
    for (std::size_t next = 0; next < all.size();) {
      if (!go_on(next)) return std::nullopt;
      // Pieces grow while a slow operation lets little be kept, so that the work stays linear.
      const std::size_t size = std::max(sizes.operations, left_.size());
      const std::size_t end = std::min(next + size, all.size());
      set_aside_crashed(position(next - std::min(next, sizes.operations)));
      left_.insert(left_.end(), all.data() + next, all.data() + end);
      const std::uint32_t cut = position(end);
      const std::uint32_t settled =
          cut == kEnd ? kEnd : position(end - std::min(end, sizes.overlap));
      if (!search_piece(cut, settled) && !(take_back_crashed() && search_piece(cut, settled))) {
        return std::nullopt;
      }
      next = end;
    }
    found_.verdict = Verdict::valid;
    found_.ops = found_.linearization.size() + left_.size() + aside_.size();
    found_.search = "piecewise";
    return std::move(found_);
  }

 private:
  static constexpr std::uint32_t kEnd = UINT32_MAX;

  bool is_crashed(const Operation& operation) const {
    return outcome_of(with_.history, operation) == OpType::info;
  }

  // Crashed operations stay open for ever, but few take effect long after they were invoked.
  void set_aside_crashed(std::uint32_t before) {
    const auto is_old = [&](const Operation& one) {
      return one.invocation < before && is_crashed(one);
    };
    std::ranges::copy_if(left_, std::back_inserter(aside_), is_old);
    std::erase_if(left_, is_old);
  }

  // Returns false if there are none.
  bool take_back_crashed() {
    if (aside_.empty()) return false;
    left_.insert(left_.end(), aside_.begin(), aside_.end());
    aside_.clear();
    std::ranges::sort(left_, {}, &Operation::invocation);
    return true;
  }

  // Searches the operations that are left, as far as they are known at the position `cut`, and
  // keeps those that returned before `settled`. Returns false if it finds no linearization.
  bool search_piece(std::uint32_t cut, std::uint32_t settled) {
    constexpr std::uint64_t kStepsAnOperation = 64;
    constexpr std::uint64_t kLeastSteps = 1 << 16;
    Partition piece;
    std::vector<Operation> left;  // for the next piece
    piece.operations.reserve(left_.size());
    for (const Operation& operation : left_) {
      if (operation.completion < cut || is_crashed(operation)) {
        piece.operations.push_back(operation);
        continue;
      }
      // It may have seen any state since it was invoked.
      settled = std::min(settled, operation.invocation);
      left.push_back(operation);
      if (outcome_of(with_.history, operation) == OpType::ok) {
        piece.operations.push_back({operation.invocation, Operation::kOpen});
      }
    }
    const auto object = read_object(with_.history, piece, with_.model, state_, with_.options);
    if (!object || !object->has_rules()) return false;
    limits_.steps = kLeastSteps + kStepsAnOperation * object->ops.size();
    const Decision decision = search(*object, with_.model, limits_);
    found_.configurations += decision.configurations;
    if (decision.verdict != Verdict::valid) return false;
    keep(*object, decision.linearization, settled, std::move(left));
    return true;
  }

  // `left` has the operations that were open at the end of the piece.
  void keep(const ObjectHistory& object, const std::vector<std::size_t>& linearization,
            std::uint32_t settled, std::vector<Operation> left) {
    const auto is_open = [&](const ObjectHistory::Op& op) {
      return op.crashed() &&
             std::ranges::binary_search(left, op.invoked, {}, &Operation::invocation);
    };
    std::vector<const ObjectHistory::Op*> kept;
    for (const std::size_t invoked : linearization) {
      const auto& op =
          *std::ranges::lower_bound(object.ops, invoked, {}, &ObjectHistory::Op::invoked);
      if (op.crashed() ? is_open(op) : op.returned >= settled) break;
      kept.push_back(&op);
    }
    while (!kept.empty() && kept.back()->crashed()) kept.pop_back();  // they may be needed later
    std::vector<bool> is_kept(object.ops.size());
    std::uint32_t state = 0;
    for (const ObjectHistory::Op* op : kept) {
      is_kept[static_cast<std::size_t>(op - object.ops.data())] = true;
      found_.linearization.push_back(op->invoked);
      if (object.rules[op->call].makes != kNoValue) state = object.rules[op->call].makes;
    }
    state_ = object.values[state];
    left_.clear();
    for (std::size_t i = 0; i < object.ops.size(); ++i) {
      const ObjectHistory::Op& op = object.ops[i];
      if (is_kept[i] || is_open(op)) continue;
      left_.push_back({op.invoked, op.crashed() ? Operation::kOpen : op.returned});
    }
    left_.insert(left_.end(), left.begin(), left.end());
    std::ranges::sort(left_, {}, &Operation::invocation);
  }

  const ReadContext& with_;
  Limits limits_;
  Value state_;                   // behind the operations that were kept
  std::vector<Operation> left_;   // in the order of their invocations
  std::vector<Operation> aside_;  // crashed long ago, and not used so far
  Decision found_;
};

}  // namespace

std::optional<Decision> linearize_as_invoked(const ReadContext& with, const CallReader& reader,
                                             const Partition& key) {
  if (with.model.value_effect == nullptr) return std::nullopt;
  Decision found;
  Value state = with.initial;
  for (const Operation& operation : key.operations) {
    auto read = reader.read(operation);
    if (!read) return std::nullopt;
    if (!*read) continue;
    const Call call = models::cheapest_prepare(with.model)(std::move(**read), with.options);
    if (reader.is_crashed(operation)) {
      found.ops += with.model.pure(call) ? 0 : 1;
      continue;
    }
    auto effect = with.model.value_effect(call);
    if (!effect || (effect->needs && *effect->needs != state)) return std::nullopt;
    if (effect->excludes && *effect->excludes == state) return std::nullopt;
    if (effect->makes) state = std::move(*effect->makes);
    found.linearization.push_back(operation.invocation);
    ++found.ops;
  }
  found.verdict = Verdict::valid;
  found.search = "invocation-order";
  return found;
}

std::optional<Decision> linearize_in_pieces(const ReadContext& with, const Partition& key,
                                            const Limits& limits,
                                            const std::function<bool(std::size_t)>& go_on,
                                            const PieceSizes& sizes) {
  if (with.model.value_effect == nullptr) return std::nullopt;
  return PieceSearch(with, limits).run(key.operations, sizes, go_on);
}

}  // namespace faultline
