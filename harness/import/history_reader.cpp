#include "harness/import/history_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "harness/import/conventions/conventions.hpp"
#include "harness/import/formats/formats.hpp"
#include "harness/import/formats/transaction_reader.hpp"
#include "harness/import/input/history_files.hpp"
#include "harness/import/input/only_client.hpp"
#include "harness/import/input/unknown_format.hpp"
#include "harness/import/operations/record_history.hpp"
#include "harness/import/operations/requests.hpp"
#include "harness/import/operations/versioned_puts.hpp"
#include "harness/import/records/headless_table.hpp"
#include "harness/import/records/log_payload.hpp"
#include "harness/import/records/records.hpp"
#include "harness/import/schema/model_fields.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/store/jsonl/jsonl.hpp"
#include "harness/store/order/event_order.hpp"

namespace faultline {
namespace {

using formats::Records;
using formats::RecordsAre;

// A format that has a reader of its own.
struct FixedFormat {
  bool (*looks_like)(std::string_view text);
  Result<RecordedHistory> (*read)(const Source& source, bool is_literal);
  Dialect dialect;
};

// All that is left of a history of ours whose recorder ended at once is a part of the header.
bool looks_like_ours(std::string_view text) {
  return (text.size() > 1 && formats::kJsonlHeader.starts_with(text)) ||
         formats::looks_like_jsonl(text);
}

constexpr FixedFormat kOurs{looks_like_ours,
                            [](const Source& source, bool) { return formats::read_jsonl(source); },
                            Dialect::faultline};
constexpr FixedFormat kEtcds{
    formats::looks_like_operations_json,
    [](const Source& source, bool) { return formats::read_operations_json(source); },
    Dialect::others};
constexpr FixedFormat kJepsensLogs[] = {
    {formats::looks_like_console_log, formats::read_console_log, Dialect::jepsen},
    {formats::looks_like_history_txt, formats::read_history_txt, Dialect::jepsen}};

// Says how a text without an envelope is read: by a fixed format, as records, or not at all.
struct Reading {
  const FixedFormat* format = nullptr;
  std::optional<Records> records = {};

