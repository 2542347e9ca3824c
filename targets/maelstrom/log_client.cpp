#include "targets/maelstrom/log_client.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "targets/maelstrom/requests.hpp"

namespace faultline::maelstrom {
namespace {

const Symbol kSend = Symbol::of("send");
const Symbol kPoll = Symbol::of("poll");
const Symbol kRewind = Symbol::of("rewind");

// As in Maelstrom.
constexpr Duration kLogTimeout = 5 * kSecond;
constexpr Duration kTimeToCatchUp = 10 * kSecond;
constexpr Duration kPollAgainAfter = 200 * kMillisecond;

// In messages logs have texts as names.
Json to_json(const Offsets& offsets) {
  Json all = Json::object();
  for (const auto& [log, offset] : offsets) all[std::to_string(log)] = offset;
  return all;
}

std::optional<std::int64_t> log_named(const std::string& name) {
  std::int64_t log = 0;
  const char* const end = name.data() + name.size();
  const auto read = std::from_chars(name.data(), end, log);
  return read.ec == std::errc() && read.ptr == end ? std::optional(log) : std::nullopt;
}

// {"3":[[0,17],[1,18]]} as [[3,[[0,17],[1,18]]]], without empty logs. Nothing: it is none.
std::optional<Value> entries_in(const Json& messages) {
  if (!messages.is_object()) return std::nullopt;
  std::map<std::int64_t, Value> by_log;
  for (const auto& [name, entries] : messages.items()) {
    const auto log = log_named(name);
    const Value value = value_of(entries);
    if (!log || !is_list(entries)) return std::nullopt;
    if (entries.empty()) continue;
    if (!std::ranges::all_of(value.items(), &Value::is_pair)) return std::nullopt;
    by_log[*log] = value;
  }
  Value::List logs;
  for (auto& [log, entries] : by_log) logs.emplace_back(Value::List{log, std::move(entries)});
  return Value(std::move(logs));
}

// The result that an answer must have.
struct Expected {
  const char* field = nullptr;  // null: it has none
  bool (*fits)(const Json&) = nullptr;
  const char* what = "";
};

bool is_offset(const Json& json) {
  return json.is_number_integer();
}

bool has_entries(const Json& json) {
  return entries_in(json).has_value();
}

bool has_offsets(const Json& json) {
  return json.is_object() && std::all_of(json.begin(), json.end(), is_offset);
}

constexpr Expected kOffset{"offset", is_offset, "an integer"};
constexpr Expected kEntries{"msgs", has_entries, "a list of [offset, message] pairs for each key"};
constexpr Expected kCommitted{"offsets", has_offsets, "an integer for each key"};

class LogClient final : public Client {
 public:
  LogClient(std::shared_ptr<Network> network, Clock& clock, NodeId node,
            std::shared_ptr<Offsets> last)
      : network_(network),
        clock_(clock),
        caller_(std::move(network), clock),
        node_(node),
        last_(std::move(last)) {}

  Task<Op> invoke(Op op) override {
    Op done;
    if (op.f == kSend) {
      done = co_await send(op);
    } else if (op.f == kPoll) {
      done = co_await poll_until_caught_up(op);
    } else if (op.f == kRewind) {
      next_.clear();
      for (const Value& log : op.value.items()) next_[log.integer()] = 0;
      catches_up_until_ = clock_.now() + kTimeToCatchUp;
      done = completion(op, OpType::ok);
    } else {
      done = co_await assign(op);
    }
    co_return done;
  }

 private:
  struct Reply {
    Op completion;
    Json result = {};  // if that is ok
  };

  Task<Reply> ask(Op op, Json request, Expected expected) {
    std::string name = network_->name_of(node_);
    std::optional<Message> answer = co_await caller_.call(std::move(name), request, kLogTimeout);
    Reply reply{unanswered(op)};
    std::string fault;
    if (answer && type_of(answer->body) == "error") {
      reply.completion = completion_of_error(op, answer->body);
    } else if (answer) {
      fault = fault_of_fields(answer->body, type_of(request), expected.field);
      if (fault.empty() && expected.field != nullptr) {
        reply.result = std::move(answer->body[expected.field]);
        if (!expected.fits(reply.result)) {
          fault = fmt::format("expected '{}' with {}", expected.field, expected.what);
        }
      }
      reply.completion = fault.empty() ? completion(op, OpType::ok) : misunderstood(op, fault);
    }
    network_->count_request(node_, request, answer, reply.completion.type == OpType::ok, fault);
    co_return reply;
  }

