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
// The readings by which a history that seems right may be wrong.
const std::vector<MakeReading>& suspicions();

// Nobody knows how those ops ended of whose completion `is_meant` is true, by its position.
void forget_endings(History& ops, const std::function<bool(std::size_t)>& is_meant);

bool is_one_of(std::string_view name, std::initializer_list<std::string_view> all);

// Returns whether the function reads or takes a value, or whether it leaves one.
bool returns_values(Symbol f);
bool leaves_values(Symbol f);

// The values that were put in.
boost::unordered_flat_set<Value> written_values(const History& history);

}  // namespace faultline
