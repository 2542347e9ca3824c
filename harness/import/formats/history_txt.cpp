#include <fmt/format.h>

#include <utility>

#include "harness/import/formats/formats.hpp"
#include "harness/import/formats/log_line.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
bool looks_like_history_txt(std::string_view text) {
  Lines lines(text);
  Line line;
  while (lines.next(line) && line.is_blank()) {
  }
  SymbolCache symbols;
  LogLine parsed;
  Fault fault;
  return match_log_line(line.text, 0, symbols, parsed, fault) != LogMatch::no_op;
}

Result<RecordedHistory> read_history_txt(const Source& source) {
  RecordedHistory history;
  history.format = "history-txt";
  history.nil_read_unconstrained = true;
  history.expect_op_a_line(source.text());
  SymbolCache symbols;
  LogLine parsed;
  Fault fault;
  std::size_t continued = 0;
  Lines lines(source.text());
  for (Line line; lines.next(line);) {
    let_go_at_times(source, line.number, line.offset);
    if (line.is_blank()) continue;
    switch (match_log_line(line.text, 0, symbols, parsed, fault)) {
      case LogMatch::op:
        parsed.op.error = error_of(parsed);
        history.ops.push_back(std::move(parsed.op));
        history.lines.push_back(line.number);
        history.may_be_cut = !line.terminated;
        break;
      case LogMatch::fault:
        if (line.terminated) return source.error(line.offset + fault.offset, fault.what);
        drop_torn_line(line.number, history);
        break;
      case LogMatch::no_op:
        // Jepsen prints an error as it is, even if it has several lines.
        if (!history.ops.empty() && !history.ops.back().error.empty()) {
          ++continued;
        } else if (line.terminated) {
          return source.error(line.offset,
                              "expected an op: process, :type, :f and value, apart by tabs");
        } else {
          drop_torn_line(line.number, history);
        }
    }
  }
  if (continued > 0) {
    history.notes.push_back(
        fmt::format("lines that continue the error of an op, skipped: {}", continued));
  }
  return history;
}

}  // namespace faultline::formats
