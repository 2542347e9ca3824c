// Any bytes that look like the format, through the reader that users take. Compiled once a format,
// and once without one, for logs and what else stands around ops.
#include <cstdint>

#include "harness/core/tools/utf8.hpp"
#include "harness/import/formats/formats.hpp"
#include "harness/import/history_reader.hpp"
#include "harness/import/records/records.hpp"
#include "harness/store/jsonl/jsonl.hpp"
#include "tests/fuzz/require.hpp"

namespace faultline {
namespace {

void require_message(const Error& error) {
  require(error.message.starts_with("h:"), "an error names the file", error.message);
  require(error.message == printable(error.message), "an error can be shown", error.message);
}

void read(const std::string& bytes, ReadOptions options) {
  const Result<Source> source = Source::of_bytes("h", bytes);
  if (!source) return require_message(source.error());
  const Result<RecordedHistory> history = read_history(*source, options);
  if (!history) return require_message(history.error());
  const std::size_t lines = source->line_at(source->text().size());
  for (const std::string& note : history->notes) {
    require(note == printable(note), "a note can be shown", note);
  }
  require(history->lines.size() == history->ops.size(), "every op has its line", "");
  for (std::size_t i = 0; i < history->ops.size(); ++i) {
    const Op& op = history->ops[i];
    require(history->lines[i] >= 1 && history->lines[i] <= lines, "a line is in the file",
            to_string(op));
    require(op.process >= 0 || op.is_nemesis(), "every op has a process", to_string(op));
  }
}

template <class RecordsOf>
bool has_records(const std::string& text, RecordsOf records_of) {
  return records_of(Source::of_text("h", text), Schema()).has_value();
}

}  // namespace
}  // namespace faultline

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  std::string text(reinterpret_cast<const char*>(data), size);
#ifdef FAULTLINE_LOOKS_LIKE
  if (!formats::FAULTLINE_LOOKS_LIKE(text)) text.insert(0, FAULTLINE_BEGINNING);
  if (!formats::FAULTLINE_LOOKS_LIKE(text)) return 0;
#elif defined(FAULTLINE_RECORDS)
  if (!has_records(text, formats::FAULTLINE_RECORDS)) return 0;
#endif
  read(text, {});
  read(text, {.independent = true});
  read(text, {.transactions = true});
  return 0;
}
