// UnusedFields: watches the fields without a role while a file is read, and finds out which
// operations each could excuse. judgement/accounting.cpp decides what follows. One thread.
#pragma once

#include <array>
#include <boost/unordered/unordered_flat_map.hpp>
#include <boost/unordered/unordered_flat_set.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/import/formats/edn.hpp"
#include "harness/import/operations/requests.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/store/recorded_history.hpp"

namespace faultline::formats {

struct Parts;

class UnusedFields {
 public:
  enum Kind : std::uint8_t { kCall = 1, kEnd = 2, kOperation = kCall | kEnd };

  static constexpr std::size_t kMaxParts = 16;  // a larger object counts as one field

  // A reader calls these for each record: add() for each unknown field that is not nil, and end()
  // only if the record is a client's. `has_parts` says that the members of an object are added,
  // too.
  void begin() { current_.clear(); }
  void add(const Field& field, const Edn& value, bool has_parts = false) {
    current_.emplace_back(&field, &value, has_parts);
  }
  // `op` is the completion, unless the record is only a call.
  void end(Kind kind, const Parts& parts, const Op& op, unsigned traits, std::uint32_t line);

  // Gives the history the reach and the possible roles of each field that its schema leaves unused.
  void finish(RecordedHistory& history) const;

 private:
  // A record in which a field may matter.
  struct Sighting {
    std::uint32_t line = 0;
    std::uint32_t hash = 0;  // of the field's value
    std::uint8_t function = 0;
    bool is_read = false;
    bool has_answer = false;  // it is a read that returned a value, so it has succeeded
    bool is_blank = false;
  };

  struct Function {
    unsigned traits = 0;
    std::vector<std::uint32_t> lines;  // of its operations that are ok
  };

  struct Usage {
    void see_uniformity(const Edn& value, const Op& op);
    void see_value(const Edn& value, Kind kind, std::size_t hash);
    void see_version(const Op& op, std::size_t hash, bool is_change);

    Meaning meaning = Meaning::other;
    RequestId request_id;
    std::size_t calls = 0;  // records that have it
    std::size_t ends = 0;
    std::array<std::size_t, 64> successes{};  // that have it, by function
    std::uint64_t functions = 0;            // a bit for each
    std::vector<Sighting> sightings;
    // A sample of its values: those whose hash has no bit of the mask, with the kinds of records.
    boost::unordered_flat_map<std::size_t, std::uint8_t> sample;
    std::size_t mask = 0;
    double last = 0;
    bool may_be_id = true;  // its first value is no flag, object or name of a node
    bool repeats = false;
    bool has_words = false;  // so it is not an id
    bool has_texts = false;
    bool has_lists = false;
    bool is_reported = false;  // it is a part of the result
    bool are_flags = true;
    bool are_nodes = true;
    bool has_parts = true;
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
    boost::unordered_flat_map<Value, Value> last_versions;  // by key; see goes_back()
    boost::unordered_flat_set<std::size_t> versions;        // of changes, hashed with their keys
  };

  Usage& usage_of(const Field& field, const Edn& value, Symbol f);

  // These are in field_reach.cpp.
  bool is_label(const Usage& usage) const;
  bool is_whole(const Usage& usage) const;
  bool is_harmless(const Usage& usage) const;
  bool is_shared(const Usage& usage) const;
  bool may_be_condition(const Usage& usage) const;
  std::vector<std::uint32_t> odd_lines(const Usage& usage) const;
  std::vector<std::uint32_t> marked_lines(const Usage& usage) const;
  UnusedField assess(const Usage& usage) const;
  void add_roles(const std::string& name, const Usage& usage, RecordedHistory& history) const;

  std::vector<std::tuple<const Field*, const Edn*, bool>> current_;
  std::map<const Field*, Usage> usages_;
  std::size_t calls_ = 0;
  std::size_t ends_ = 0;
  std::uint64_t functions_ = 0;
  std::array<Function, 64> by_function_;  // by the number of its bit
  bool has_reads_ = false;
  bool has_transactions_ = false;
  bool has_results_ = false;  // some read has a field for what it returned
  bool has_deletes_ = false;
};

}  // namespace faultline::formats
