#include "checkers/transactions/encode.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/core/transaction_encoder.hpp"

namespace faultline::transactions {
namespace {

using MicroOp = Transactions::MicroOp;
using Object = Transactions::Object;

enum class Does : std::uint8_t { read, write, append };

std::optional<Does> done_by(const Value& micro_op) {
  if (!micro_op.is_list() || micro_op.list().size() < 2 || micro_op.list().size() > 4) return {};
  const Value& name = micro_op.list().front();
  if (!name.is_text()) return {};
  std::string_view word = name.text();
  if (word.starts_with(':')) word.remove_prefix(1);  // some write keywords so in JSON
  if (word == "r" || word == "read") return Does::read;
  if (micro_op.list().size() < 3) return {};
  if (word == "append") return Does::append;
  if (word == "w" || word == "write") return Does::write;
  return {};
}

bool is_transaction(const Value& value) {
  return value.is_list() && !value.list().empty() &&
         std::ranges::all_of(value.list(), [](const Value& op) { return done_by(op).has_value(); });
}

// By the first write. Where there are only reads: by what one of them returned.
Object object_of(const History& history) {
  std::optional<Object> by_read;
  for (const Op& op : history) {
    if (op.is_nemesis() || !op.value.is_list()) continue;
    for (const Value& micro_op : op.value.list()) {
      const auto does = done_by(micro_op);
      if (does == Does::append) return Object::lists;
      if (does == Does::write) return Object::registers;
      if (!does || by_read || micro_op.list().size() < 3) continue;
      const Value& seen = micro_op.list()[2];
      if (seen.is_nothing()) continue;
      by_read = seen.is_list() || seen.is_pair() ? Object::lists : Object::registers;
    }
  }
  return by_read.value_or(Object::lists);
}

// Some write integers of 64 bits as text. Nothing: it is no revision.
Value as_revision(const Value& value) {
  if (value.is_text()) {
    const std::string& text = value.text();
    std::int64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    return error == std::errc() && end == text.data() + text.size() ? Value(number) : Value();
  }
  const bool is_one = !value.is_list() || std::ranges::all_of(value.list(), [](const Value& item) {
    return item.is_integer();
  });
  return is_one ? value : Value();
}

class OpEncoder {
 public:
  explicit OpEncoder(Object object) : object_(object) {}

  // Returns what is wrong with it, or nothing.
  std::string add(const Op& op, std::uint32_t position, std::uint32_t line) {
    ops_.clear();
    revisions_.clear();
    if (op.value.is_list()) {
      for (const Value& micro_op : op.value.list()) {
        if (std::string fault = add(micro_op, op.type == OpType::ok); !fault.empty()) return fault;
      }
    } else if (!op.value.is_nothing() && !op.value.items().empty()) {
      return expected(op.value);
    }
    const TransactionEncoder::Event event{position, line, op.process};
    if (op.type == OpType::invoke) {
      encoder_.invoke(event, ops_);
    } else {
      encoder_.complete(event, op.type, ops_, revisions_);
    }
    return {};
  }

  Transactions finish(std::size_t events) { return encoder_.finish(object_, events); }

 private:
  std::string expected(const Value& found) const {
    const bool lists = object_ == Object::lists;
    return fmt::format("expected a micro-op such as {} or {}, found {}",
                       lists ? "[append x 1]" : "[w x 1]", lists ? "[r x [1 2]]" : "[r x 1]",
                       found.to_string());
  }

  std::string add(const Value& micro_op, bool is_done) {
    const auto does = done_by(micro_op);
    const Does writes = object_ == Object::lists ? Does::append : Does::write;
    if (!does || (does != Does::read && does != writes)) return expected(micro_op);
    const std::uint32_t key = encoder_.key(micro_op.list()[1]);
    const Value value = micro_op.list().size() > 2 ? micro_op.list()[2] : Value();
    if (std::string fault = take_revision(micro_op); !fault.empty()) return fault;
    if (does == writes) {
      if (object_ == Object::registers && value.is_nothing()) {
        return "expected a value, found a write of nil, which is the value of an unwritten key";
      }
      ops_.push_back({key, encoder_.version(key, value), 0, MicroOp::Kind::write});
    } else if (!is_done || micro_op.list().size() < 3) {
      ops_.push_back({key, Transactions::kNone, 0, MicroOp::Kind::unseen});
    } else if (object_ == Object::registers || value.is_nothing()) {
      const auto seen = value.is_nothing() ? Transactions::kNone : encoder_.version(key, value);
      ops_.push_back({key, seen, 0, MicroOp::Kind::read});
    } else if (value.is_list() || value.is_pair()) {
      seen_.clear();
      for (const Value& element : value.items()) seen_.push_back(encoder_.version(key, element));
      ops_.push_back(encoder_.read_list(key, seen_));
    } else {
      return expected(micro_op);
    }
    return {};
  }

  std::string take_revision(const Value& micro_op) {
    if (micro_op.list().size() < 4 || micro_op.list()[3].is_nothing()) return {};
    Value revision = as_revision(micro_op.list()[3]);
    if (revision.is_nothing()) {
      return fmt::format(
          "expected a revision after the value, an integer or a list of integers, found {}",
          micro_op.list()[3].to_string());
    }
    revisions_.resize(ops_.size());
    revisions_.push_back(std::move(revision));
    return {};
  }

  Object object_;
  TransactionEncoder encoder_;
  std::vector<MicroOp> ops_;
  std::vector<Value> revisions_;  // by place in `ops_`, up to the last one that has any
  std::vector<std::uint32_t> seen_;
};

}  // namespace

bool are_transactions(const History& history) {
  const auto first = std::ranges::find_if(
      history, [](const Op& op) { return !op.is_nemesis() && !op.value.is_nothing(); });
  return first != history.end() && is_transaction(first->value);
}

OpResult<Transactions> encode(const History& history, std::span<const std::uint32_t> lines) {
  OpEncoder encoder(object_of(history));
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history[i].is_nemesis()) continue;
    const auto position = static_cast<std::uint32_t>(i);
    std::string fault = encoder.add(history[i], position, lines.empty() ? 0 : lines[i]);
    if (!fault.empty()) return OpError{i, std::move(fault)};
  }
  return encoder.finish(history.size());
}

void join_processes(const History& ops, const std::map<Process, Process>& clients,
                    Transactions& history) {
  if (clients.empty()) return;
  std::map<Process, std::uint32_t> last_completed;
  std::set<Process> overlapping;
  for (Transactions::Transaction& next : history.all) {
    const auto client = clients.find(next.process);
    if (client != clients.end()) next.process = client->second;
    std::uint32_t& last = last_completed[next.process];
    if (last > next.invoked) {
      next.turn = last + 1;
      const bool touches = ops[last].time == ops[next.invoked].time && last < next.completed;
      if (!touches) overlapping.insert(next.process);
    }
    if (next.completed != Transactions::kNone) last = next.completed;
  }
  for (Transactions::Transaction& some : history.all) {
    if (overlapping.contains(some.process)) some.turn = some.invoked;
  }
}

}  // namespace faultline::transactions
