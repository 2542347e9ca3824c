#include "harness/import/records/log_payload.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "harness/import/records/brackets.hpp"

namespace faultline {
namespace {

constexpr std::size_t kNoPlace = std::string_view::npos;
constexpr std::string_view kGaps = " \t\r\n,";

bool is_comment(std::string_view line) {
  const std::size_t begin = line.find_first_not_of(" \t\r");
  if (begin == kNoPlace) return false;
  const std::string_view text = line.substr(begin);
  return text == "#" || text.starts_with("//") || text.starts_with("# ") ||
         text.starts_with("#!") || text.starts_with("##") || text.starts_with("#\t") ||
         text.starts_with("```");  // as it stands in a page or a chat
}

bool begins_with_comment(std::string_view text) {
  Lines lines(text);
  Line line;
  while (lines.next(line) && line.is_blank()) {
  }
  return is_comment(line.text);
}

void blank_comments(std::string& text) {
  Lines lines(text);
  for (Line line; lines.next(line);) {
    if (is_comment(line.text)) std::fill_n(text.begin() + line.offset, line.text.size(), ' ');
  }
}

std::string_view take_name(std::string_view text, std::size_t& at) {
  const std::size_t begin = at;
  if (text[at] == '"') {
    at = std::min(string_end(text, at), text.size());
    return text.substr(begin + 1, at - begin - (at - begin > 1 ? 2 : 1));
  }
  at = std::min(text.find_first_of(" \t\r\n,\"[](){}", at + 1), text.size());
  return text.substr(begin + 1, at - begin - 1);
}

// Behind the value at `at`, which may have tags (#inst "...").
std::size_t value_end(std::string_view text, std::size_t at) {
  while (at != kNoPlace && text[at] == '#') {
    at = text.find_first_of(" \t\r\n\"[({", at);
    if (at != kNoPlace) at = text.find_first_not_of(kGaps, at);
  }
  if (at == kNoPlace) return kNoPlace;
  const char first = text[at];
  if (first == '"') return string_end(text, at);
  if (first == '[' || first == '(' || first == '{') return form_end(text, at);
  return text.find_first_of(" \t\r\n,}", at);
}

// Is the first thing in the list at `at` an op, or an operation of etcd's?
bool holds_ops(std::string_view text, std::size_t at) {
  const std::size_t first = text.find_first_not_of(kGaps, at + 1);
  if (first == kNoPlace || (text[first] != '{' && text[first] != '#')) return false;
  const std::string_view op = text.substr(first, value_end(text, first) - first);
  return op.find("\"f\"") != kNoPlace || op.find(":f ") != kNoPlace ||
         op.find("\"Input\"") != kNoPlace;
}

struct List {
  std::string_view name;
  std::size_t begin = kNoPlace;
};

// What an object has in it that may be the ops of a history.
struct Lists {
  std::vector<List> of_ops;
  bool is_one_named = false;     // of these, as the ops of a history are
  std::size_t other = kNoPlace;  // one that is named so, but holds no op
};

// Those in the object at `at`. One that says itself what was done is an op, and has none.
Lists lists_in_object(std::string_view text, std::size_t at) {
  constexpr std::string_view kLists[] = {"history", "ops", "operations", "events"};
  constexpr std::string_view kOfOps[] = {"f",      "type",  "process", "call",
                                         "Client", "Input", "log",     "faultline"};
  Lists lists;
  for (++at; at != kNoPlace; at = value_end(text, at)) {
    at = text.find_first_not_of(kGaps, at);
    if (at == kNoPlace || (text[at] != '"' && text[at] != ':')) break;
    const std::string_view name = take_name(text, at);
    if (std::ranges::find(kOfOps, name) != std::end(kOfOps)) return {};
    at = text.find_first_not_of(" \t\r\n:", at);
    if (at == kNoPlace) break;
    if (text[at] != '[' && text[at] != '(') continue;
    const bool is_named = std::ranges::find(kLists, name) != std::end(kLists);
    if (holds_ops(text, at)) {
      lists.of_ops.push_back({name, at});
      lists.is_one_named = lists.is_one_named || is_named;
    } else if (is_named) {
      lists.other = std::min(lists.other, at);
    }
  }
  return lists;
}

// How to make lines of all ops in such lists; nothing if that is not so easily said.
std::string how_to_join(std::string_view text, const std::vector<List>& lists) {
  constexpr std::string_view kPlain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
  std::string all;
  for (const List& list : lists) {
    const bool is_json = text[text.find_last_not_of(" \t\r\n:", list.begin - 1)] == '"';
    if (!is_json || list.name.find_first_not_of(kPlain) != kNoPlace) return {};
    all += fmt::format("{}.{}[]", all.empty() ? "" : ", ", list.name);
  }
  return fmt::format(": jq -c '{}' FILE", all);
}

// Whether all ops are of one history cannot be known. `behind`: where something follows the object.
Error ambiguous(const Source& source, std::string_view text, const std::vector<List>& lists,
                std::size_t behind) {
  const std::string advice = how_to_join(text, lists);
  if (lists.size() > 1) {
    return source.error(lists[1].begin,
                        "expected one list of ops in this object, found a second; if they are one "
                        "history, put them into one list" +
                            advice);
  }
  return source.error(behind,
                      "expected nothing after the object with the list of ops; if more ops of the "
                      "same history follow, put all into one list" +
                          advice);
}

void blank(std::string& text, std::size_t begin, std::size_t end) {
  std::replace_if(
      text.begin() + static_cast<std::ptrdiff_t>(begin),
      text.begin() + static_cast<std::ptrdiff_t>(end), [](char c) { return c != '\n'; }, ' ');
}

}  // namespace

std::optional<Result<std::string>> without_wrapping(const Source& source) {
  std::optional<std::string> plain;
  if (begins_with_comment(source.text())) {
    plain.emplace(source.text());
    blank_comments(*plain);
  }
  const auto as_it_is = [&]() -> std::optional<Result<std::string>> {
    if (!plain) return std::nullopt;
    return Result<std::string>(boost::system::in_place_value, std::move(*plain));
  };
  const std::string_view text = plain ? std::string_view(*plain) : source.text();
  const std::size_t object = text.find_first_not_of(kGaps);
  if (object == kNoPlace || text[object] != '{') return as_it_is();
  const Lists lists = lists_in_object(text, object);
  const std::size_t object_end = std::min(form_end(text, object), text.size());
  const std::size_t behind = text.find_first_not_of(kGaps, object_end);
  if (!lists.is_one_named) {
    const bool is_alone = lists.of_ops.empty() && behind == kNoPlace;
    if (!is_alone || lists.other == kNoPlace) return as_it_is();
  } else if (lists.of_ops.size() > 1 || behind != kNoPlace) {
    return Result<std::string>(ambiguous(source, text, lists.of_ops, behind));
  }
  const std::size_t list = lists.is_one_named ? lists.of_ops.front().begin : lists.other;
  const std::size_t end = std::min(form_end(text, list), text.size());
  if (!plain) plain.emplace(text);
  blank(*plain, 0, list);
  blank(*plain, end, plain->size());
  return as_it_is();
}

}  // namespace faultline
