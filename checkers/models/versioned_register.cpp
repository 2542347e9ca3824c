// versioned-register: a register that counts its changes, as etcd does for every key. All values
// are lists [version value]; a version of nil is not known. An update makes the version that comes
// next, and returns it. As the register test of Jepsen's etcd suite.
#include <fmt/format.h>

#include "checkers/guided/guides.hpp"
#include "checkers/models/models.hpp"

namespace faultline::models {
namespace {
namespace versioned_register_model {

Value state_of(std::int64_t version, const Value& value) {
  return Value(Value::List{version, value});
}

Result<Value> parse_initial(std::string_view text) {
  if (text == "nil") return state_of(0, {});
  const std::size_t colon = text.find(':');
  const auto version = parse_plain_value(text.substr(0, colon), "");
  if (colon != std::string_view::npos && version && version->is_integer()) {
    const auto value = parse_plain_value(text.substr(colon + 1), "the initial value");
    if (!value) return value.error();
    return state_of(version->integer(), *value);
  }
  return Error{fmt::format(
      "the initial state of a versioned register: expected nil or VERSION:VALUE, such as 3:\"a\", "
      "not '{}'",
      text)};
}

bool is_versioned(const Value& value) {
  const Value::List parts = value.items();
  return parts.size() == 2 && (parts[0].is_nothing() || parts[0].is_integer());
}

std::optional<std::string> validate(const Call& call) {
  const bool reads = call.f == f::kRead;
  const Value& value = reads ? call.result : call.argument;
  if (reads && value.is_nothing()) return std::nullopt;
  if (!is_versioned(value)) {
    return fmt::format("a {} must have the value [version value], not {}", call.f.name(),
                       shorten(value.to_string(), 40));
  }
  if (call.f != f::kCas || value.items()[1].items().size() == 2) return std::nullopt;
  return "a cas must have the value [version [expected new]], not " + value.to_string();
}

// What is known of an update is in its argument, and of a read in its result.
Call prepare(Call call, const ModelOptions&) {
  if (call.f == f::kRead) {
    const Value::List parts = call.result.items();
    const bool tells = parts.size() == 2 && !(parts[0].is_nothing() && parts[1].is_nothing());
    return as_read(std::move(call), {.nil_read_unconstrained = !tells});
  }
  Value version;
  Value change = call.argument.items()[1];
  if (call.outcome == Outcome::ok && is_versioned(call.result)) {
    const Value::List made = call.result.items();
    version = made[0];
    if (call.f == f::kWrite && !made[1].is_nothing()) change = made[1];
  }
  call.argument = Value(Value::List{version, change});
  return as_update(std::move(call));
}

bool agrees(const Value& known, const Value& actual) {
  return known.is_nothing() || known == actual;
}

std::optional<Value> step(const Value& state, const Call& call) {
  const Value::List now = state.items();
  if (call.f == guided::kAfterOthers) {
    const Value::List found = call.argument.items();
    const bool legal = now[0] < found[0] || (now[0] == found[0] && agrees(found[1], now[1]));
    return legal ? std::optional(call.result) : std::nullopt;
  }
  if (call.f == f::kRead) {
    if (call.outcome == Outcome::unknown) return state;
    const Value::List read = call.result.items();
    const bool legal = agrees(read[0], now[0]) && agrees(read[1], now[1]);
    return legal ? std::optional(state) : std::nullopt;
  }
  const Value::List update = call.argument.items();
  const std::int64_t next = now[0].integer() + 1;
  if (call.f == f::kWrite) {
    return agrees(update[0], next) ? std::optional(state_of(next, update[1])) : std::nullopt;
  }
  const Value::List pair = update[1].items();
  const bool equal = pair[0] == now[1];
  if (call.outcome == Outcome::mismatch) return equal ? std::nullopt : std::optional(state);
  if (!equal || !agrees(update[0], next)) return std::nullopt;
  return state_of(next, pair[1]);
}

// A cas of a value for itself is none: it makes another version.
bool pure(const Call& call) {
  return call.f == f::kRead || call.outcome == Outcome::mismatch;
}

// Every update makes one version.
std::optional<std::size_t> distance(const Value& state, const Call& call) {
  if (call.f != f::kRead || call.outcome == Outcome::unknown) return 0;
  const Value::List now = state.items();
  const Value::List read = call.result.items();
  if (read[0].is_nothing()) return 0;
  if (read[0] < now[0] || (read[0] == now[0] && !agrees(read[1], now[1]))) return std::nullopt;
  return static_cast<std::size_t>(read[0].integer() - now[0].integer());
}

std::string show_state(const Value& state) {
  const Value::List parts = state.items();
  return fmt::format("{} (version {})", show_plainly(parts[1]), parts[0].to_string());
}

std::string of_version(const Value& version) {
  return version.is_nothing() ? "" : " as version " + version.to_string();
}

Description describe(const Call& call) {
  if (call.f == f::kRead && call.outcome == Outcome::unknown) return describe_query(call);
  const Value::List parts = (call.f == f::kRead ? call.result : call.argument).items();
  const Call plain{call.f, call.f == f::kRead ? Value() : parts[1],
                   call.f == f::kRead ? parts[1] : Value(), call.outcome};
  Description description = call.f == f::kCas    ? describe_cas(plain)
                            : call.f == f::kRead ? describe_query(plain)
                                                 : describe_update(plain);
  if (!parts[0].is_nothing()) description.label += " v" + parts[0].to_string();
  description.claim += of_version(parts[0]);
  return description;
}

}  // namespace versioned_register_model
}  // namespace

Model versioned_register() {
  using namespace versioned_register_model;
  return {.name = "versioned-register",
          .doc =
              "a register that counts its changes, as in Jepsen's etcd test: read, write, cas; "
              "values are [version value]",
          .object = "register",
          .functions = {"read", "write", "cas"},
          .mismatch_f = f::kCas,
          .parse_initial = parse_initial,
          .validate = validate,
          .prepare = prepare,
          .step = step,
          .pure = pure,
          .show_state = show_state,
          .describe = describe,
          .distance = distance,
          .guide = guided::guide_versions,
          .loosen = guided::loosen_versions};
}

}  // namespace faultline::models
