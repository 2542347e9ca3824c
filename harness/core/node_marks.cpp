#include "harness/core/node_marks.hpp"

#include <algorithm>
#include <utility>

namespace faultline {
namespace {

// Returns the parts of the op's value if it completes that mark of a node, and otherwise none.
Value::List parts_of_mark(const Op& op, Symbol f) {
  if (!op.is_nemesis() || op.f != f || op.type != OpType::info) return {};
  Value::List parts = op.value.items();
  if (parts.empty() || !parts.front().is_text()) return {};
  return parts;
}

}  // namespace

std::optional<DeathMark> DeathMark::of(const Op& op) {
  const Value::List parts = parts_of_mark(op, f::kDied);
  if (parts.empty()) return std::nullopt;
  const bool says_how = parts.size() > 1 && parts[1].is_text();
  return DeathMark{parts[0].text(), says_how ? parts[1].text() : "ended"};
}

Value DownMark::value() const {
  return Value::List{node, why, since, Value::List(lost_files.begin(), lost_files.end())};
}

std::optional<DownMark> DownMark::of(const Op& op) {
  const Value::List parts = parts_of_mark(op, kNodeDown);
  if (parts.size() != 4 || !parts[1].is_text() || !parts[2].is_integer()) return std::nullopt;
  DownMark mark{parts[0].text(), parts[1].text(), std::max<Time>(0, parts[2].integer()), {}};
  for (const Value& file : parts[3].items()) {
    if (file.is_text()) mark.lost_files.push_back(file.text());
  }
  return mark;
}

std::optional<FallenTermMark> FallenTermMark::of(const Op& op) {
  const Value::List parts = parts_of_mark(op, kTermFell);
  const auto is_number = [](const Value& part) { return part.is_integer(); };
  if (parts.size() != 4 || !std::all_of(parts.begin() + 1, parts.end(), is_number)) {
    return std::nullopt;
  }
  return FallenTermMark{parts[0].text(), parts[1].integer(), parts[2].integer(),
                        parts[3].integer()};
}

}  // namespace faultline
