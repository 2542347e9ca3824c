// Writes an outcome as bytes, and reads it back. Boost.PFR goes through the members of aggregates,
// so a new member needs no line here.
#include <boost/pfr/core.hpp>
#include <cassert>
#include <cstring>
#include <optional>
#include <ranges>
#include <type_traits>
#include <utility>

#include "harness/search/engine/trial.hpp"

namespace faultline {
namespace {

enum class ValueTag : std::uint8_t { nothing, integer, pair, list, text, json };

class ByteWriter {
 public:
  template <class T>
  void put(const T& value) {
    if constexpr (std::is_arithmetic_v<T> || std::is_enum_v<T>) {
      const std::size_t end = bytes.size();
      bytes.resize(end + sizeof value);
      std::memcpy(&bytes[end], &value, sizeof value);
    } else if constexpr (std::ranges::range<T>) {
      put(value.size());
      for (const auto& item : value) put(item);
    } else {
      boost::pfr::for_each_field(value, [this](const auto& member) { this->put(member); });
    }
  }
  template <class First, class Second>
  void put(const std::pair<First, Second>& pair) {
    put(pair.first);
    put(pair.second);
  }
  template <class T>
  void put(const std::optional<T>& value) {
    put(value.has_value());
    if (value) put(*value);
  }
  void put(const std::string& text) {
    put(text.size());
    bytes += text;
  }
  void put(const Symbol& symbol) { put(symbol.name()); }
  void put(const Value& value) {
    if (value.is_nothing()) put(ValueTag::nothing);
    if (value.is_integer()) put(std::pair(ValueTag::integer, value.integer()));
    if (value.is_pair()) put(std::pair(ValueTag::pair, value.pair()));
    if (value.is_list()) put(std::pair(ValueTag::list, value.list()));
    if (value.is_text()) put(std::pair(ValueTag::text, value.text()));
    if (value.is_json()) put(std::pair(ValueTag::json, value.json()));
  }

  std::string bytes;
};

class ByteReader {
 public:
  explicit ByteReader(std::string_view bytes) : rest_(bytes) {}

  template <class T>
  T take() {
    T value{};
    get(value);
    return value;
  }

 private:
  std::string_view next(std::size_t size) {
    assert(size <= rest_.size());
    return std::exchange(rest_, rest_.substr(size)).substr(0, size);
  }

  template <class T>
  void get(T& value) {
    if constexpr (std::is_arithmetic_v<T> || std::is_enum_v<T>) {
      std::memcpy(&value, next(sizeof value).data(), sizeof value);
    } else {
      boost::pfr::for_each_field(value, [this](auto& member) { this->get(member); });
    }
  }
  template <class T>
  void get(std::vector<T>& items) {
    items.resize(take<std::size_t>());
    for (T& item : items) get(item);
  }
  template <class Key, class Item>
  void get(std::map<Key, Item>& items) {
    for (auto left = take<std::size_t>(); left > 0; --left) get(items[take<Key>()]);
  }
  template <class First, class Second>
  void get(std::vector<std::pair<First, Second>>& pairs) {
    for (auto left = take<std::size_t>(); left > 0; --left) {
      auto first = take<First>();
      pairs.emplace_back(std::move(first), take<Second>());
    }
  }
  template <class T>
  void get(std::optional<T>& value) {
    if (take<bool>()) value = take<T>();
  }
  void get(std::string& text) { text = next(take<std::size_t>()); }
  void get(Symbol& symbol) {
    const std::string_view name = next(take<std::size_t>());
    symbol = name.empty() ? Symbol() : Symbol::of(name);
  }
  void get(Value& value) {
    const auto tag = take<ValueTag>();
    if (tag == ValueTag::integer) value = take<std::int64_t>();
    if (tag == ValueTag::list) value = take<Value::List>();
    if (tag == ValueTag::text) value = take<std::string>();
    if (tag == ValueTag::json) value = Value::of_json(take<std::string>());
    if (tag != ValueTag::pair) return;
    const auto pair = take<Value::Pair>();
    value = {pair.first, pair.second};
  }

  std::string_view rest_;
};

}  // namespace

std::string to_bytes(const TrialOutcome& outcome) {
  ByteWriter writer;
  writer.put(outcome);
  return std::move(writer.bytes);
}

TrialOutcome outcome_from_bytes(std::string_view bytes) {
  return ByteReader(bytes).take<TrialOutcome>();
}

}  // namespace faultline
