// ListTexts: reads the lists that transactions have read, of which there may be a million of
// hundreds of elements each. Nearly all reads of a key begin alike, so that a list is compared with
// what an earlier one looked like, byte by byte, and only what is new is taken apart. One thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/core/transaction_encoder.hpp"

namespace faultline {

class ListTexts {
 public:
  explicit ListTexts(TransactionEncoder& encoder) : encoder_(encoder) {}

  // `at` is behind the bracket that opens a list of integers, and is moved behind the one that
  // closes it. False: it has something else.
  bool read(const char*& at, const char* end, std::uint32_t key, Transactions::MicroOp& read);

 private:
  struct Known {  // how the first list of the key is written
    std::string text;
    std::vector<std::uint32_t> ends;  // of each element
  };

  bool parse(const char*& at, const char* end, std::uint32_t key);

  TransactionEncoder& encoder_;
  std::vector<Known> known_;  // by key
  std::vector<std::uint32_t> versions_;
  std::vector<std::uint32_t> ends_;  // of what was taken apart, from where that began
};

}  // namespace faultline
