#include "harness/store/jsonl/jsonl.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>

#include "harness/json/json_value.hpp"
#include "harness/store/jsonl/json_line.hpp"
#include "harness/store/jsonl/op_words.hpp"
#include "harness/store/jsonl/symbol_cache.hpp"
#include "harness/store/order/event_order.hpp"

namespace faultline::formats {
namespace {

// One event: [time,process,type,f,key,value,error], the last three left out where absent.
class OpParser {
 public:
  bool parse(JsonLine& line, Op& op) {
    std::int64_t time = 0;
    if (!line.punctuation('[', "'[', an op [time,process,type,f,key,value,error]")) return false;
    if (!line.integer(time, "the time, an integer")) return false;
    op.time = time;
    if (!comma(line, "process") || !process(line, op)) return false;
    if (!comma(line, "type") || !type(line, op)) return false;
    if (!comma(line, "f") || !line.string(text_, "f, a string")) return false;
    op.f = symbols_.of(text_);
    return optional_columns(line, op) && line.punctuation(']', "',' or ']'") && line.end();
  }

 private:
  static bool comma(JsonLine& line, const char* next) {
    return line.at(',') ? line.punctuation(',', "','")
                        : line.fail(std::string("',' and the ") + next);
  }

  bool process(JsonLine& line, Op& op) {
    constexpr const char* kExpected = R"(the process, an integer or "nemesis")";
    const bool is_name = line.at('"');
    const std::size_t mark = line.mark();
    if (is_name) {
      if (!line.string(text_, kExpected)) return false;
      op.process = kNemesis;
      return text_ == "nemesis" || line.fail_at(mark, kExpected);
    }
    std::int64_t number = 0;
    if (!line.integer(number, kExpected)) return false;
    const auto id = process_id(number);
    if (id) op.process = *id;
    return id || line.fail_at(mark, "a process from 0 to 2147483647");
  }

  bool type(JsonLine& line, Op& op) {
    constexpr const char* kExpected = R"(the type, "invoke", "ok", "fail" or "info")";
    line.at('"');
    const std::size_t mark = line.mark();
    if (!line.string(text_, kExpected)) return false;
    const auto known = op_type(text_);
    if (known) op.type = *known;
    return known || line.fail_at(mark, kExpected);
  }

  bool optional_columns(JsonLine& line, Op& op) {
    if (!line.at(',')) return true;
    if (!line.punctuation(',', "','") || !line.value(op.key, "the key")) return false;
    if (!line.at(',')) return true;
    if (!line.punctuation(',', "','") || !line.value(op.value, "the value")) return false;
    if (!line.at(',')) return true;
    if (!line.punctuation(',', "','")) return false;
    if (line.at('n')) {
      Value null;
      return line.value(null, "the error, a string or null");
    }
    if (!line.string(text_, "the error, a string or null")) return false;
    op.error = symbols_.of(text_);
    return true;
  }

  std::string_view text_;
  SymbolCache symbols_;
};

// Into `history`, what it says of all ops.
Result<void> read_header(const Source& source, const Line& line, RecordedHistory& history) {
  if (!line.terminated && kJsonlHeader.starts_with(line.text)) {
    return source.error(line.offset + line.text.size(),
                        "the header is cut off; nothing was recorded");
  }
  const Json header = Json::parse(line.text.begin(), line.text.end(), nullptr, false);
  const auto is = [&](const char* key, const Json& expected) {
    const auto it = header.find(key);
    return it != header.end() && *it == expected;
  };
  if (!header.is_object() || !is("faultline", "history")) {
    return source.error(line.offset,
                        R"(expected the header of a history, {"faultline":"history",...})");
  }
  if (!is("version", kJsonlVersion)) {
    return source.error(
        line.offset, fmt::format("expected version {} of the history format, found {}; a newer "
                                 "faultline may read it",
                                 kJsonlVersion, excerpt(header.value("version", Json()).dump())));
  }
  if (!is("columns", Json::parse(kJsonlHeader)["columns"])) {
    return source.error(line.offset,
                        "expected the columns " + Json::parse(kJsonlHeader)["columns"].dump());
  }
  history.nil_read_unconstrained = header.contains("nil_read");
  if (history.nil_read_unconstrained && !is("nil_read", "unconstrained")) {
    return source.error(line.offset, R"(expected "unconstrained" as nil_read, or none)");
  }
  history.order_is_told = header.contains("order");
  if (history.order_is_told && !is("order", "lines")) {
    return source.error(line.offset, R"(expected "lines" as order, or none)");
  }
  if (!header.contains("clients")) return {};
  const std::optional<Value> clients = to_value(header["clients"]);
  if (clients && history.take_clients(*clients)) return {};
  return source.error(line.offset,
                      R"(expected "unknown" or [[process,client],...] as clients, or none)");
}

// The first line is one, if it is no op. Files that were put together keep theirs.
bool is_header(const Line& line, const RecordedHistory& history) {
  return line.text.starts_with(history.ops.empty() ? "{" : "{\"faultline\"");
}

// Was the program killed while it wrote this line? Then it is the last one, and either it lacks its
// line feed or it just stops.
bool is_torn(const Source& source, const Line& line, const JsonLine& parsed) {
  if (!line.terminated) return true;
  const std::string_view behind = source.text().substr(line.offset + line.text.size());
  return parsed.cut_short() && behind.find_first_not_of(" \t\r\n") == std::string_view::npos;
}

}  // namespace

// By its header or, without one, by its first op.
bool looks_like_jsonl(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  if (first == std::string_view::npos) return false;
  text.remove_prefix(first);
  if (text.starts_with('{')) {
    // Anywhere in it: others sort the names of an object.
    return text.substr(0, text.find('\n')).find("\"faultline\"") != std::string_view::npos;
  }
  // A time in brackets, as a log has it, is followed by something else.
  const std::size_t time = text.find_first_not_of(" \t", 1);
  if (text.front() != '[' || time == std::string_view::npos) return false;
  const std::size_t end = text.find_first_not_of("0123456789", time + (text[time] == '-' ? 1 : 0));
  const std::size_t behind = std::min(text.find_first_not_of(" \t", end), text.size());
  return end != time && (behind == text.size() || text[behind] == ',');
}

Result<RecordedHistory> read_jsonl(const Source& source) {
  RecordedHistory history;
  history.format = "jsonl";
  history.expect_op_a_line(source.text());
  OpParser parser;
  JsonLine json;
  EventOrder order;
  Lines lines(source.text());
  for (Line line; lines.next(line);) {
    let_go_at_times(source, line.number, line.offset);
    if (is_header(line, history)) {
      const Result<void> header = read_header(source, line, history);
      if (!header) return header.error();
      continue;
    }
    if (line.is_blank()) continue;
    json.start(line.text, line.offset);
    if (parser.parse(json, history.ops.emplace_back())) {
      history.lines.push_back(line.number);
      order.see(history.ops.back(), true);
      continue;
    }
    history.ops.pop_back();
    if (is_torn(source, line, json)) {
      drop_torn_line(line.number, history);
    } else {
      return source.error(json.fault().offset, json.fault().what);
    }
  }
  if (!history.order_is_told) {
    if (const auto settled = order.settle(source, history); !settled) return settled.error();
  }
  return history;
}

}  // namespace faultline::formats
