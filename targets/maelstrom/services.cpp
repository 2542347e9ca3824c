#include "targets/maelstrom/services.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <utility>

#include "targets/maelstrom/message.hpp"

namespace faultline::maelstrom {
namespace {

Json answer(const char* type) {
  Json body = Json::object();
  body.get_ref<Json::object_t&>().reserve(3);  // for a value and in_reply_to
  body["type"] = type;
  return body;
}

Json field(const Json& request, const char* name) {
  const auto found = request.find(name);
  return found == request.end() ? Json() : *found;
}

// The order in which an object has its fields makes no difference.
bool are_equal(const Json& a, const Json& b) {
  return a == b ||
         (a.is_structured() && b.is_structured() && nlohmann::json(a) == nlohmann::json(b));
}

// A key may be any JSON; in the table it is its text. That of a string only needs to begin like
// none other.
std::string key_in(const Json& request) {
  const auto key = request.find("key");
  if (key != request.end() && key->is_string()) return '"' + key->get_ref<const std::string&>();
  return nlohmann::json(field(request, "key")).dump();
}

struct Outcome {
  Json reply;
  bool writes = false;
  Json written = {};  // if so: the new value of the key
};

// What a request does to the present value of its key; null: there is none.
Outcome carry_out(const Json& request, const Json* value) {
  const std::string type = type_of(request);
  if (type == "write") return {answer("write_ok"), true, field(request, "value")};
  if (type != "read" && type != "cas") {
    return {error_body(kNotSupported, "the service knows read, write and cas, not " + type)};
  }
  const Json create = field(request, "create_if_not_exists");
  const bool creates = type == "cas" && !create.is_null() && create != false;
  if (value == nullptr && creates) return {answer("cas_ok"), true, field(request, "to")};
  if (value == nullptr) return {error_body(kKeyDoesNotExist, "key does not exist")};
  if (type == "read") {
    Outcome outcome{answer("read_ok")};
    outcome.reply["value"] = *value;
    return outcome;
  }
  const Json from = field(request, "from");
  if (are_equal(from, *value)) return {answer("cas_ok"), true, field(request, "to")};
  return {
      error_body(kPreconditionFailed, "current value " + value->dump() + " is not " + from.dump())};
}

using Table = std::map<std::string, Json>;

const Json* find(const Table& table, const std::string& key) {
  const auto found = table.find(key);
  return found == table.end() ? nullptr : &found->second;
}

class LinearizableStore final : public Service {
 public:
  Json handle(const std::string& /*client*/, const Json& request) override {
    const std::string key = key_in(request);
    Outcome outcome = carry_out(request, find(table_, key));
    if (outcome.writes) table_[key] = std::move(outcome.written);
    return std::move(outcome.reply);
  }

 private:
  Table table_;
};

// Each client may be behind, as long as it never goes back. What changes the store happens in its
// newest state; all else in any state of the last few that the client has not passed yet.
class SequentialStore final : public Service {
 public:
  explicit SequentialStore(Rng rng) : rng_(rng) {}

  Json handle(const std::string& client, const Json& request) override {
    const std::string key = key_in(request);
    std::int64_t& seen = seen_[client];
    const std::int64_t oldest = newest_ - static_cast<std::int64_t>(changes_.size());
    const std::int64_t state = rng_.between(std::max(seen, oldest), newest_);
    const Json* const value = value_at(key, state);
    Outcome outcome = carry_out(request, value);
    const bool changes =
        outcome.writes && (value == nullptr || !are_equal(*value, outcome.written));
    if (!changes) {
      seen = state;
      return std::move(outcome.reply);
    }
    outcome = carry_out(request, find(table_, key));
    if (outcome.writes) write(key, std::move(outcome.written));
    seen = newest_;
    return std::move(outcome.reply);
  }

 private:
  static constexpr std::size_t kRemembered = 32;
  struct Change {
    std::string key;
    bool was_there = false;
    Json before;  // if so: the value that it replaced
  };

  // Goes back from the newest state, change by change.
  const Json* value_at(const std::string& key, std::int64_t state) const {
    const Json* value = find(table_, key);
    std::int64_t at = newest_;
    for (auto change = changes_.rbegin(); at > state; ++change, --at) {
      if (change->key == key) value = change->was_there ? &change->before : nullptr;
    }
    return value;
  }

  void write(const std::string& key, Json value) {
    const Json* const before = find(table_, key);
    changes_.push_back({key, before != nullptr, before == nullptr ? Json() : *before});
    if (changes_.size() >= kRemembered) changes_.pop_front();
    table_[key] = std::move(value);
    ++newest_;
  }

  Rng rng_;
  Table table_;                               // the newest state
  std::int64_t newest_ = 0;                   // its number
  std::deque<Change> changes_;                // that led to it, the last of them last
  std::map<std::string, std::int64_t> seen_;  // by client: the state that it saw last
};

// Replicas that answer by themselves, and now and then tell one another what they have. Of two
// values of a key the one with the later time stays, so that acknowledged writes get lost.
class LastWriteWinsStore final : public Service {
 public:
  explicit LastWriteWinsStore(Rng rng) : rng_(rng) {}

  Json handle(const std::string& /*client*/, const Json& request) override {
    const Replica& source = replicas_[rng_.below(replicas_.size())];
    merge(source, replicas_[rng_.below(replicas_.size())]);
    Replica& replica = replicas_[rng_.below(replicas_.size())];
    const std::string key = key_in(request);
    const auto found = replica.values.find(key);
    const bool is_there = found != replica.values.end();
    Outcome outcome = carry_out(request, is_there ? &found->second.value : nullptr);
    if (outcome.writes) replica.values[key] = {replica.clock++, std::move(outcome.written)};
    return std::move(outcome.reply);
  }

 private:
  static constexpr std::size_t kReplicas = 5;
  struct Dated {
    std::int64_t time = 0;
    Json value;
  };
  struct Replica {
    std::int64_t clock = 0;  // Lamport's
    std::map<std::string, Dated> values;
  };

  // Of two values of one time all replicas choose the same.
  static bool is_before(const Dated& a, const Dated& b) {
    return a.time != b.time ? a.time < b.time : a.value.dump() < b.value.dump();
  }

  static void merge(const Replica& from, Replica& to) {
    if (&from == &to) return;
    to.clock = std::max(to.clock, from.clock);
    for (const auto& [key, dated] : from.values) {
      const auto [own, is_new] = to.values.try_emplace(key, dated);
      if (!is_new && is_before(own->second, dated)) own->second = dated;
    }
  }

  Rng rng_;
  std::array<Replica, kReplicas> replicas_;
};

class TimestampOracle final : public Service {
 public:
  Json handle(const std::string& /*client*/, const Json& request) override {
    if (type_of(request) != "ts") {
      return error_body(kNotSupported, "the service knows ts, not " + type_of(request));
    }
    return {{"type", "ts_ok"}, {"ts", next_++}};
  }

 private:
  std::int64_t next_ = 0;
};

}  // namespace

std::vector<NamedService> make_services(const Rng& rng) {
  std::vector<NamedService> services;
  services.push_back({"lin-kv", std::make_unique<LinearizableStore>()});
  services.push_back({"seq-kv", std::make_unique<SequentialStore>(rng.split("seq-kv"))});
  services.push_back({"lww-kv", std::make_unique<LastWriteWinsStore>(rng.split("lww-kv"))});
  services.push_back({"lin-tso", std::make_unique<TimestampOracle>()});
  return services;
}

}  // namespace faultline::maelstrom
