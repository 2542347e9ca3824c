// Finds other meanings that the values of a recorded history may have. Pure functions.
#pragma once

#include <boost/unordered/unordered_flat_set.hpp>
#include <cstddef>
#include <functional>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/import/schema/other_names.hpp"
#include "harness/store/recorded_history.hpp"

namespace faultline {

struct OtherReading {
  RecordedHistory history;
  std::string if_so;                      // what is taken for granted: "if -1 says that ..."
  std::string then;                       // what to record, or to say
  std::optional<std::string> model = {};  // what it is judged by then
};

// Returns another reading of the history, or nullopt if the history gives no reason for it.
using MakeReading = std::optional<OtherReading> (*)(const RecordedHistory&, std::string_view model);

// The readings by which a history that seems wrong may be right:
const std::vector<MakeReading>& excuses();
// ... even if the user named its model:
const std::vector<MakeReading>& excuses_of_any_model();
// By this reading, a history that seems right may be wrong: a read that failed has found nothing.
std::optional<OtherReading> absence_as_failure(const RecordedHistory& history,
                                               std::string_view model);

// The clocks of the clients differ by a constant time:
std::optional<OtherReading> clocks_apart(const RecordedHistory& history, std::string_view model);

// Nobody knows how those ops ended of whose completion `is_meant` is true, by its position.
void forget_endings(History& ops, const std::function<bool(std::size_t)>& is_meant);

// Returns whether the function reads or takes a value, or whether it leaves one.
bool returns_values(Symbol f);
bool leaves_values(Symbol f);
// Returns whether the op is the ok of a client's read.
bool is_reported_result(const Op& op);

// The values that were put in.
boost::unordered_flat_set<Value> written_values(const History& history);
// Returns whether the value is a list of [name value] pairs, as a JSON object becomes.
bool is_object(const Value& value);
// Returns where an answer has such a value: ".item" for {"empty":false,"item":4}, and an empty text
// for 4. Returns nullopt if it has none.
std::optional<std::string> path_to_written(const Value& answer,
                                           const boost::unordered_flat_set<Value>& written);

// Returns a note that names the first read of nil that missed a write, if nil means that there was
// nothing. Empty if there is none. `begins_with_value`: the object held something from the
// beginning. `must_be_new`: a read that misses a write that had ended is wrong in any case.
std::string note_on_nil_reads(const RecordedHistory& history, bool begins_with_value,
                              bool must_be_new = true);

// Returns whether a read of nil began after its object had a value.
bool has_late_nil_read(const RecordedHistory& history);

}  // namespace faultline
