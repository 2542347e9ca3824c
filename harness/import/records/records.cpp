#include "harness/import/records/records.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <utility>

#include "harness/import/schema/other_names.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

bool has_function(const Edn& map, const Schema& given) {
  for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
    const Edn& value = map.items[i + 1];
    const bool is_name = !value.name().empty() || given.function(value.source) != value.source;
    if (is_name && is_name_of_function(map.items[i].name(), given)) return true;
  }
  return false;
}

// A program that marshals the input of a model has the call in an object of its own:
// {"client":0,"input":{"op":"put","key":"x"},"output":{}}. Puts the fields of that object in its
// place, and returns whether there was one.
bool unfold_call(Edn& map, const Schema& given) {
  constexpr std::string_view kNames[] = {"input",      "request", "req",      "call",
                                         "invocation", "op",      "operation"};
  if (!map.is_map()) return false;
  std::optional<std::size_t> call;
  for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
    const std::string_view name = map.items[i].name();
    const Edn& value = map.items[i + 1];
    if (!value.is_map()) {
      if (is_name_of_function(name, given)) return false;
    } else if (std::ranges::count(kNames, letters_of(name)) > 0 && has_function(value, given)) {
      call = i;
    }
  }
  if (!call) return false;
  std::vector<Edn> fields = std::move(map.items[*call + 1].items);
  const auto place = map.items.begin() + static_cast<std::ptrdiff_t>(*call);
  map.items.insert(map.items.erase(place, place + 2), std::make_move_iterator(fields.begin()),
                   std::make_move_iterator(fields.end()));
  return true;
}

}  // namespace

const Record* Records::Pass::prepared() {
  constexpr std::size_t kOften = 1 << 16;
  if (++count_ % kOften == 0) records_.source().let_go(record_.offset);
  if (record_.may_be_cut && records_.tears_end_) record_.tear();
  may_be_cut_ = record_.may_be_cut && !record_.is_torn;
  if (records_.has_nested_calls_) {
    while (unfold_call(record_.tree, records_.given_)) has_unfolded_ = true;
  }
  if (records_.names_files_ && record_.tree.is_map()) {
    const std::filesystem::path file = records_.source().file_of_line(record_.line);
    if (!file.empty()) record_.add(kClientFile, record_.keep(file.stem().string()));
  }
  return &record_;
}

Result<void> Records::Pass::finish(RecordedHistory& history) const {
  history.may_be_cut = may_be_cut_ && std::ranges::count(history.lines, record_.line) > 0;
  return reader_->finish(history);
}

Records::Records(const Source& source, Schema given, MakeReader make_reader,
                 const std::vector<std::string>& columns)
    : source_(&source),
      given_(std::move(given)),
      make_reader_(std::move(make_reader)),
      names_files_(given_.first(Role::process) == kClientFile) {
  take_sample(columns);
}

// Not every operation has an error or a return, and it may take a while until somebody reads.
void Records::take_sample(const std::vector<std::string>& columns) {
  constexpr std::size_t kMost = 500;
  for (const std::string& name : columns) members_.push_back({.name = name, .is_in_first = true});
  Pass pass(*this);
  const Record* record = pass.next();
  if (record == nullptr) {
    first_fault_ = pass.fault();
    add_members(pass.broken().tree, members_);
  } else {
    first_offset_ = record->offset;
  }
  std::size_t begin = 0;
  for (std::size_t i = 0; record != nullptr && i < kMost; ++i, record = pass.next()) {
    add_members(record->tree, members_, i == 0);
    begin = record->offset;
  }
  has_nested_calls_ = pass.has_unfolded();
  const std::size_t step = (source_->text().size() - begin) / kMost;
  for (std::size_t i = 1; record != nullptr && i < kMost; ++i) {
    add_members(record->tree, members_);
    record = pass.skip_to(begin + i * step);
  }
}

Error Records::error(const Record& record, const Edn& form, std::string_view what) const {
  const std::string_view text = source_->text();
  const bool is_in_text = std::greater_equal<>()(form.source.data(), text.data()) &&
                          std::less<>()(form.source.data(), text.data() + text.size());
  return source_->error(
      is_in_text ? static_cast<std::size_t>(form.source.data() - text.data()) : record.offset,
      what);
}

bool Records::may_be_cut() const {
  if (source_->text().ends_with('\n')) return false;
  Pass pass(*this);
  bool is_cut = false;
  while (const Record* record = pass.next()) is_cut = record->may_be_cut;
  return is_cut;
}

Records Records::with_torn_end() const {
  Records torn = *this;
  torn.tears_end_ = true;
  return torn;
}

std::optional<Records> records_if_any(const Source& source, const Schema& given,
                                      Records::MakeReader make_reader) {
  const std::unique_ptr<RecordReader> reader = make_reader();
  Record first;
  if (!reader->next(first) && !reader->fault()) return std::nullopt;
  return Records(source, given, std::move(make_reader));
}

}  // namespace faultline::formats
