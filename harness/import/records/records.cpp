#include "harness/import/records/records.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "harness/import/formats/edn_ops.hpp"
#include "harness/import/records/nested_fields.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {

const Record* Records::Pass::prepared() {
  constexpr std::size_t kOften = 1 << 16;
  if (++count_ % kOften == 0) records_.source().let_go(record_.offset);
  if (record_.may_be_cut && records_.tears_end_) record_.tear();
  may_be_cut_ = record_.may_be_cut && !record_.is_torn;
  if (records_.has_nested_fields_) has_unfolded_ |= unfold_nested_fields(record_, records_.given_);
  if (record_.is_huge()) {
    huge_ = Fault{record_.offset,
                  fmt::format("expected an operation, found a record with more than {} fields",
                              Record::kMaxFields)};
    return nullptr;
  }
  if (records_.names_files_ && record_.tree.is_map()) {
    const std::filesystem::path file = records_.source().file_of_line(record_.line);
    if (!file.empty()) record_.add(kClientFile, record_.keep(file.stem().string()));
  }
  for (const std::string& name : records_.copies_) {
    if (const Edn* const form = find_keyword(record_.tree, original_name(name)))
      record_.add(name, Edn(*form));
  }
  if (records_.adds_function_ && record_.tree.is_map())
    record_.add(kOnlyFunction, {Edn::Kind::text, kNameOfOnlyFunction, {}});
  if (records_.rewrite_) records_.rewrite_(record_);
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
  for (const Field& field : given_.fields) {
    if (field.name.starts_with(kCopyOf)) copies_.push_back(field.name);
  }
  take_sample(columns);
  const auto names_function = [this](const Member& member) {
    if (given_.has(Role::f)) return member.name == given_.first(Role::f);
    return member.is_text && !is_tag_name(member.name) &&
           std::ranges::count(kNamesOfFunction, letters_of(member.name)) > 0;
  };
  adds_function_ =
      given_.operations && !members_.empty() && std::ranges::none_of(members_, names_function);
  if (!adds_function_) return;
  members_.clear();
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
  const auto is_nested = [](const Field& field) { return own_name(field.name) != field.name; };
  has_nested_fields_ = pass.has_unfolded() || std::ranges::any_of(given_.fields, is_nested);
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

Records Records::rewritten(std::function<void(Record&)> rewrite) const {
  Records other = *this;
  other.rewrite_ = std::move(rewrite);
  other.members_.clear();
  other.take_sample({});
  return other;
}

std::optional<Records> records_if_any(const Source& source, const Schema& given,
                                      Records::MakeReader make_reader) {
  const std::unique_ptr<RecordReader> reader = make_reader();
  Record first;
  if (!reader->next(first) && !reader->fault()) return std::nullopt;
  return Records(source, given, std::move(make_reader));
}

}  // namespace faultline::formats
