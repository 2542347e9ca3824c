#include "targets/engine/folder/checked_json.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "harness/core/tools/closest_name.hpp"

namespace faultline::folder {
namespace {

// The end of a string, comment or other piece of text that begins at `at`.
std::size_t end_of_string(std::string_view text, std::size_t at) {
  for (++at; at < text.size() && text[at] != '"'; ++at) {
    if (text[at] == '\\') ++at;
  }
  return std::min(at + 1, text.size());
}

std::size_t end_of_comment(std::string_view text, std::size_t at) {
  if (text.substr(at).starts_with("//")) return std::min(text.find('\n', at), text.size());
  if (!text.substr(at).starts_with("/*")) return at;
  const std::size_t end = text.find("*/", at + 2);
  return end == std::string_view::npos ? at : end + 2;  // an open one is left to the parser
}

// Comments, trailing commas and a mark at the beginning become blanks: every place stays where it
// is.
void blank_extras(std::string& text) {
  if (text.starts_with("\xef\xbb\xbf")) text.replace(0, 3, "   ");
  std::size_t comma = std::string::npos;  // the last that nothing has followed yet
  for (std::size_t at = 0; at < text.size();) {
    const char c = text[at];
    const std::size_t comment = c == '/' ? end_of_comment(text, at) : at;
    if (comment > at) {
      std::replace_if(
          text.begin() + static_cast<std::ptrdiff_t>(at),
          text.begin() + static_cast<std::ptrdiff_t>(comment), [](char b) { return b != '\n'; },
          ' ');
      at = comment;
      continue;
    }
    if ((c == ']' || c == '}') && comma != std::string::npos) text[comma] = ' ';
    if (std::string_view(" \t\r\n").find(c) == std::string_view::npos) {
      comma = c == ',' ? at : std::string::npos;
    }
    at = c == '"' ? end_of_string(text, at) : at + 1;
  }
}

// What the parser's words may mean to somebody who writes by hand; empty: nothing more.
std::string_view likely_cause(std::string_view what) {
  const auto says = [&](std::string_view part) { return what.find(part) != what.npos; };
  if (says("unexpected end of input")) return "; is a bracket not closed?";
  if (says("/'")) return "; is a comment not closed?";
  if (says("''")) return "; a string must be in \"double quotes\"";
  if (says("; expected '}'") || says("; expected ']'")) return "; is a comma missing before it?";
  if (says("control character")) return "; is a quote not closed?";
  if (says("object key - invalid literal")) return "; a name must be in \"double quotes\"";
  return "";
}

// "[json.exception.parse_error.101] parse error at line 3, column 5: what" ->
// "line 3, column 5: what"
std::string plain_words(std::string_view what) {
  const std::size_t line = what.find("line ");
  return fmt::format("{}{}", what.substr(line == what.npos ? 0 : line), likely_cause(what));
}

// Characters for the parser, which also counts the lines: that of the last one it took.
class CountedText {
 public:
  using iterator_category = std::input_iterator_tag;
  using value_type = char;
  using difference_type = std::ptrdiff_t;
  using pointer = const char*;
  using reference = char;

  CountedText(const char* at, int* line) : at_(at), line_(line) {}
  char operator*() const { return *at_; }
  CountedText& operator++() {
    if (ends_line_) ++*line_;
    ends_line_ = *at_++ == '\n';
    return *this;
  }
  bool operator==(const CountedText& other) const { return at_ == other.at_; }

 private:
  const char* at_;
  int* line_;
  bool ends_line_ = false;
};

// Follows the parser through a document, and notes the line of every place.
class PlaceFinder {
 public:
  explicit PlaceFinder(Problems& problems) : problems_(problems) {}

  void see(Json::parse_event_t event, const Json& parsed, int line) {
    using Event = Json::parse_event_t;
    if (event == Event::key) return see_name(parsed.get<std::string>(), line);
    if (event == Event::object_end || event == Event::array_end) return open_.pop_back();
    const std::string path = next_path();
    problems_.put(path, line);
    if (event != Event::value) open_.push_back({path, event == Event::array_start, 0, "", {}});
  }

 private:
  struct Container {
    std::string path;
    bool is_list;
    int items;
    std::string name;  // the last one
    std::set<std::string> names;
  };

  void see_name(const std::string& name, int line) {
    Container& object = open_.back();
    object.name = name;
    const std::string path = fmt::format("{}/{}", object.path, name);
    if (object.names.insert(name).second) return problems_.put(path, line);
    problems_.add(path, fmt::format("it is given twice, again in line {}", line));
  }

  std::string next_path() {
    if (open_.empty()) return "";
    Container& in = open_.back();
    return fmt::format("{}/{}", in.path, in.is_list ? std::to_string(in.items++) : in.name);
  }

