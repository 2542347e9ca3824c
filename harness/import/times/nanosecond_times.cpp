#include "harness/import/times/nanosecond_times.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/import/operations/outcomes.hpp"
#include "harness/import/times/time_literal.hpp"
#include "harness/import/times/time_stamp.hpp"

namespace faultline::formats {
namespace {

// Converts the times of the current record.
NanosecondTimes converted(const TimesOfRecords& told, const NamesOfTimes& names,
                          Duration unit_of_call, Duration unit_of_end) {
  NanosecondTimes times;
  if (told.call) times.called = told.call->in_nanoseconds(unit_of_call);
  if (!times.called) return {};
  if (told.end && !told.is_never()) times.ended = told.end->in_nanoseconds(unit_of_end);
  times.never_returned = told.end && !times.ended;
  if (!times.ended) return names.is_from_end ? NanosecondTimes{} : times;
  if (names.is_duration) {
    times.lasted_nothing = *times.ended == 0;
    if (names.is_from_end) *times.called -= *times.ended;
    *times.ended += *times.called;
  }
  return times;
}

// The least that lies between two times that are told.
Duration step_of(const Sample& sample, ToldTime Sample::Operation::*time, Duration unit) {
  Duration step = kSecond;
  for (const Sample::Operation& operation : sample.operations) {
    step = std::min(step, (operation.*time).step_in(unit));
  }
  return step;
}

// A time lacks what is less than a step of its clock. By how much an operation may have ended later
// than it seems, beside calls of others that lack something, too.
Duration lack_of_ends(const Sample& sample, Duration unit_of_call, Duration unit_of_end) {
  const Duration of_call = step_of(sample, &Sample::Operation::call, unit_of_call);
  const Duration of_end = step_of(sample, &Sample::Operation::end, unit_of_end);
  return sample.names.is_duration ? std::max(of_call, of_end)
                                  : std::max(of_end - of_call, Duration{0});
}

// No operation is to seem to have ended before another began, if only a coarse clock says so.
// `own` are the positions of the operations of one client, or of all if clients are not told.
void end_late(std::vector<NanosecondTimes>& all, std::vector<std::size_t>& own, bool is_client,
              Duration lack) {
  std::ranges::stable_sort(own, {}, [&](std::size_t i) {
    return std::pair(*all[i].called, all[i].ended.value_or(*all[i].called));
  });
  const auto overlap = [&](std::size_t one, std::size_t next) {
    return all[one].ended > all[next].called;
  };
  const bool does_one_at_a_time =
      is_client && std::ranges::adjacent_find(own, overlap) == own.end();
  for (std::size_t i = 0; i < own.size(); ++i) {
    std::optional<Time>& ended = all[own[i]].ended;
    if (!ended) continue;
    *ended += lack;
    if (does_one_at_a_time && i + 1 < own.size()) ended = std::min(ended, all[own[i + 1]].called);
  }
}

}  // namespace

TimesOfRecords::TimesOfRecords(const Records& records, const Schema& schema,
                               const NamesOfTimes& names)
    : pass_(records),
      schema_(schema),
      names_(names),
      fields_(schema, {Role::f, Role::process, Role::value, Role::result}) {}

bool TimesOfRecords::next() {
  const Record* const record = pass_.next();
  if (record == nullptr) return false;
  client = f_ = {};
  call = end = std::nullopt;
  answer_ = nullptr;
  const Edn& map = record->tree.untagged();
  for (std::size_t i = 0; map.is_map() && i + 1 < map.items.size(); i += 2) {
    const std::string_view name = map.items[i].name();
    const Edn& value = map.items[i + 1].untagged();
    const Role role = fields_.see(name).role;
    if (value.is_nil()) continue;
    if (role == Role::process) client = value.spelling();
    if (role == Role::f) f_ = value.spelling();
    if (role == Role::value || role == Role::result) answer_ = &value;
    if (name == names_.call) call = told_time(value, stamps_);
    if (name == names_.end)
      end = names_.is_duration ? told_duration(value) : told_time(value, stamps_);
  }
  return true;
}

bool TimesOfRecords::has_answer() const {
  return answer_ != nullptr && (traits_of(schema_.function(f_)) & kOnlyReturns) != 0 &&
         outcome_in(Value(answer_->spelling())) == Outcome::other;
}

std::vector<NanosecondTimes> in_nanoseconds(const Records& records, const Schema& schema,
                                            const Sample& sample, Duration unit_of_call,
                                            Duration unit_of_end) {
  bool is_zero_an_end = !is_zero_never(sample, unit_of_end);
  std::vector<NanosecondTimes> all;
  std::map<std::string, std::vector<std::size_t>> clients;
  for (TimesOfRecords told(records, schema, sample.names); told.next();) {
    const NanosecondTimes times = converted(told, sample.names, unit_of_call, unit_of_end);
    is_zero_an_end = is_zero_an_end || (times.lasted_nothing && told.has_answer());
    if (times.called) clients[std::string(told.client)].push_back(all.size());
    all.push_back(times);
  }
  for (NanosecondTimes& times : all) times.lasted_nothing = times.lasted_nothing && !is_zero_an_end;
  const Duration lack = lack_of_ends(sample, unit_of_call, unit_of_end);
  for (auto& [client, own] : clients) end_late(all, own, !client.empty(), lack);
  return all;
}

}  // namespace faultline::formats
