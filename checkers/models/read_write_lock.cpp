// read-write-lock: held by any number of readers, or by one writer. Who holds it is not looked at.
// A release that does not say of what is of whoever holds it. A state is the number of readers, or
// -1 if a writer has it.
#include <fmt/format.h>

#include "checkers/guided/guides.hpp"
#include "checkers/models/models.hpp"

namespace faultline::models {
namespace {
namespace read_write_lock_model {

constexpr std::int64_t kWritten = -1;
constexpr std::int64_t kUnused = 0;

const Symbol kAcquireRead = Symbol::of("acquire-read");
const Symbol kAcquireWrite = Symbol::of("acquire-write");
const Symbol kReleaseRead = Symbol::of("release-read");
const Symbol kReleaseWrite = Symbol::of("release-write");

Result<Value> parse_initial(std::string_view text) {
  if (text == "free") return Value(kUnused);
  if (text == "written") return Value(kWritten);
  const auto readers = parse_plain_value(text, "");
  if (readers && readers->is_integer() && readers->integer() > 0) return *readers;
  return Error{fmt::format(
      "the initial state of a read-write lock: expected free, written, or its number of readers, "
      "not '{}'",
      text)};
}

Call prepare(Call call, const ModelOptions&) {
  call.argument = call.result = {};
  call.outcome = Outcome::ok;
  return call;
}

std::optional<Value> step(const Value& state, const Call& call) {
  if (call.f == guided::kAfterOthers) return guided::step_after_releases(state, call, step);
  const std::int64_t holders = state.integer();
  const auto legal = [](bool is_legal, std::int64_t next) {
    return is_legal ? std::optional(Value(next)) : std::nullopt;
  };
  if (call.f == kAcquireRead) return legal(holders >= kUnused, holders + 1);
  if (call.f == kAcquireWrite) return legal(holders == kUnused, kWritten);
  if (call.f == kReleaseRead) return legal(holders > kUnused, holders - 1);
  if (call.f == kReleaseWrite) return legal(holders == kWritten, kUnused);
  return legal(holders != kUnused, holders == kWritten ? kUnused : holders - 1);
}

std::string show_state(const Value& state) {
  if (state == Value(kUnused)) return "free";
  if (state == Value(kWritten)) return "held by a writer";
  return fmt::format("held by {} reader{}", state.integer(), state == Value(1) ? "" : "s");
}

}  // namespace read_write_lock_model
}  // namespace

Model read_write_lock() {
  using namespace read_write_lock_model;
  return {
      .name = "read-write-lock",
      .doc =
          "a lock of many readers or one writer, without owners: acquire-read, "
          "acquire-write, release-read, release-write, or release of either",
      .object = "read-write lock",
      .default_initial = "free",
      .functions = {"acquire-read", "acquire-write", "release-read", "release-write", "release"},
      .parse_initial = parse_initial,
      .prepare = prepare,
      .step = step,
      .show_state = show_state,
      .describe = describe_update,
      .loosen = guided::loosen_permits};
}

}  // namespace faultline::models
