#include <yaml.h>

#include <memory>
#include <new>

#include "harness/import/records/bare_words.hpp"
#include "harness/import/records/records.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {
namespace {

constexpr std::string_view kBeyond =
    "this YAML is more than a list of ops with plain values; convert it to JSON first: python3 -c "
    "'import json, sys, yaml; print(json.dumps(yaml.safe_load(sys.stdin)))' < FILE";

// Returns whether the versions of YAML disagree on a value, such as 0x10, 010, 1_000, +1 or yes.
bool is_taken_in_many_ways(std::string_view value) {
  if (is_one_of(letters_of(value), {"yes", "no", "on", "off"})) return true;
  if (value.starts_with('-')) value.remove_prefix(1);
  if (value.find_first_of("+.") == 0 || is_one_of(value.substr(0, 2), {"0x", "0o", "0b"}))
    return true;
  return value.size() > 1 && value.find_first_not_of("0123456789_") == std::string_view::npos &&
         value[0] != '_' && (value[0] == '0' || value.find('_') != std::string_view::npos);
}

// Reads the events of libyaml, so that only one record is in memory at a time.
class YamlReader : public RecordReader {
 public:
  explicit YamlReader(std::string_view text) : text_(text), lines_(text) {
    if (yaml_parser_initialize(&parser_) == 0) throw std::bad_alloc();
    yaml_parser_set_input_string(&parser_, reinterpret_cast<const unsigned char*>(text.data()),
                                 text.size());
  }
  YamlReader(const YamlReader&) = delete;
  YamlReader& operator=(const YamlReader&) = delete;
  ~YamlReader() override {
    yaml_event_delete(&event_);
    yaml_parser_delete(&parser_);
  }

  bool next(Record& record) override {
    while (!is_over_ && step() != YAML_STREAM_END_EVENT) {
      const yaml_event_type_t type = event_.type;
      const bool is_map = type == YAML_MAPPING_START_EVENT;
      const bool is_value = is_map || type == YAML_SCALAR_EVENT || type == YAML_ALIAS_EVENT;
      if (type == (is_in_list_ ? YAML_SEQUENCE_END_EVENT : YAML_SEQUENCE_START_EVENT)) {
        is_in_list_ = !is_in_list_;
      } else if (is_in_list_ || type == YAML_NO_EVENT || (is_value && has_fields_)) {
        if (!is_in_list_ && type == YAML_SCALAR_EVENT && event_.data.scalar.length == 0) continue;
        return take(record);
      } else if (is_map && std::exchange(is_in_map_, true)) {
        return false;  // only values such as "seed: 7" may stand before the list
      } else if (is_map && text_.find("\n---", line_.offset) != std::string_view::npos) {
        return take(record);  // each document is a record
      }
    }
    is_over_ = true;
    return false;
  }

  Result<void> finish(RecordedHistory& history) const override {
    history.notes.emplace_back("it was read as a list in YAML");
    return {};
  }

 private:
  // Returns the type of the next event, or YAML_NO_EVENT if the text is not YAML.
  yaml_event_type_t step() {
    yaml_event_delete(&event_);
    const yaml_mark_t& at =
        yaml_parser_parse(&parser_, &event_) != 0 ? event_.start_mark : parser_.problem_mark;
    while (line_.number <= at.line && lines_.next(line_)) {
    }
    return event_.type;
  }

  bool take(Record& record) {
    record.begin(line_.offset, line_.number);
    const bool is_whole = event_.type == YAML_MAPPING_START_EVENT && read(record.tree, record, 0);
    has_fields_ = has_fields_ || record.tree.items.size() > 1 ||
                  (is_in_list_ && parser_.error == YAML_SCANNER_ERROR && parser_.flow_level > 0);
    record.may_be_cut = value_line_ == line_.number && !line_.terminated;
    if (is_whole) return true;
    is_over_ = true;
    // A quote that is never closed also ends at the last line, but hides all records after it.
    const bool is_early =
        parser_.error == YAML_SCANNER_ERROR && parser_.context_mark.line + 1 < line_.number;
    if (line_.terminated || is_early)
      return has_fields_ && fail({line_.offset, std::string(kBeyond)});
    record.tear();
    return has_fields_;
  }

  // Reads the node that begins with the current event. Returns false at an alias or a tag.
  bool read(Edn& out, Record& record, int depth) {
    if (event_.type == YAML_SCALAR_EVENT) {
      const auto& scalar = event_.data.scalar;
      value_line_ = line_.number;
      out = record.keep({reinterpret_cast<const char*>(scalar.value), scalar.length});
      if (scalar.plain_implicit == 0) return scalar.tag == nullptr;
      out = bare_value(out.source, record);
      return !is_taken_in_many_ways(out.source);
    }
    const bool is_map = event_.type == YAML_MAPPING_START_EVENT;
    if ((!is_map && event_.type != YAML_SEQUENCE_START_EVENT) || depth > EdnReader::kMaxDepth ||
        (is_map ? event_.data.mapping_start.tag : event_.data.sequence_start.tag) != nullptr) {
      return false;
    }
    out.kind = is_map ? Edn::Kind::map : Edn::Kind::vector;
    out.source = is_map ? "{...}" : "[...]";
    while (step() != (is_map ? YAML_MAPPING_END_EVENT : YAML_SEQUENCE_END_EVENT)) {
      if (!read(out.items.emplace_back(), record, depth + 1)) return false;
    }
    return true;
  }

  std::string_view text_;
  yaml_parser_t parser_{};
  yaml_event_t event_{};
  Lines lines_;
  Line line_;                     // of the current event
  std::uint32_t value_line_ = 0;  // of the last scalar
  bool is_in_list_ = false;
  bool is_in_map_ = false;
  bool is_over_ = false;
  bool has_fields_ = false;  // some record had one, so the text is YAML
};

}  // namespace

std::optional<Records> yaml_records(const Source& source, const Schema& given) {
  const std::string_view text = source.text();
  // JSON and printed objects are nearly YAML, but have their own readers.
  if (text.find_first_not_of(" \t\r\n") == text.find_first_of("{[")) return std::nullopt;
  return records_if_any(source, given, [text] { return std::make_unique<YamlReader>(text); });
}

}  // namespace faultline::formats
