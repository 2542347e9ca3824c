#include "harness/core/value.hpp"

#include <algorithm>
#include <variant>

#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

std::uint64_t mix(std::uint64_t seed, std::uint64_t x) {
  x += seed + 0x9e3779b97f4a7c15ULL;
  x = (x ^ (x >> 30)) * 0xbf58476d1ce4e5b9ULL;
  x = (x ^ (x >> 27)) * 0x94d049bb133111ebULL;
  return x ^ (x >> 31);
}

void append(std::string& out, const Value& v) {
  if (v.is_nothing()) {
    out += "nil";
  } else if (v.is_integer()) {
    out += std::to_string(v.integer());
  } else if (v.is_json()) {
    out += printable(v.json());
  } else if (v.is_text()) {
    out += '"';
    std::size_t at = 0;
    while (at < v.text().size()) {
      const std::size_t plain = std::min(v.text().find_first_of("\"\\", at), v.text().size());
      out += printable(std::string_view(v.text()).substr(at, plain - at));
      if (plain < v.text().size()) {
        out += '\\';
        out += v.text()[plain];
      }
      at = plain + 1;
    }
    out += '"';
  } else {
    out += '[';
    const char* separator = "";
    for (const Value& item : v.items()) {
      out += separator;
      append(out, item);
      separator = " ";
    }
    out += ']';
  }
}

}  // namespace

Value::Value(List items) {
  if (items.size() == 2 && items[0].is_integer() && items[1].is_integer()) {
    kind_ = Kind::pair;
    data_.pair = {items[0].integer(), items[1].integer()};
  } else {
    data_.list = new SharedList{.items = std::move(items)};
    kind_ = Kind::list;
  }
}

Value::Value(std::string_view text)
    : kind_(Kind::text), data_{.text = new SharedText{.text = std::string(text)}} {}

Value Value::of_json(std::string_view text) {
  Value value(text);
  value.kind_ = Kind::json;
  return value;
}

void Value::release() const {
  const auto is_last = [](const auto* shared) {
    return shared->owners.fetch_sub(1, std::memory_order_acq_rel) == 1;
  };
  if (is_list() && is_last(data_.list)) delete data_.list;
  if (!is_list() && is_last(data_.text)) delete data_.text;
}

void Value::throw_wrong_kind() {
  throw std::bad_variant_access();
}

Value::List Value::items() const {
  if (is_nothing()) return {};
  if (is_pair()) return {Value(pair().first), Value(pair().second)};
  if (is_list()) return list();
  return {*this};
}

std::string Value::to_string() const {
  std::string out;
  append(out, *this);
  return out;
}

std::size_t Value::hash() const {
  std::uint64_t h = mix(0, static_cast<std::uint64_t>(kind_));
  if (is_integer()) {
    h = mix(h, static_cast<std::uint64_t>(integer()));
  } else if (is_pair()) {
    h = mix(h, static_cast<std::uint64_t>(pair().first));
    h = mix(h, static_cast<std::uint64_t>(pair().second));
  } else if (is_list()) {
    for (const Value& item : list()) h = mix(h, item.hash());
  } else if (is_shared()) {
    h = mix(h, std::hash<std::string>{}(data_.text->text));
  }
  return h;
}

bool operator==(const Value& a, const Value& b) {
  if (a.kind_ != b.kind_) return false;
  switch (a.kind_) {
    case Value::Kind::nothing: return true;
    case Value::Kind::integer: return a.integer() == b.integer();
    case Value::Kind::pair: return a.pair() == b.pair();
    case Value::Kind::list: return a.data_.list == b.data_.list || a.list() == b.list();
    case Value::Kind::text: return a.data_.text == b.data_.text || a.text() == b.text();
    case Value::Kind::json: return a.json() == b.json();
  }
  return false;
}

std::strong_ordering operator<=>(const Value& a, const Value& b) {
  if (a.kind_ != b.kind_) return a.kind_ <=> b.kind_;
  if (a.is_integer()) return a.integer() <=> b.integer();
  if (a.is_pair()) return a.pair() <=> b.pair();
  if (a.is_text()) return a.text().compare(b.text()) <=> 0;
  if (a.is_json()) return a.json().compare(b.json()) <=> 0;
  if (a.is_list()) {
    return std::lexicographical_compare_three_way(a.list().begin(), a.list().end(),
                                                  b.list().begin(), b.list().end());
  }
  return std::strong_ordering::equal;
}

}  // namespace faultline
