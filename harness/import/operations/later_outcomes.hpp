// LaterOutcomes: how operations ended of which that can only be told beside the others: an acquire
// that returned nothing where others returned "OK", a status 0 among codes of HTTP. One thread.
#pragma once

#include <boost/unordered/unordered_flat_set.hpp>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/store/recorded_history.hpp"

namespace faultline::formats {

class LaterOutcomes {
 public:
  struct Operation {
    std::uint32_t completion;  // its position among the ops as they were read
    std::uint32_t line;
    OpType otherwise = OpType::info;
  };
  struct Fault {
    std::uint32_t line;
    std::string what;
  };

  // What came back from one that asked for a lock, or from a cas.
  void see_answer(Operation operation, const Value& answer);
  // Its code was 0.
  void see_zero_code(Operation operation) { zero_codes_.push_back(operation); }

  // It changed something, and returned false: that nothing was replaced, or that it was refused.
  void see_false(Operation operation) { false_.push_back(operation.line); }

  // It returned what may be an error, and nothing else says that it was ok.
  void see_read(Operation operation, unsigned traits, const Op& completed);
  // It changed something and returned this, in a variant with the name `tag` or in none.
  void see_result(Operation operation, Symbol f, const Value& result, Symbol tag = {}) {
    returned_[f.id()].push_back({operation, tag, result});
  }
  // A read returned "ok" beside its value, so results may be outcomes.
  void see_done() { returns_outcomes_ = true; }
  // A read returned a word such as "not_found", and no value.
  void see_absent(Operation operation) { absent_.push_back(operation); }
  // A word in it may mean that it ended as it seems, or that it ended `otherwise`, with no answer.
  void doubt(Operation operation, std::string_view word, OpType otherwise = OpType::info) {
    operation.otherwise = otherwise;
    unclear_[std::string(word)].push_back(operation);
  }
  // A change counts as ok, but the word may mean that it did not happen.
  void see_possible_refusal(Operation operation, const std::string& word) {
    refusals_[word].push_back(operation);
  }

  // Finds the operations that lack a field which others of their function have.
  class Gaps {
   public:
    void see(Operation operation, Symbol f, bool has_field);
    std::vector<Operation> all() const;

   private:
    struct Function {
      bool has_field = false;
      std::vector<Operation> gaps;
    };
    std::vector<Function> functions_;  // by the id of the name
  };
  Gaps results;
  Gaps answers;  // of reads that are said to be ok, so that no option may drop them
  Gaps flags;  // such as "ok":true, which Go leaves out if it is false

  // Ends the `ops` as they ended, and gives `history` the notes and the doubts. Returns a fault if
  // it cannot be told how one ended.
  std::optional<Fault> decide(bool has_http_codes, const Schema& schema, History& ops,
                              RecordedHistory& history);

 private:
  using OperationsByWord = std::map<std::string, std::vector<Operation>>;

  struct Reply {
    Operation operation;
    Symbol tag;
    Value result;
  };

  bool doubt_odd_results(const std::vector<Reply>& replies, Symbol f,
                         const boost::unordered_flat_set<Value>& written);
  void note_doubts(std::optional<UnclearEnds> meaning, History& ops, RecordedHistory& history);
  void fail_reads(History& ops, RecordedHistory& history);
  std::optional<Fault> take_refusals(History& ops, RecordedHistory& history);

  std::vector<Operation> zero_codes_;
  std::vector<Operation> nothing_;
  std::vector<Operation> zero_;
  std::vector<Operation> locked_;
  std::vector<Operation> empty_;
  std::vector<std::uint32_t> false_;
  struct ReadError {
    Operation operation;
    bool may_have_changed = false;
    std::string said;
  };
  std::vector<ReadError> errors_;
  OperationsByWord unclear_;
  OperationsByWord refusals_;                             // see RecordedHistory::possible_refusals
  std::map<std::uint16_t, std::vector<Reply>> returned_;  // by the id of the function
  std::vector<Operation> absent_;
  bool returns_outcomes_ = false;
  bool has_one_ = false;
  bool has_number_ = false;  // a token
  bool has_done_ = false;
  bool has_any_ = false;
  bool first_is_zero_ = false;
};

}  // namespace faultline::formats
