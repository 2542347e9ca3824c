// Logs whose lines are JSON objects around a text.
#include <fmt/format.h>
#include <simdjson.h>

#include <algorithm>
#include <array>
#include <utility>

#include "harness/import/records/json_parser.hpp"
#include "harness/import/records/log_payload.hpp"
#include "harness/import/records/test_sections.hpp"
#include "harness/import/schema/time_names.hpp"

namespace faultline {
namespace {

using Object = simdjson::dom::object;
using Element = simdjson::dom::element;

// docker, journald, and what collectors call it.
constexpr const char* kTexts[] = {"log",  "MESSAGE", "message",     "msg",
                                  "line", "text",    "textPayload", "jsonPayload"};
constexpr const char* kTimes[] = {"time", "__REALTIME_TIMESTAMP",  "@timestamp", "timestamp",
                                  "ts",   "__MONOTONIC_TIMESTAMP", "Time"};
// go test -json: an event of a test, which may have no output.
constexpr const char* kOutput = "Output";

bool has(const Object& object, std::string_view name) {
  return object.at_key(name).error() == simdjson::SUCCESS;
}

std::string_view text_in(const Object& object, std::string_view name) {
  std::string_view text;
  return object.at_key(name).get(text) == simdjson::SUCCESS ? text : std::string_view();
}

// What a program logged as an entry with members of its own is an op itself, whatever its text
// says: {"time": ..., "msg": "done", "op": "get", "duration_ms": 2}.
bool is_op_itself(const Object& entry, std::string_view text) {
  constexpr const char* kFunctions[] = {"op", "operation", "method", "action", "function"};
  const auto is_function = [&](const char* name) { return !text_in(entry, name).empty(); };
  if (std::none_of(std::begin(kFunctions), std::end(kFunctions), is_function)) return false;
  // A web server, too, logs a method and how long it took.
  const bool is_of_object = has(entry, "value") || has(entry, "key");
  return std::any_of(entry.begin(), entry.end(),
                     [&](const simdjson::dom::key_value_pair& member) {
                       const TimeRole role = time_name(member.key).role;
                       const bool is_of_op = role != TimeRole::none && role != TimeRole::moment;
                       return role == TimeRole::call || (is_of_op && is_of_object);
                     }) &&
         payload_of_log(text).ops == 0;
}

// The member that holds what was logged; null if the object is none of a log, but an op itself.
const char* name_of_text(const Object& object) {
  if (has(object, "f") || has(object, "type")) return nullptr;
  if (has(object, "Action") && (has(object, "Package") || has(object, "ImportPath"))) {
    return kOutput;
  }
  const auto name = std::find_if(std::begin(kTexts), std::end(kTexts),
                                 [&](const char* each) { return has(object, each); });
  if (name == std::end(kTexts) || is_op_itself(object, text_in(object, *name))) return nullptr;
  return *name;
}

// journald gives a text that is not all plain, with colours in it for instance, as its bytes.
std::optional<std::string> text_of(const Element& element) {
  std::string_view text;
  if (element.get(text) == simdjson::SUCCESS) return std::string(text);
  if (element.is_object()) return simdjson::minify(element);  // what was logged was JSON itself
  simdjson::dom::array bytes;
  if (element.get(bytes) != simdjson::SUCCESS) return std::nullopt;
  std::string joined;
  for (const Element byte : bytes) {
    std::int64_t value = 0;
    if (byte.get(value) != simdjson::SUCCESS) return std::nullopt;
    joined += static_cast<char>(value);
  }
  return joined;
}

std::string time_in(const Object& object) {
  for (const char* name : kTimes) {
    Element element;
    std::string_view text;
    if (object.at_key(name).get(element) != simdjson::SUCCESS) continue;
    if (element.get(text) == simdjson::SUCCESS) return std::string(text);
    return simdjson::minify(element);
  }
  return {};
}

class JsonLog {
 public:
  explicit JsonLog(const Source& source) : source_(source) {}

  std::optional<Result<LogPayload>> read() {
    Lines lines(source_.text());
    for (Line line; lines.next(line);) {
      const bool blank = line.is_blank();
      Object object;
      const bool parsed =
          !blank &&
          parser_.parse(line.text.data(), line.text.size(), false).get(object) == simdjson::SUCCESS;
      if (name_ == nullptr && !blank) {
        name_ = parsed ? name_of_text(object) : nullptr;
        if (name_ == nullptr) return std::nullopt;
      }
      if (!blank && !parsed && line.terminated) {
        return Result<LogPayload>(
            source_.error(line.offset, "expected a line of this log, a JSON object"));
      }
      if (parsed && !add(object, line)) {
        return Result<LogPayload>(source_.error(
            line.offset,
            fmt::format("expected a string as {}; journalctl leaves out long ones without --all",
                        name_)));
      }
      if (!parsed) payload_.times.push_back(0);
      if (line.terminated) end_line();
    }
    if (const auto& second = tests_.second()) {
      return Result<LogPayload>(source_.error(second->offset, second->what));
    }
    return Result<LogPayload>(std::move(payload_));
  }