  void see(std::int64_t log, std::int64_t offset) {
    std::int64_t& last = (*last_)[log];
    last = std::max(last, offset);
  }

  Task<Op> send(Op op) {
    const Json request{{"type", "send"},
                       {"key", std::to_string(op.key.integer())},
                       {"msg", faultline::to_json(op.value)}};
    Reply reply = co_await ask(op, request, kOffset);
    if (reply.completion.type != OpType::ok) co_return reply.completion;
    const auto offset = reply.result.get<std::int64_t>();
    see(op.key.integer(), offset);
    reply.completion.value = Value(offset, op.value.integer());
    co_return reply.completion;
  }

  Task<Op> poll(Op op) {
    const Json request{{"type", "poll"}, {"offsets", to_json(next_)}};
    Reply reply = co_await ask(op, request, kEntries);
    if (reply.completion.type != OpType::ok) co_return reply.completion;
    reply.completion.value = entries_in(reply.result).value_or(Value());
    Offsets seen;
    for (const Value& of_log : reply.completion.value.items()) {
      const Value::List parts = of_log.items();
      const std::int64_t log = parts[0].integer();
      std::int64_t& last = seen[log];
      for (const Value& entry : parts[1].items()) last = std::max(last, entry.pair().first);
      next_[log] = std::max(next_[log], last + 1);
      see(log, last);
    }
    // What was polled stays polled, whatever becomes of this.
    const Json commit{{"type", "commit_offsets"}, {"offsets", to_json(seen)}};
    const Expected nothing;
    if (!seen.empty()) co_await ask(op, commit, nothing);
    co_return reply.completion;
  }

  bool is_behind() const {
    return std::ranges::any_of(next_, [&](const auto& next) {
      const auto last = last_->find(next.first);
      return last != last_->end() && next.second <= last->second;
    });
  }

  // A node that reads its logs from seq-kv may answer with nothing now, and with more later.
  Task<Op> poll_until_caught_up(Op op) {
    for (;;) {
      Op done = co_await poll(op);
      const bool is_empty = done.type == OpType::ok && done.value.items().empty();
      if (!is_empty || clock_.now() >= catches_up_until_ || !is_behind()) co_return done;
      co_await sleep_until(clock_, clock_.now() + kPollAgainAfter);
    }
  }

  // Goes on where it was in a log, or else at its beginning. Maelstrom's client, too, asks for the
  // committed offsets and does not use them, and the messages per operation depend on that.
  Task<Op> assign(Op op) {
    Json names = Json::array();
    for (const Value& log : op.value.items()) names.push_back(std::to_string(log.integer()));
    const Json request{{"type", "list_committed_offsets"}, {"keys", names}};
    const Reply reply = co_await ask(op, request, kCommitted);
    if (reply.completion.type != OpType::ok) co_return reply.completion;
    Offsets next;
    for (const Value& log : op.value.items()) next[log.integer()] = next_[log.integer()];
    next_ = std::move(next);
    catches_up_until_ = 0;
    co_return reply.completion;
  }

  const std::shared_ptr<Network> network_;
  Clock& clock_;
  Caller caller_;
  const NodeId node_;
  const std::shared_ptr<Offsets> last_;
  Offsets next_;  // of the assigned logs: what to poll next
  Time catches_up_until_ = 0;
};

}  // namespace

std::unique_ptr<Client> make_log_client(std::shared_ptr<Network> network, Clock& clock, NodeId node,
                                        std::shared_ptr<Offsets> last) {
  return std::make_unique<LogClient>(std::move(network), clock, node, std::move(last));
}

}  // namespace faultline::maelstrom
