// UnusedFields: watches the fields without a role while a file is read, and finds out which of them
// are harmless. judgement/accounting.cpp decides what follows for the others. One thread.
#pragma once

#include <array>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/import/formats/edn.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/store/recorded_history.hpp"

namespace faultline::formats {

struct Parts;

class UnusedFields {
 public:
  enum Kind : std::uint8_t { kCall = 1, kEnd = 2, kOperation = kCall | kEnd };

  // A reader calls these for each record: add() for each unknown field that is not nil, and end()
  // only if the record is a client's.
  void begin() { current_.clear(); }
  void add(const Field& field, const Edn& value) { current_.emplace_back(&field, &value); }
  // `op` is the completion, unless the record is only a call.
  void end(Kind kind, const Parts& parts, const Op& op, unsigned traits, std::uint32_t line);

  // Gives the history the reach and the possible roles of each field that its schema leaves unused.
  void finish(RecordedHistory& history) const;

 private:
  struct Usage {
    void see_value(const Edn& value, Kind kind, std::size_t hash);
    void see_version(const Op& op, std::size_t hash, bool is_change);

    Meaning meaning = Meaning::other;
    std::size_t calls = 0;  // records that have it
    std::size_t ends = 0;
    std::array<std::size_t, 64> changes{};  // as `changes_`
    std::uint64_t functions = 0;            // a bit for each
    std::vector<std::uint32_t> lines;       // of the records in which it may matter
    // A sample of its values: those whose hash has no bit of the mask, with the kinds of records.
    boost::unordered_flat_map<std::size_t, std::uint8_t> sample;
    std::size_t mask = 0;
    double last = 0;
    bool repeats = false;
    bool has_words = false;  // so it is not an id
    bool has_texts = false;
    bool has_dates = false;
    bool has_trouble = false;
    bool are_labels = true;  // texts, or blank
    bool are_numbers = true;
    bool are_codes = true;  // of HTTP
    bool ascends = true;
    bool is_of_changes = false;
    bool doubles_value = false;  // it stands beside one
    bool doubles_result = false;
    bool is_uniform = true;                          // it always has the value in `firsts`
    boost::unordered_flat_map<Value, Value> firsts;  // by key; of a remark, by function
    // By key and version: the value, and whether a change had that version.
    boost::unordered_flat_map<std::size_t, std::pair<Value, bool>> versions;
  };

  bool is_label(const Usage& usage) const;
  FieldReach reach_of(const Usage& usage) const;

  std::vector<std::pair<const Field*, const Edn*>> current_;
  std::map<const Field*, Usage> usages_;
  std::size_t calls_ = 0;
  std::size_t ends_ = 0;
  std::uint64_t functions_ = 0;
  std::array<std::size_t, 64> changes_{};  // that succeeded, by the bit of their function
  bool has_reads_ = false;
};

}  // namespace faultline::formats