 private:
  bool add(const Object& object, const Line& line) {
    Element element;
    std::optional<std::string> text = std::string();
    if (name_ != kOutput && is_op_itself(object, text_in(object, name_))) {
      text = line.text;
    } else if (object.at_key(name_).get(element) == simdjson::SUCCESS) {
      text = text_of(element);
    } else if (has(object, "f")) {
      text = line.text;  // an op that went past the log
    } else if (name_ != kOutput) {
      payload_.skipped.see(line.number);
    }
    if (!text) return false;
    if (name_ == kOutput) see_output(object, line, *text);
    // Docker breaks a long line into pieces of that size.
    constexpr std::size_t kPiece = 16 * 1024;
    const bool is_long = text->size() == kPiece || (name_ == kOutput && !text->empty());
    is_piece_ = is_long && !text->ends_with('\n');
    while (text->ends_with('\n') || text->ends_with('\r')) text->pop_back();
    std::replace(text->begin(), text->end(), '\n', ' ');
    payload_.text += *text;
    payload_.times.push_back(payload_.clock.next(time_in(object)));
    ++payload_.ops;
    return true;
  }

  // The event says which test an op is of. What else is printed does not, as several may run at
  // once, and is left out.
  void see_output(const Object& event, const Line& line, std::string& text) {
    const std::string_view test = text_in(event, "Test");
    const std::size_t slash = test.find('/');  // a subtest belongs to its test
    if (!test.empty()) {
      const std::string_view package = text_in(event, "Package");
      const bool begins = slash == std::string_view::npos && text_in(event, "Action") == "run";
      tests_.enter(fmt::format("{} of {}", test.substr(0, slash), package), begins, line);
    }
    if (payload_of_log(text).ops > 0) {
      if (!test.empty()) tests_.see_op({}, line);
    } else if (!is_piece_ && !text.empty()) {
      payload_.skipped.see(line.number);
      text.clear();
    }
  }

  // So that a line of the log is one of the text; what is in pieces is where the first is.
  void end_line() {
    if (is_piece_) {
      ++owed_;
      return;
    }
    payload_.text.append(1 + std::exchange(owed_, 0), '\n');
  }

  const Source& source_;
  simdjson::dom::parser parser_;
  const char* name_ = nullptr;
  LogPayload payload_;
  TestSections tests_;
  bool is_piece_ = false;
  std::size_t owed_ = 0;
};

// A search of a log exports its entries as a list. Returns the name of such a list that `text`
// begins with, as in {"events": [..., or an empty text if it has none.
std::optional<std::string> list_of_entries(std::string_view text) {
  formats::Record start;
  std::size_t at = 0;
  formats::JsonParser(text.substr(0, 1 << 16)).parse(at, start.tree, start);  // as far as it goes
  const bool is_named = start.tree.is_map() && start.tree.items.size() > 1;
  const formats::Edn& list = is_named ? start.tree.items[1] : start.tree;
  if (!list.is_sequence() || list.items.empty() || !list.items[0].is_map()) return std::nullopt;
  simdjson::dom::parser parser;
  const simdjson::padded_string first(list.items[0].source);
  Object entry;
  const auto is_there = [&](const char* name) { return has(entry, name); };
  if (parser.parse(first).get(entry) != simdjson::SUCCESS || name_of_text(entry) == nullptr ||
      time_in(entry).empty() ||
      std::ranges::any_of(std::array{"process", "client", "op", "operation", "call", "start"},
                          is_there))
    return std::nullopt;
  return is_named ? start.tree.items[0].text() : "";
}

}  // namespace

std::optional<Result<LogPayload>> payload_of_json_log(const Source& log) {
  constexpr std::size_t kLongestLine = 1 << 20;
  const std::string_view text = log.text();
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  if (const auto name = list_of_entries(text.substr(std::min(first, text.size())))) {
    return Result<LogPayload>(log.error(
        first,
        fmt::format(
            "it is a list of the entries of a log; put each on its own line: jq -c '.{}[]' FILE",
            *name)));
  }
  if (first == std::string_view::npos || !text.substr(first).starts_with("{\"") ||
      std::min(text.find('\n', first), text.size()) - first > kLongestLine) {
    return std::nullopt;
  }
  return JsonLog(log).read();
}

}  // namespace faultline
