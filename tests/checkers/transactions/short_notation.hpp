// Histories of transactions in few signs: "ax1 ry12" appends 1 to x and reads y = [1 2], "rx_"
// reads nothing, "wx1" writes a register, and "wx1@5" does so with the revision 5.
#pragma once

#include <algorithm>
#include <cstddef>
#include <initializer_list>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/core/op.hpp"

namespace faultline {

inline Value short_transaction(std::string_view text, bool is_done, bool lists) {
  Value::List steps;
  while (!text.empty()) {
    std::string_view word = text.substr(0, text.find(' '));
    text.remove_prefix(std::min(text.size(), word.size() + 1));
    Value::List revision;
    if (const std::size_t at = word.find('@'); at != std::string_view::npos) {
      if (is_done) revision.emplace_back(word[at + 1] - '0');
      word = word.substr(0, at);
    }
    const Value key(word.substr(1, 1));
    Value::List digits;
    for (const char c : word.substr(2)) {
      if (c != '_') digits.emplace_back(c - '0');
    }
    Value read = digits.empty() ? Value() : lists ? Value(digits) : digits[0];
    Value::List step{word[0] == 'r' ? "r" : word[0] == 'a' ? "append" : "w", key};
    const Value written = digits.empty() ? Value() : digits[0];
    step.push_back(word[0] != 'r' ? written : is_done ? read : Value());
    step.insert(step.end(), revision.begin(), revision.end());
    steps.emplace_back(std::move(step));
  }
  return Value(std::move(steps));
}

class ShortHistory {
 public:
  struct Did {
    std::string_view what;
    Process process = -1;  // otherwise one of its own
    OpType outcome = OpType::ok;
  };

  explicit ShortHistory(bool lists = true) : lists_(lists) {}

  // All of them overlap.
  ShortHistory& together(std::initializer_list<Did> all) {
    std::vector<Process> processes;
    for (const Did& did : all) {
      processes.push_back(did.process >= 0 ? did.process : next_++);
      add(processes.back(), OpType::invoke, did.what);
    }
    std::size_t at = 0;
    for (const Did& did : all) add(processes[at++], did.outcome, did.what);
    return *this;
  }
  ShortHistory& then(std::string_view what, Process process = -1) {
    return together({{what, process}});
  }
  // While the others run that follow.
  ShortHistory& begin(Process process, std::string_view what) {
    add(process, OpType::invoke, what);
    return *this;
  }
  ShortHistory& end(Process process, std::string_view what) {
    add(process, OpType::ok, what);
    return *this;
  }

  operator const History&() const { return history_; }

 private:
  void add(Process process, OpType type, std::string_view what) {
    Op op = invocation(Symbol::of("txn"), short_transaction(what, type == OpType::ok, lists_));
    op.process = process;
    op.type = type;
    history_.push_back(std::move(op));
  }

  bool lists_;
  Process next_ = 100;
  History history_;
};

inline ShortHistory lists() {
  return ShortHistory();
}
inline ShortHistory registers() {
  return ShortHistory(false);
}

}  // namespace faultline
