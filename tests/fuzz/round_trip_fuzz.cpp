// What can be read, of any format, is written in each format that we write, read again, and is the
// same but for what the format has no place for.
#include <algorithm>
#include <cstdint>
#include <map>

#include "harness/import/history_reader.hpp"
#include "harness/import/history_writer.hpp"
#include "tests/fuzz/require.hpp"
#include "tests/harness/import/as_in_edn.hpp"

namespace faultline {
namespace {

// Returns whether each completion has the key of its invocation. The checkers refuse a history in
// which one has another, and in EDN that [key value] would be taken for a value.
bool keeps_keys(const History& ops) {
  std::map<Process, Value> keys;
  return std::ranges::all_of(ops, [&](const Op& op) {
    if (op.type == OpType::invoke) keys[op.process] = op.key;
    return op.is_nemesis() || !keys.contains(op.process) || keys[op.process] == op.key;
  });
}

void round_trip(const RecordedHistory& history, OutputFormat format) {
  std::string text;
  const auto written = write_history(history, "h", format, [&](std::string_view piece) {
    text += piece;
    return Result<void>();
  });
  if (!written) {
    const std::string& message = written.error().message;
    require(message.find("nested lists") != std::string::npos, "only what is too deep is refused",
            message);
    return;
  }
  if (text.empty()) return;
  const bool edn = format == OutputFormat::edn;
  const History expected = edn ? as_in_edn(history.ops) : history.ops;
  const Result<RecordedHistory> again =
      read_history(Source::of_text("again", text), {.independent = edn && is_keyed(expected)});
  require(again.has_value(), "what was written can be read",
          again ? "" : again.error().message + "\n" + text);
  require(again->nil_read_unconstrained == history.nil_read_unconstrained,
          "a read of nothing keeps its meaning", text);
  require(again->ops == expected, "the ops are the same", text);
}

}  // namespace
}  // namespace faultline

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  const std::string text(reinterpret_cast<const char*>(data), size);
  const Result<RecordedHistory> history = read_history(Source::of_text("h", text));
  if (!history) return 0;
  round_trip(*history, OutputFormat::jsonl);
  if (keeps_keys(history->ops)) round_trip(*history, OutputFormat::edn);
  return 0;
}
