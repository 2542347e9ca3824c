// versioned-kv: each key has a version and a value, and a put succeeds exactly if it names the
// key's version, as in the key-value labs of MIT's course 6.5840. All values are [version value].
// An absent key has version 0, and nil is the empty text. A put that returns "maybe" was carried
// out, but its client did not learn whether the version matched. A refused put that returns
// "absent" found no key.
#include <fmt/format.h>

#include "checkers/guided/guides.hpp"
#include "checkers/models/models.hpp"

namespace faultline::models {
namespace {
namespace versioned_kv_model {

const Symbol kGet = Symbol::of("get");
const Symbol kPut = Symbol::of("put");

Value entry(const Value& version, const Value& value) {
  return Value::List{version, value.is_nothing() ? Value("") : value};
}

Result<Value> parse_initial(std::string_view text) {
  const Result<Value> state = versioned_register().parse_initial(text == "absent" ? "nil" : text);
  if (!state) return state.error();
  return entry(state->items()[0], state->items()[1]);
}

std::optional<std::string> validate(const Call& call) {
  const bool reads = call.f == kGet;
  const Value& value = reads ? call.result : call.argument;
  const Value::List parts = value.items();
  if (reads && value.is_nothing()) return std::nullopt;
  const bool has_version = parts.size() == 2 && parts[0].is_integer() && parts[0] != INT64_MAX;
  if (has_version || (reads && parts.size() == 2 && parts[0].is_nothing())) return std::nullopt;
  return fmt::format("a {} must have the value [version value], not {}", call.f.name(),
                     shorten(value.to_string(), 40));
}

// A put of unknown outcome, and one that returned "maybe", do what the version decides.
Call prepare(Call call, const ModelOptions&) {
  if (call.f == kGet) {
    const Value::List parts = call.result.items();
    call.result = parts.empty() ? entry(0, {}) : entry(parts[0], parts[1]);
    return as_read(std::move(call));
  }
  const Value::List parts = call.argument.items();
  call.argument = entry(parts[0], parts[1]);
  if (call.outcome == Outcome::ok && call.result == "maybe") call.outcome = Outcome::unknown;
  if (call.outcome != Outcome::mismatch || call.result != "absent") call.result = Value();
  return call;
}

bool is_entry(const Value::List& found, const Value::List& now) {
  return (found[0].is_nothing() || found[0] == now[0]) && found[1] == now[1];
}

std::optional<Value> step(const Value& state, const Call& call) {
  const Value::List now = state.items();
  if (call.f == kGet) {
    const bool is_legal = call.outcome == Outcome::unknown || is_entry(call.result.items(), now);
    return is_legal ? std::optional(state) : std::nullopt;
  }
  const Value::List named = call.argument.items();
  if (call.f == guided::kAfterOthers) {
    const bool may_be_now = named[0] == now[0] && (named[1].is_nothing() || named[1] == now[1]);
    return now[0] < named[0] || may_be_now ? std::optional(call.result) : std::nullopt;
  }
  if (call.result == "absent" && now[0] != 0) return std::nullopt;
  if (named[0] != now[0]) return call.outcome == Outcome::ok ? std::nullopt : std::optional(state);
  if (call.outcome == Outcome::mismatch) return std::nullopt;
  return entry(named[0].integer() + 1, named[1]);
}

bool pure(const Call& call) {
  return call.f == kGet || call.outcome == Outcome::mismatch;
}

// Versions only grow. So whatever is left out, a call that found a version cannot follow one that
// left a later version, or the same version with another value.
guided::Loosened loosen(const Value&, const guided::TimedCalls& ops) {
  std::vector<Call> calls;
  for (const TimedCall& op : ops) {
    const Call& call = *op.call;
    if (call.f == guided::kAfterOthers) return std::nullopt;
    if (!op.kept) continue;
    const Value::List parts = (call.f == kGet ? call.result : call.argument).items();
    if (call.outcome != Outcome::ok || parts[0].is_nothing()) {
      calls.push_back(guided::unanswered(kGet));
    } else if (call.f == kGet) {
      calls.push_back({guided::kAfterOthers, call.result, call.result});
    } else {
      calls.push_back({guided::kAfterOthers, Value::List{parts[0], Value()},
                       entry(parts[0].integer() + 1, parts[1])});
    }
  }
  return calls;
}

std::string show_state(const Value& state) {
  return versioned_register().show_state(state);
}

Description describe(const Call& call) {
  const bool reads = call.f == kGet;
  if (reads && call.outcome == Outcome::unknown) return describe_query(call);
  const Value::List parts = (reads ? call.result : call.argument).items();
  const std::string value = shorten(parts[1].to_string(), 24);
  const std::string version = parts[0].to_string();
  if (reads && parts[0].is_nothing()) return {"get " + value, "get", "returned " + value};
  if (reads) {
    return {fmt::format("get {} v{}", value, version), "get",
            fmt::format("returned {} of version {}", value, version)};
  }
  const std::string label = fmt::format("put {} on v{}", value, version);
  const std::string subject = fmt::format("put {} on version {}", value, version);
  if (call.outcome == Outcome::mismatch)
    return {label + " failed", subject, call.result == "absent" ? "found no key" : "was refused"};
  return {label, subject, call.outcome == Outcome::ok ? "succeeded" : "may have succeeded"};
}

}  // namespace versioned_kv_model
}  // namespace

Model versioned_kv() {
  using namespace versioned_kv_model;
  return {.name = "versioned-kv",
          .doc =
              "a put succeeds if it names the key's version, as in MIT's lab: get, put; values "
              "are [version value]",
          .object = "key",
          .default_initial = "absent",
          .functions = {"get", "put"},
          .mismatch_f = kPut,
          .parse_initial = parse_initial,
          .validate = validate,
          .prepare = prepare,
          .step = step,
          .pure = pure,
          .show_state = show_state,
          .describe = describe,
          .loosen = loosen};
}

}  // namespace faultline::models
