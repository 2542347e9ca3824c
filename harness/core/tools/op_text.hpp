// OpText: describes the operations of clients for people. Terminal, page and timeline all use it.
// A plain value; all texts are printable.
//
// Most workloads have values that speak for themselves: "write 3". Those of `store` are nested
// lists (checkers/store/store.hpp), so they are put into words: "get key 3 -> absent at revision
// 9". Those of `api` hold texts of JSON (harness/api/call_op.hpp), which are shown as they are.
#pragma once

#include <string>

#include "harness/core/op.hpp"

namespace faultline {

class OpText {
 public:
  // Finds out from the functions and the shapes of their values whether the history is of a store,
  // or of an API.
  explicit OpText(const History& history);

  bool is_of_store() const { return is_of_store_; }
  bool is_api_call(const Op& op) const;  // which may be a `read`

  // These return the words for the value of an invocation, and for that of its ok. They are empty
  // if there is no value.
  std::string argument(const Op& invoked) const;
  std::string result(const Op& invoked, const Op& completed) const;

  // Returns the operation as it was asked for, with its key: "cas [1 2], key 3".
  std::string call(const Op& invoked) const;
  // Returns the few words on a bar of a drawing: "read 2", "cas [1 2] failed". In both of these
  // functions `completed` is null if the operation never ended.
  std::string label(const Op& invoked, const Op* completed) const;
  // Returns it with its key and its outcome: "cas [1 2], key 3: fail (mismatch)".
  std::string whole(const Op& invoked, const Op* completed) const;

 private:
  std::string after_name(const Op& op, const std::string& words) const;
  std::string with_result(const Op& invoked, const Op* completed) const;
  std::string key_of(const Op& invoked) const;

  bool has_api_reads_ = false;
  bool is_of_store_ = false;
};

}  // namespace faultline
