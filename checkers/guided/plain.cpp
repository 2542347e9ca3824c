#include "checkers/guided/plain.hpp"

#include <utility>

namespace faultline::guided {

PlainGuide::PlainGuide(const ObjectHistory& object, const Model& model)
    : Guide(object), object_(object), model_(model) {
  for (std::uint32_t op = 0; op < size(); ++op) {
    pure_.push_back(model.pure(object.call_of(op)));
    tasks[op].useless = pure_.back() && !tasks[op].required();
  }
  allows_restarts = false;
  path_.push_back(number_of(object.initial));
}

std::optional<Fingerprint> PlainGuide::look(const Pending&) {
  if (path_.back() == kNone) return std::nullopt;
  return Fingerprint().toggle(path_.back());
}

// A pure operation comes as soon as it is legal; see linearizability/expansion.hpp. The step of
// any other is computed only when it is tried.
Move PlainGuide::judge(std::uint32_t op, const Pending&) {
  if (!pure_[op]) return Move::at(tasks[op].begin);
  return model_.step(state(), object_.call_of(op)) ? Move::forced() : Move::refused();
}

void PlainGuide::take(std::uint32_t op) {
  std::uint32_t next = path_.back();
  if (!pure_[op]) {
    std::optional<Value> after = model_.step(state(), object_.call_of(op));
    next = after ? number_of(std::move(*after)) : kNone;
  }
  path_.push_back(next);
}

std::uint32_t PlainGuide::number_of(Value state) {
  constexpr std::size_t kBytesOfAState = 160;
  const auto [known, is_new] =
      numbers_.try_emplace(state, static_cast<std::uint32_t>(states_.size()));
  if (!is_new) return known->second;
  bytes_ += kBytesOfAState + (state.is_text() ? state.text().size() : 0) +
            (state.is_list() ? state.list().capacity() * sizeof(Value) : 0);
  states_.push_back(std::move(state));
  return known->second;
}

}  // namespace faultline::guided
