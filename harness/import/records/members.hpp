// Member: a field of the records, as it is in a sample of them. Plain values; any thread.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "harness/import/formats/edn.hpp"

namespace faultline {

struct Member {
  std::string name;
  // The first value that is not null, without quotes. A map is "{", and a list "[", or "[{" if it
  // has maps.
  std::string value = {};
  bool is_text = false;      // that value
  bool is_in_first = false;  // the first record has the field
  bool varies = false;
  std::string last = {};
  unsigned steps = 0;       // from one value to the next
  unsigned steps_back = 0;  // to a lesser one, which the times of a log never do
  // The members that some record has beside this one: a bit for each of the first 64.
  std::uint64_t beside = 0;
  // The texts that it has, if they are few, each with the members that are not null beside it.
  std::vector<std::pair<std::string, std::uint64_t>> words = {};
};

// Adds the fields of one more record to the sample.
void add_members(const formats::Edn& record, std::vector<Member>& members, bool is_first = false);

}  // namespace faultline
