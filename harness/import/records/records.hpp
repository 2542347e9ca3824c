// Records: the records of a text, which can be read again and again, and a sample of their fields.
// Each notation has a function here that recognizes it. Everything behind this stage is the same
// for all notations. One thread; the source must outlive the records.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/import/records/members.hpp"
#include "harness/import/records/record.hpp"
#include "harness/store/schema.hpp"

namespace faultline::formats {

// Literal operations need no function. If no record has one, each gets this field and this name.
inline constexpr std::string_view kOnlyFunction = "function_";
inline constexpr std::string_view kNameOfOnlyFunction = "apply";

// A given field whose name begins like this is added to each record, as a copy of the field that
// the rest names. So one field can have two roles.
inline constexpr std::string_view kCopyOf = "copy of ";

inline std::string_view original_name(std::string_view name) {
  return name.substr(name.starts_with(kCopyOf) ? kCopyOf.size() : 0);
}

class Records {
 public:
  using MakeReader = std::function<std::unique_ptr<RecordReader>()>;

  // One reading of the records, from the first to the last.
  class Pass {
   public:
    explicit Pass(const Records& records) : records_(records), reader_(records.make_reader_()) {}

    // Returns null at the end, and at a fault. The record is valid until the next call.
    const Record* next() { return reader_->next(record_) ? prepared() : nullptr; }
    const Record* skip_to(std::size_t offset) {
      return reader_->skip_to(offset, record_) ? prepared() : nullptr;
    }
    const std::optional<Fault>& fault() const { return huge_ ? huge_ : reader_->fault(); }
    // Returns what was read of the record at which there is a fault.
    const Record& broken() const { return record_; }
    bool has_unfolded() const { return has_unfolded_; }  // nested fields of any record
    // Is called when the history of all records is made, and completes it.
    Result<void> finish(RecordedHistory& history) const;

   private:
    const Record* prepared();

    const Records& records_;
    std::unique_ptr<RecordReader> reader_;
    Record record_;
    std::optional<Fault> huge_;
    std::size_t count_ = 0;
    bool may_be_cut_ = false;
    bool has_unfolded_ = false;
  };

  // `columns` are the names of fields that exist even if no record has a value for them.
  Records(const Source& source, Schema given, MakeReader make_reader,
          const std::vector<std::string>& columns = {});

  const Source& source() const { return *source_; }
  // Returns the fields of the first records, and of some from all over the text.
  const std::vector<Member>& members() const { return members_; }
  std::size_t first_offset() const { return first_offset_; }
  // Returns why the first record cannot be read, if it cannot.
  const std::optional<Fault>& first_fault() const { return first_fault_; }
  // Returns an error at the form, if that stands in the text as it is, and otherwise at the record.
  Error error(const Record& record, const Edn& form, std::string_view what) const;

  // Returns whether the text ends with the last value of a record, which may be incomplete.
  bool may_be_cut() const;
  // Returns the same records with that one torn.
  Records with_torn_end() const;
  // Returns the same records, each of them changed by `rewrite`.
  Records rewritten(std::function<void(Record&)> rewrite) const;

  bool is_edn = false;
  bool is_table = false;  // a field that a record lacks is an empty cell

 private:
  void take_sample(const std::vector<std::string>& columns);

  const Source* source_;
  Schema given_;
  MakeReader make_reader_;
  std::vector<Member> members_;
  std::vector<std::string> copies_;  // see kCopyOf
  std::size_t first_offset_ = 0;
  std::optional<Fault> first_fault_;
  bool has_nested_fields_ = true;  // unless the sample shows that there are none
  bool names_files_;
  bool tears_end_ = false;
  bool adds_function_ = false;
  std::function<void(Record&)> rewrite_;
};

// Each of these returns nullopt if the text is not in its notation.

// JSON objects, or the dictionaries that Python prints: one behind the other, or in lists.
std::optional<Records> json_records(const Source& source, const Schema& given);
// Maps of EDN, in the same layouts.
std::optional<Records> edn_records(const Source& source, const Schema& given);
// The rows of a table (CSV, RFC 4180, and what spreadsheets and databases make of it) whose header,
// or `given`, names the columns of operations or events.
std::optional<Records> table_records(const Source& source, const Schema& given);
// Lines of name=value pairs: logfmt, or Op{process=1, f=write} and Op(process=1, f='write').
std::optional<Records> name_value_records(const Source& source, const Schema& given);
// A small part of YAML: a list of records, or a document for each, with plain values.
std::optional<Records> yaml_records(const Source& source, const Schema& given);
// Objects as programs print their own, in one line or in several: {ClientID:1 Op:read} of Go's %+v,
// Operation { value: Some(3) } of Rust's {:?}, { client: 1, op: 'read' } of Node's console.log.
std::optional<Records> printed_records(const Source& source, const Schema& given);
// The spans of clients in the traces of OpenTelemetry (OTLP), Jaeger and Zipkin. The name of a span
// is its function, and its attributes are the other fields.
std::optional<Records> span_records(const Source& source, const Schema& given);

// Returns the records of a notation that is recognized by reading the first one.
std::optional<Records> records_if_any(const Source& source, const Schema& given,
                                      Records::MakeReader make_reader);

}  // namespace faultline::formats
