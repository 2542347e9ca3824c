#include "harness/import/input/foreign_notation.hpp"

#include <span>

namespace faultline {
namespace {

enum class Notation { none, arrows, bare_names };

// How `name` and its value are put together: :f=>"read", f: 'read'. As JSON and EDN do it is
// neither.
Notation notation_of(std::string_view line, std::string_view name) {
  constexpr std::string_view kBefore = " \t{([,:\"";
  for (std::size_t at = 0; (at = line.find(name, at)) != std::string_view::npos; ++at) {
    if (at > 0 && kBefore.find(line[at - 1]) == std::string_view::npos) continue;
    std::string_view rest = line.substr(at + name.size());
    const bool is_quoted = rest.starts_with('"');
    if (is_quoted) rest.remove_prefix(1);
    if (rest.starts_with("=>") || rest.starts_with(" =>")) return Notation::arrows;
    if (!is_quoted && rest.starts_with(':')) return Notation::bare_names;
  }
  return Notation::none;
}

Notation notation_of_any(std::string_view line, std::span<const std::string_view> names) {
  for (const std::string_view name : names) {
    const Notation found = notation_of(line, name);
    if (found != Notation::none) return found;
  }
  return Notation::none;
}

// Where a list of tables begins: [[ops]], and behind it f = "read".
std::optional<std::size_t> table_of_toml(std::string_view text) {
  std::optional<std::size_t> table;
  Lines lines(text);
  for (Line line; lines.next(line);) {
    if (line.is_blank() || line.text.starts_with('#')) continue;
    const std::size_t last = line.text.find_last_not_of(" \r");
    const std::string_view plain = line.text.substr(0, last + 1);
    if (table) return plain.find(" = ") == std::string_view::npos ? std::nullopt : table;
    const bool is_table = plain.starts_with("[[") && plain.ends_with("]]") &&
                          plain.find_first_of("\"{ ,") == std::string_view::npos;
    if (!is_table && plain.find(" = ") == std::string_view::npos) return std::nullopt;
    if (is_table) table = line.offset;
  }
  return std::nullopt;
}

}  // namespace

std::optional<Fault> foreign_notation(std::string_view text) {
  if (const auto table = table_of_toml(text)) {
    return Fault{*table,
                 "it is TOML; make JSON of it first: python3 -c 'import json, sys, tomllib; "
                 "print(json.dumps(tomllib.load(sys.stdin.buffer), default=str))' < FILE"};
  }
  constexpr std::size_t kMostLines = 30;
  constexpr std::size_t kLongest = 1000;
  constexpr std::string_view kFunctions[] = {"f", "F", "op", "Op", "operation", "Operation"};
  constexpr std::string_view kOthers[] = {"process", "Process", "client", "Client",
                                          "value",   "Value",   "type",   "Type"};
  Lines lines(text);
  for (Line line; lines.next(line) && line.number <= kMostLines;) {
    const std::string_view start = line.text.substr(0, kLongest);
    const Notation notation = notation_of_any(start, kFunctions);
    if (notation == Notation::none || notation_of_any(start, kOthers) != notation) continue;
    if (notation == Notation::arrows) {
      return Fault{line.offset,
                   "this operation is written as Ruby shows a hash; write it as JSON, by to_json"};
    }
    return Fault{
        line.offset,
        "this operation is written as programs show their own objects, with names that "
        "have no quotes; write it as JSON, by JSON.stringify or json.Marshal for instance"};
  }
  return std::nullopt;
}

}  // namespace faultline