  Problems& problems_;
  std::vector<Container> open_;
};

std::string names_in(const std::vector<std::string>& names) {
  return names.empty() ? "none" : fmt::format("{}", fmt::join(names, ", "));
}

}  // namespace

void Problems::add(const std::string& path, std::string_view why) {
  const auto found = lines_.find(path);
  const int line = found == lines_.end() ? 1 : found->second;
  all_.emplace(line, fmt::format("line {}, {}: {}", line, path.empty() ? "/" : path, why));
}

std::string Problems::text() const {
  std::string text;
  for (const auto& [line, problem] : all_) text += (text.empty() ? "" : "\n") + problem;
  return text;
}

Result<Json> parse_relaxed(std::string text, Problems& problems) {
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff")) {
    return Error{"it is in UTF-16; save it as UTF-8"};
  }
  blank_extras(text);
  if (text.find_first_not_of(" \t\r\n") == text.npos) return Error{"it is empty"};
  int line = 1;
  PlaceFinder places(problems);
  const auto look = [&](int, Json::parse_event_t event, const Json& parsed) {
    places.see(event, parsed, line);
    return true;
  };
  const char* const begin = text.data();
  const char* const end = begin + text.size();
  try {
    Json document = Json::parse(CountedText(begin, &line), CountedText(end, &line), look);
    return {boost::system::in_place_value, std::move(document)};
  } catch (const Json::parse_error& e) {
    return Error{plain_words(e.what())};
  }
}

void Place::refuse(std::string_view why) const {
  problems_->add(path_, why);
}

Place Place::at(const std::string& name) const {
  return {value_->at(name), fmt::format("{}/{}", path_, name), *problems_};
}

Place Place::at(std::size_t index) const {
  return {value_->at(index), fmt::format("{}/{}", path_, index), *problems_};
}

std::optional<std::string> Place::text(std::string_view expected) const {
  if (value_->is_string() && !value_->get_ref<const std::string&>().empty()) {
    return value_->get<std::string>();
  }
  refuse(fmt::format("expected {}", expected));
  return std::nullopt;
}

std::optional<std::int64_t> Place::whole(std::int64_t least, std::int64_t most) const {
  if (value_->is_number_integer()) {
    const auto number = value_->get<std::int64_t>();
    if (number >= least && number <= most) return number;
  }
  refuse(fmt::format("expected a whole number from {} to {}", least, most));
  return std::nullopt;
}

std::optional<bool> Place::flag() const {
  if (value_->is_boolean()) return value_->get<bool>();
  refuse("expected true or false");
  return std::nullopt;
}

std::vector<Place> Place::items(std::string_view expected) const {
  std::vector<Place> all;
  if (!value_->is_array() || value_->empty()) {
    refuse(fmt::format("expected {}", expected));
    return all;
  }
  for (std::size_t i = 0; i < value_->size(); ++i) all.push_back(at(i));
  return all;
}

std::vector<std::string> Place::texts(std::string_view expected) const {
  std::vector<std::string> all;
  for (const Place& item : items(expected)) {
    if (auto text = item.text("a string")) all.push_back(std::move(*text));
  }
  return all;
}

Fields::Fields(const Place& place, std::string_view expected)
    : place_(place), is_object_(place.value().is_object()) {
  if (!is_object_) place.refuse(fmt::format("expected {}", expected));
}

std::optional<Place> Fields::find(const std::string& name) {
  if (std::ranges::count(known_, name) == 0) known_.push_back(name);
  if (!is_object_ || !place_.value().contains(name)) return std::nullopt;
  return place_.at(name);
}

std::optional<Place> Fields::need(const std::string& name, std::string_view what) {
  auto found = find(name);
  if (!found && is_object_) place_.refuse(fmt::format("'{}' is missing: {}", name, what));
  return found;
}

std::vector<std::pair<std::string, Place>> Fields::all() {
  std::vector<std::pair<std::string, Place>> fields;
  if (!is_object_) return fields;
  for (const auto& [name, value] : place_.value().items()) {
    known_.push_back(name);
    fields.emplace_back(name, place_.at(name));
  }
  return fields;
}

void Fields::refuse_unknown() const {
  if (!is_object_) return;
  for (const auto& [name, value] : place_.value().items()) {
    if (std::ranges::find(known_, name) != known_.end()) continue;
    const std::string meant = closest_name(name, known_);
    place_.at(name).refuse(fmt::format("there is no such name here{}; there are: {}",
                                       meant.empty() ? "" : fmt::format("; is it '{}'?", meant),
                                       names_in(known_)));
  }
}

}  // namespace faultline::folder
