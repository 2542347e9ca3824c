#include "harness/api/pages.hpp"

#include <algorithm>
#include <charconv>

#include "harness/api/draw/allowed_values.hpp"
#include "harness/api/names.hpp"

namespace faultline::api {
namespace {

using Words = std::vector<std::string>;

bool has_any(const Words& words, std::initializer_list<std::string_view> wanted) {
  return std::ranges::find_first_of(words, wanted) != words.end();
}

// The whole name must fit, since a `bookmark_id` is data. words_in() drops a final 's': "previou".
bool is_cursor(Words words) {
  const bool has_main_word =
      has_any(words, {"cursor", "continuation", "continue", "marker", "bookmark"}) ||
      (has_any(words, {"token"}) && has_any(words, {"page", "next", "pagination", "starting"}));
  std::erase_if(words, [](const std::string& word) {
    return has_any({word},
                   {"cursor", "continuation", "continue", "marker", "bookmark", "token", "page",
                    "next", "pagination", "starting", "start", "after", "prev", "previou", "end"});
  });
  return has_main_word && words.empty();
}

// Returns the paths of the arguments that are not nested, apart from the body.
std::vector<std::pair<std::string, Shape::Member>> top_arguments(const Api& api, const Call& call) {
  std::vector<std::pair<std::string, Shape::Member>> all;
  for (const Shape::Member& member : api.shapes[call.arguments].members) {
    all.emplace_back(pointer_step(member.name), member);
    if (member.name != "body") continue;
    for (const Shape::Member& inner : api.shapes[member.shape].members)
      all.emplace_back("/body" + pointer_step(inner.name), inner);
  }
  return all;
}

std::string percent_decoded(std::string text) {
  std::ranges::replace(text, '+', ' ');
  for (std::size_t at = 0; (at = text.find('%', at)) != std::string::npos; ++at) {
    unsigned char byte = 0;
    const char* const digits = text.data() + at + 1;
    if (at + 2 < text.size() && std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2)
      text.replace(at, 3, 1, static_cast<char>(byte));
  }
  return text;
}

// Only the query of the URL is used, so the next request goes to the same node.
Json with_query_of(const std::string& url, const Call& call, Json arguments) {
  const std::string query = url.substr(url.find('?') + 1, url.find('#') - url.find('?') - 1);
  for (std::size_t begin = 0, end = 0; begin < query.size(); begin = end + 1) {
    end = std::min(query.find('&', begin), query.size());
    const std::size_t sign = std::min(query.find('=', begin), end);
    std::string name = percent_decoded(query.substr(begin, sign - begin));
    for (const HttpRoute::Parameter& one : call.route.parameters) {
      if (one.name == name && one.in == HttpRoute::Parameter::In::query) name = one.argument;
    }
    if (sign == end || name == "body" || arguments.value(name, Json()).is_structured()) continue;
    arguments[name] = percent_decoded(query.substr(sign + 1, end - sign - 1));
  }
  return arguments;
}

// Returns the URL in `<https://n1/items?page=2>; rel="next"` (RFC 8288), or an empty text.
std::string next_link(const Reply& page) {
  for (const auto& [name, links] : page.headers) {
    for (std::size_t at = 0; name == "link" && (at = links.find('<', at)) != std::string::npos;) {
      const std::size_t close = std::min(links.find('>', at), links.size());
      const std::string about = links.substr(close, links.find('<', close) - close);
      if (has_any(words_in(about), {"next"})) return links.substr(at + 1, close - at - 1);
      at = close;
    }
  }
  return "";
}

// A field of an answer outside of its lists.
struct PageField {
  std::string pointer;
  Words words;
  Json value;
};

void collect_page_fields(const Json& json, const std::string& above, std::vector<PageField>& all) {
  constexpr int kMaxDepth = 3;
  if (!json.is_object() || std::ranges::count(above, '/') >= kMaxDepth) return;
  for (const auto& [key, part] : json.items()) {
    if (part.is_primitive()) all.push_back({above + pointer_step(key), words_in(key), part});
    collect_page_fields(part, above + pointer_step(key), all);
  }
}

bool is_url(const Json& value) {
  const std::string text = bare_text(value);
  return (text.starts_with('/') || text.starts_with("http")) && text.find('?') != std::string::npos;
}

// `next_offset` is the next value of the argument `offset`. Returns an empty text if there is none.
std::string argument_for(const PageField& field, const Api& api, const Call& call) {
  if (!call.next_cursor.empty()) return field.pointer == call.next_cursor ? call.cursor : "";
  const bool is_next = has_any(field.words, {"next"});
  if (!call.cursor.empty() && (is_cursor(field.words) || field.words == Words{"next"}))
    return call.cursor;
  for (const auto& [path, member] : top_arguments(api, call)) {
    Words wanted = words_in("next " + member.name);
    if (is_next && wanted == field.words && !member.is_required) return path;
  }
  return "";
}

}  // namespace

void find_cursors(TestedApi& api) {
  for (Call& call : api.calls) {
    if (!call.is_read || !call.has_pages || !call.cursor.empty()) continue;
    for (const auto& [path, member] : top_arguments(api, call)) {
      const bool is_of_grpc = call.route.method.empty();  // It only guesses what is required.
      if (is_cursor(words_in(member.name)) && (!member.is_required || is_of_grpc) &&
          !has_any(words_in(member.name), {"prev", "previou", "end"}) &&
          fixed_argument(api, call.name + " " + path) == nullptr)
        call.cursor = path;
    }
  }
}

std::optional<Json> take_next_page(const Api& api, const Call& call, const Json& arguments,
                                   Reply& page) {
  std::optional<Json> next;
  if (!call.has_pages || !arguments.is_object()) return next;
  if (const std::string url = next_link(page); is_url(url))
    next.emplace(with_query_of(url, call, arguments));
  std::vector<PageField> fields;
  collect_page_fields(page.body, "", fields);
  // A field that says "next" comes last, so it wins over one that repeats the current cursor.
  std::stable_partition(fields.begin(), fields.end(),
                        [](const auto& one) { return !has_any(one.words, {"next"}); });
  for (const PageField& field : fields) {
    const bool is_link = call.next_cursor.empty() && !call.route.method.empty() &&
                         has_any(words_in(field.pointer), {"next"}) && is_url(field.value);
    const std::string argument = argument_for(field, api, call);
    if (!is_link && argument.empty()) continue;
    const Json::json_pointer place(field.pointer);
    page.body.at(place.parent_pointer()).erase(place.back());
    if (has_any(field.words, {"prev", "previou", "start"})) continue;
    if (field.value.is_null() || field.value.is_boolean() || field.value == Json("") ||
        field.value == 0 || field.value == "0") {
      if (has_any(field.words, {"next"})) next.reset();
    } else if (is_link) {
      next.emplace(with_query_of(field.value, call, arguments));
    } else {
      next.emplace(arguments)[Json::json_pointer(argument)] = field.value;
    }
  }
  return next;
}

void append_page(Json& all, const Json& page) {
  if (page.is_array() && (all.is_array() || all.is_null())) {
    for (const Json& item : page) all.push_back(item);
  }
  for (auto one = page.begin(); page.is_object() && all.is_object() && one != page.end(); ++one) {
    if (!all.contains(one.key()) || all[one.key()].is_null()) {
      all[one.key()] = *one;
    } else {
      append_page(all[one.key()], *one);
    }
  }
}

}  // namespace faultline::api
