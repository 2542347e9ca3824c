#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/import/formats/edn_ops.hpp"
#include "harness/import/records/json_parser.hpp"
#include "harness/import/records/records.hpp"

namespace faultline::formats {
namespace {

// OTLP names the value of an attribute by its type: {"intValue": "5"}.
Edn plain_value(const Edn& value) {
  if (!value.is_map() || value.items.size() != 2) return value;
  const bool is_number = value.items[0].name() == "intValue" && value.items[1].is_text();
  return is_number ? Edn{Edn::Kind::number, value.items[1].name(), {}} : value.items[1];
}

// They are a list of {"key": ..., "value": ...}, or one object. Names may have dots: client.id.
void add_attributes(const Edn& attributes, Record& record) {
  const auto add = [&](const Edn& key, const Edn& value) {
    std::string name(key.name());
    std::ranges::replace(name, '.', '_');
    record.add(record.keep(std::move(name)).source, plain_value(value));
  };
  const std::vector<Edn>& items = attributes.items;
  for (std::size_t i = 0; i < items.size(); i += attributes.is_map() ? 2 : 1) {
    if (attributes.is_map()) {
      add(items[i], items[i + 1]);
    } else if (const Edn* const value = find_keyword(items[i], "value")) {
      add(field_of(items[i], "key"), *value);
    }
  }
}

bool is_span(const Edn& form) {
  const auto has = [&](std::string_view name) { return find_keyword(form, name) != nullptr; };
  const bool of_otlp = has("name") && has("startTimeUnixNano");
  const bool of_jaeger = has("operationName") && has("startTime");
  const bool of_zipkin = has("name") && has("traceId") && has("timestamp") && has("duration");
  return of_otlp || of_jaeger || of_zipkin;
}

// The span of a server is about the operation of a client's span, which would count twice.
bool is_of_server(const Edn& span) {
  constexpr std::int64_t kServer = 2;
  const Edn& kind = field_of(span, "kind");
  if (!kind.is_nil()) return kind.integer() == kServer || kind.name().ends_with("SERVER");
  return std::ranges::any_of(field_of(span, "tags").items, [](const Edn& tag) {
    return field_of(tag, "key").name() == "span.kind" && field_of(tag, "value").name() == "server";
  });
}

void add_fields_of_span(const Edn& span, Record& record) {
  constexpr std::int64_t kError = 2;
  constexpr std::pair<std::string_view, std::string_view> kNames[] = {
      {"name", "f"},
      {"operationName", "f"},
      {"startTimeUnixNano", "start_ns"},
      {"endTimeUnixNano", "end_ns"},
      {"startTime", "start_us"},
      {"timestamp", "start_us"},
      {"duration", "duration_us"}};
  for (std::size_t i = 0; i < span.items.size(); i += 2) {
    const std::string_view name = span.items[i].name();
    const Edn& value = span.items[i + 1];
    for (const auto& [in_span, in_record] : kNames) {
      if (name == in_span) record.add(in_record, value);
    }
    if (name == "attributes" || name == "tags") add_attributes(value, record);
    const Edn& code = field_of(value, "code");
    if (name == "status" && (code.integer() == kError || code.name().ends_with("ERROR"))) {
      record.add("error", {Edn::Kind::text, "the status of the span", {}});
    }
  }
}

// The spans of a document count as standing on the line on which it begins.
class SpanReader : public RecordReader {
 public:
  explicit SpanReader(std::string_view text) : text_(text), lines_(text) {}

  bool next(Record& record) override {
    while (next_ == spans_.size()) {
      if (!read_document()) return false;
    }
    record.begin(document_.offset, document_.line);
    add_fields_of_span(*spans_[next_++], record);
    has_spans_ = true;
    return true;
  }

  Result<void> finish(RecordedHistory& history) const override {
    history.notes.emplace_back("its spans were read as operations");
    return {};
  }

 private:
  bool read_document() {
    at_ = text_.find_first_not_of(" \t\r\n", at_);
    if (at_ == std::string_view::npos) return false;
    document_.begin(at_, lines_.at(&text_[at_]));
    if (!JsonParser(text_).parse(at_, document_.tree, document_)) {
      return has_spans_ && fail({at_, "expected more spans, but this is not JSON"});
    }
    spans_.clear();
    next_ = 0;
    find_spans(document_.tree);
    return true;
  }

  void find_spans(const Edn& form) {
    if (!is_span(form)) {
      for (const Edn& item : form.items) find_spans(item);
    } else if (!is_of_server(form)) {
      spans_.push_back(&form);
    }
  }

  std::string_view text_;
  LineCounter lines_;
  std::size_t at_ = 0;
  Record document_;
  std::vector<const Edn*> spans_;  // in the document
  std::size_t next_ = 0;
  bool has_spans_ = false;
};

}  // namespace

std::optional<Records> span_records(const Source& source, const Schema& given) {
  constexpr std::size_t kBeginning = 4000;
  constexpr std::string_view kMarks[] = {"\"resourceSpans\"", "\"operationName\"", "\"traceId\""};
  const std::string_view text = source.text();
  const auto is_there = [&](std::string_view mark) {
    return text.substr(0, kBeginning).find(mark) != std::string_view::npos;
  };
  if (std::ranges::none_of(kMarks, is_there)) return std::nullopt;
  return records_if_any(source, given, [text] { return std::make_unique<SpanReader>(text); });
}

}  // namespace faultline::formats