  explicit operator bool() const { return format != nullptr || records; }
  bool is_like(const Reading& other) const {
    return format == other.format && (!records || records->is_edn == other.records->is_edn);
  }
};

// The order matters: Porcupine's operations begin like etcd's, the JSON of others may begin like
// Faultline's own, and a console log may begin with anything.
Reading reading_of(const Source& source, const Schema& given) {
  const std::string_view text = source.text();
  std::optional<Records> json = formats::json_records(source, given);
  const RecordsAre kind = json ? formats::what_they_are(*json, given) : RecordsAre::others;
  const bool are_named_events = kind == RecordsAre::events && given.has(Role::type);
  if (kind != RecordsAre::operations && !are_named_events && kEtcds.looks_like(text))
    return {&kEtcds};
  if (kind != RecordsAre::others) return {.records = std::move(json)};
  if (kOurs.looks_like(text)) return {&kOurs};
  if (auto table = formats::table_records(source, given)) return {.records = std::move(table)};
  for (const FixedFormat& format : kJepsensLogs) {
    if (format.looks_like(text)) return {&format};
  }
  return {.records = formats::edn_records(source, given)};
}

// `log` is the log that the text was in, or null; so it is in all that follows.
Result<RecordedHistory> read_as(const Reading& reading, const Source& source,
                                const ReadOptions& options, const LogPayload* log) {
  if (reading.records) return formats::history_of(*reading.records, options, log);
  Result<RecordedHistory> history =
      reading.format->read(source, options.given.operations == Operations::literal);
  if (!history) return history;
  const auto applied = apply_conventions(source, reading.format->dialect, options, log, *history);
  if (!applied) return applied.error();
  return history;
}

// Reads a text as it is, or else the ops in its lines, whatever stands before and between them.
Result<RecordedHistory> read_lines(const Source& source, const ReadOptions& options,
                                   const LogPayload* log) {
  const Reading whole = reading_of(source, options.given);
  std::optional<Error> error;
  if (whole) {
    Result<RecordedHistory> history = read_as(whole, source, options, log);
    if (history || whole.format == &kOurs) return history;
    error = history.error();
  }
  LogPayload payload = payload_of_log(source.text());
  const Source text = source.rewritten(std::move(payload.text));
  const Reading bare = payload.ops > 0 ? reading_of(text, options.given) : Reading();
  if (!error && !bare) return unknown_format(source, options.given);
  if (payload.fault) return source.error(payload.fault->offset, payload.fault->what);
  // Another program may have written between the ops. Logs, which are of another format without
  // what stands around their ops, know that by themselves.
  if (error && (!bare || !payload.is_noise || !bare.is_like(whole))) return *error;
  Result<RecordedHistory> history =
      read_as(bare, text, options, payload.clock.has_times() || log == nullptr ? &payload : log);
  if (!history && error) return *error;
  if (history) payload.skipped.note_in(*history);
  return history;
}

Result<RecordedHistory> read_headless(const Source& source, const HeadlessTable& table,
                                      ReadOptions options, const LogPayload* log) {
  options.given.columns = table.columns;
  if (!table.columns.empty()) {
    if (Result<RecordedHistory> history = read_lines(source, options, log)) {
      history->has_guessed_keys = history->schema.has(Role::key);
      return history;
    }
  }
  return source.error(0,
                      "this table has no header line; add one, or name the columns, as in "
                      "--columns process,f,value,call,return");
}

// Returns whether the lines of a text can only be understood together, so that the prefixes of a
// log must be taken off all of them alike. Other ops are found in each line by itself.
bool needs_all_lines(const Source& source, const Schema& given) {
  const std::string_view text = source.text();
  const std::size_t first = std::min(text.find_first_not_of(" \t\r\n"), text.size());
  const std::string_view line = text.substr(first, text.find_first_of("\r\n", first) - first);
  const bool are_unknown_objects = line.starts_with('{') && payload_of_log(text).ops == 0;
  return are_unknown_objects || line == "[" || line == "{" ||
         formats::table_records(source, given) || formats::yaml_records(source, given) ||
         headless_table(text);
}

Result<RecordedHistory> read_text(const Source& source, const ReadOptions& options,
                                  const LogPayload* log);

Result<RecordedHistory> read_payload(const Source& source, LogPayload payload,
                                     const ReadOptions& options) {
  const Source text = source.rewritten(std::move(payload.text));
  Result<RecordedHistory> history = read_text(text, options, &payload);
  if (history) payload.skipped.note_in(*history);
  return history;
}

// Takes off the envelopes of a text, and reads what is left.
Result<RecordedHistory> read_text(const Source& source, const ReadOptions& options,
                                  const LogPayload* log) {
  constexpr std::size_t kBeginning = 1 << 16;
  if (auto beginning = without_prefixes(source.text().substr(0, kBeginning))) {
    if (needs_all_lines(source.rewritten(std::move(beginning->text)), options.given)) {
      // The end of a line that is longer than the beginning may show that it has no prefix.
      if (auto all = without_prefixes(source.text())) {
        return read_payload(source, std::move(*all), options);
      }
    }
  }
  if (auto plain = without_wrapping(source)) {
    if (!*plain) return plain->error();
    return read_text(source.rewritten(std::move(**plain)), options, log);
  }
  Result<RecordedHistory> history = read_lines(source, options, log);
  if (history || !options.given.columns.empty()) return history;
  if (const auto table = headless_table(source.text())) {
    return read_headless(source, *table, options, log);
  }
  // These come last, since a log may have name=value in front of ops that are JSON.
  for (const auto records_of :
       {formats::name_value_records, formats::yaml_records, formats::printed_records}) {
    const std::optional<Records> records = records_of(source, options.given);
    if (records) return formats::history_of(*records, options, log);
  }
  const auto foreign = foreign_notation(source.text());
  return foreign ? source.error(foreign->offset, foreign->what) : history.error();
}

Result<RecordedHistory> read_file(const Source& source, const ReadOptions& options) {
  // This comes first, since an archive may have whole lines of a history.
  if (const std::string_view advice = advice_on_file(source.text()); !advice.empty()) {
    return Error{fmt::format("{}: {}", source.name(), advice)};
  }
  if (const auto spans = formats::span_records(source, options.given)) {
    return formats::history_of(*spans, options, nullptr);
  }
  if (auto log = payload_of_json_log(source)) {
    if (!*log) return log->error();
    return read_payload(source, std::move(**log), options);
  }
  return read_text(source, options, nullptr);
}

// Reads the files of the clients of one run as one history. The lines are counted through them.
Result<RecordedHistory> read_together(const std::filesystem::path& path,
                                      const std::vector<std::filesystem::path>& files,
                                      const ReadOptions& options) {
  std::vector<Source> sources;
  std::string places;
  std::size_t line = 1;
  for (const std::filesystem::path& file : files) {
    Result<Source> source = Source::open(file);
    if (!source) return source.error();
    constexpr std::size_t kMostPlaces = 5;
    if (sources.size() < kMostPlaces) {
      places += fmt::format(", {} at line {}", source->name(), line);
    }
    line += source->line_at(source->text().size()) - (source->text().ends_with('\n') ? 1 : 0);
    sources.push_back(std::move(*source));
  }
  ReadOptions of_all = options;
  const std::string_view process = options.given.first(Role::process);
  if (process == kClientFile || (process.empty() && are_named_as_clients(files) &&
                                 !begin_with_own_clients(sources, options.given))) {
    of_all.given = of_all.given.with(kClientFile, Role::process);
  }
  Result<RecordedHistory> history = read_history(Source::joined(path.string(), sources), of_all);
  if (!history) return history;
  if (!is_order_known(*history)) {
    return Error{
        fmt::format("{}: it has one file for each client, and the order of their operations is "
                    "unknown; give every op its time",
                    path.string())};
  }
  history->has_file_of_each_client = true;
  history->notes.insert(history->notes.begin(),
                        fmt::format("the files of {} clients were read as one history, with lines "
                                    "numbered across the files{}{}",
                                    files.size(), places, files.size() > 5 ? ", ..." : ""));
  return history;
}

}  // namespace

Result<RecordedHistory> read_history(const Source& source, const ReadOptions& options) {
  const bool is_usual = !options.independent && options.given == Schema();
  if (options.transactions && is_usual && tells_order(source.text())) {
    if (auto plain = read_transactions(source)) {
      RecordedHistory history;
      history.format = plain->format;
      history.transactions = std::make_shared<Transactions>(std::move(plain->history));
      return history;
    }
  }
  ReadOptions settled = options;
  if (options.given.operations != Operations::literal) {
    settled.given.operations.reset();
    if (formats::has_versioned_puts(source, options.given))
      settled.given.operations = Operations::versioned;
  }
  const bool is_literal = settled.given.operations == Operations::literal;
  if (is_literal) settled.given = with_porcupines_events(source.text(), settled.given);
  Result<RecordedHistory> history = read_file(source, settled);
  const Schema with_copies = with_shared_fields(settled.given);
  if (is_literal && with_copies != settled.given &&
      !(history && formats::are_events_paired(history->ops))) {
    settled.given = with_copies;
    if (Result<RecordedHistory> other = read_file(source, settled)) history = std::move(other);
  }
  if (!history) return history;
  if (const std::string misfit = misfit_of(options.given, history->schema);
      !misfit.empty() && !options.is_part) {
    return Error{fmt::format("{}: {}", source.name(), misfit)};
  }
  if (source.lost_its_end()) {
    history->notes.emplace_back(
        "the file ends in zero bytes, as after a crash of the machine; they were dropped, and what "
        "was written last is missing");
  }
  return history;
}

Result<RecordedHistory> read_history(const std::filesystem::path& path,
                                     const ReadOptions& options) {
  const auto files = history_files(path, options.given);
  if (!files) return files.error();
  if (files->size() > 1) return read_together(path, *files, options);
  const Result<Source> source = Source::open(files->front());
  if (!source) return source.error();
  if (source->text().empty()) {
    return Error{source->name() + ": the file is empty; expected a recorded history"};
  }
  return read_history(*source, options);
}

}  // namespace faultline
