#include "harness/import/times/operation_times.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <utility>

#include "harness/import/formats/edn_ops.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/import/schema/time_names.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

// Returns whether it is what programs write for the time of a return that never came.
bool says_never(const Edn& end, Time call) {
  constexpr double kFar = 0x1p62;  // some write 2^63 - 1
  double number = 0;
  if (const auto whole = end.kind == Edn::Kind::number ? end.integer() : std::nullopt) {
    number = static_cast<double>(*whole);
  } else {
    const std::string_view text = end.spelling();
    if (text.empty() || text.starts_with("0001-01-01")) return true;
    const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
    if (read.ec != std::errc{} || read.ptr != text.data() + text.size()) return false;
  }
  return number >= kFar || ((number == 0 || number == -1) && call > static_cast<Time>(number));
}

}  // namespace

OperationTimes::OperationTimes(const Schema& schema, std::optional<ConvertedTimes> converted)
    : schema_(schema),
      roles_(roles_of_times(schema)),
      converted_(std::move(converted)),
      times_(converted_ ? TimeUnits{} : stated_units(schema)) {}

bool OperationTimes::take_call(const Edn& call, Time& out) {
  if (!converted_) return times_.take(call, out);
  out = converted().called.value_or(0);
  return converted().called.has_value();
}

bool OperationTimes::has_returned(const Edn& end, Time call) const {
  if (!converted_) return !says_never(end, call);
  return converted().ended || (!converted().never_returned && !says_never(end, call));
}

bool OperationTimes::take_return(const Edn& end, Time& out) {
  if (!converted_) return times_.take(end, out);
  out = converted().ended.value_or(0);
  return converted().ended.has_value();
}

void OperationTimes::see_other_fields(const SeenFields& fields, const Edn& map, const Edn& call) {
  for (; fields_seen_ < fields.all().size(); ++fields_seen_) {
    const Field& field = fields.all()[fields_seen_];
    const TimeName time = time_name(field.name);
    if (field.role != Role::unknown || time.role != TimeRole::call || !time.unit ||
        !other_part_.empty())
      continue;
    other_part_ = field.name;
    unit_of_part_ = *time.unit;
  }
  if (other_part_.empty()) return;
  const Edn& other = field_of(map, other_part_);
  if (other.kind != Edn::Kind::number || call.kind != Edn::Kind::number) return;
  const std::int64_t used = call.integer().value_or(0);
  const std::int64_t part = other.integer().value_or(0);
  const std::int64_t rest = unit_of_part_ == kSecond ? used : part;  // beyond the seconds
  may_be_parts_ = may_be_parts_.value_or(true) && rest >= 0 &&
                  rest < (unit_of_part_ == kSecond ? kSecond : kSecond / unit_of_part_);
  std::erase_if(whole_units_, [&](Duration unit) {
    const double ratio = static_cast<double>(unit) / static_cast<double>(unit_of_part_);
    // The time that is used must not be the coarser one.
    return ratio > 1 ||
           std::abs(static_cast<double>(used) * ratio - static_cast<double>(part)) >= 1;
  });
}

Result<bool> OperationTimes::settle_units(bool has_read_all) {
  const Result<TimeUnits> units = times_.fitting_units();
  if (!units && (has_read_all || times_.are_commas_unclear())) return units.error();
  if (!units || *units == times_.units()) return true;
  times_ = OpTimes(*units);
  return false;
}

std::string OperationTimes::what_is_missing(const SeenFields& fields, bool has_ends) const {
  if (may_be_parts_ == true && whole_units_.empty()) {
    return fmt::format(
        "the time of a call seems to be split into two fields, of which \"{}\" is one; write it as "
        "one number",
        excerpt(other_part_));
  }
  std::string names;
  bool may_tell = false;
  for (const auto& [name, role] : fields.all()) {
    if (role == Role::outcome) return {};
    if (role != Role::unknown) continue;
    may_tell |=
        contains_any(letters_of(name), {"time", "duration", "latency", "elapsed", "took", "ms"});
    names += ' ' + excerpt(name);
  }
  if (has_ends || !may_tell) return {};
  return "no operation has the time of its \"return\", by the same clock as that of its call; "
         "their other fields are" +
         names + "; --field return=NAME or duration=NAME names it";
}

void OperationTimes::finish(RecordedHistory& history) const {
  times_.finish(history);
  const Time first = history.ops.empty() ? 0 : history.ops.front().time;
  for (Op& op : history.ops) op.time -= first;
  if (!converted_) return;
  history.notes.push_back(converted_->note);
  history.schema.time_units = converted_->units;
  const std::string_view moment = schema_.first(roles_.moment);
  if (roles_.other != Role::duration || time_name(moment).role != TimeRole::moment) return;
  history.unclear_time = moment;
  history.schema = history.schema.with(moment, converted_->is_from_end ? Role::end : Role::call);
}

}  // namespace faultline::formats
