// Value: what an op carries: nothing, an integer, a pair of integers, a list, or text. The
// operations of a user's model may also carry any other JSON, which is kept as its text.
// 24 bytes, immutable, cheap to copy (lists and texts are shared), totally ordered, hashable.
// A list of exactly two integers *is* a pair, so that equality does not depend on how it was made.
#pragma once

#include <atomic>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace faultline {

class Value {
 public:
  struct Pair {
    std::int64_t first;
    std::int64_t second;
    friend auto operator<=>(const Pair&, const Pair&) = default;
  };
  using List = std::vector<Value>;

  Value() = default;  // nothing: nil, null, absent
  Value(std::int64_t number) : kind_(Kind::integer), data_{.pair = {number, 0}} {}
  Value(int number) : Value(std::int64_t{number}) {}
  Value(std::int64_t first, std::int64_t second)
      : kind_(Kind::pair), data_{.pair = {first, second}} {}
  Value(std::string_view text);
  Value(const std::string& text) : Value(std::string_view(text)) {}
  Value(const char* text) : Value(std::string_view(text)) {}
  Value(List items);
  // Returns an object, a boolean or a number that is no integer. Two of them are equal if their
  // texts are, so use any_value() of harness/json, which spells each in one way.
  static Value of_json(std::string_view text);

  Value(const Value& other) noexcept : kind_(other.kind_), data_(other.data_) {
    if (is_shared()) share();
  }
  Value(Value&& other) noexcept : kind_(other.kind_), data_(other.data_) {
    other.kind_ = Kind::nothing;
  }
  Value& operator=(Value other) noexcept {
    std::swap(kind_, other.kind_);
    std::swap(data_, other.data_);
    return *this;
  }
  ~Value() {
    if (is_shared()) release();
  }

  bool is_nothing() const { return kind_ == Kind::nothing; }
  bool is_integer() const { return kind_ == Kind::integer; }
  bool is_pair() const { return kind_ == Kind::pair; }
  bool is_list() const { return kind_ == Kind::list; }
  bool is_text() const { return kind_ == Kind::text; }
  bool is_json() const { return kind_ == Kind::json; }

  // Each of these throws if the value is not of its kind, which is a bug of the caller.
  std::int64_t integer() const { return require(Kind::integer).pair.first; }
  const Pair& pair() const { return require(Kind::pair).pair; }
  const List& list() const;
  const std::string& text() const;
  const std::string& json() const;

  // A pair or a list as a list; anything else as a list of itself alone; nothing as an empty one.
  List items() const;

  // Returns the value for people, as EDN: nil, 3, [1 2], "text" in quotes. Control characters and
  // invalid UTF-8 are escaped (see utf8.hpp), so that it can be shown on a terminal. For files see
  // harness/store.
  std::string to_string() const;

  std::size_t hash() const;
  friend bool operator==(const Value& a, const Value& b);
  friend std::strong_ordering operator<=>(const Value& a, const Value& b);

 private:
  enum class Kind : std::uint8_t { nothing, integer, pair, list, text, json };  // in their order
  struct SharedList;
  struct SharedText;
  union Data {
    Pair pair;  // an integer is its first
    const SharedList* list;
    const SharedText* text;
  };

  // This works like a std::variant, but the values that are copied and moved most cost least: no
  // function is called for numbers.
  const Data& require(Kind kind) const {
    if (kind_ != kind) throw_wrong_kind();
    return data_;
  }
  [[noreturn]] static void throw_wrong_kind();
  bool is_shared() const { return kind_ >= Kind::list; }
  void share() const;
  void release() const;

  Kind kind_ = Kind::nothing;
  Data data_{.pair = {0, 0}};
};

struct Value::SharedList {
  mutable std::atomic<std::size_t> owners = 1;
  const List items;
};

struct Value::SharedText {
  mutable std::atomic<std::size_t> owners = 1;
  const std::string text;
};

inline const Value::List& Value::list() const {
  return require(Kind::list).list->items;
}

inline const std::string& Value::text() const {
  return require(Kind::text).text->text;
}

inline const std::string& Value::json() const {
  return require(Kind::json).text->text;
}

inline void Value::share() const {
  (is_list() ? data_.list->owners : data_.text->owners).fetch_add(1, std::memory_order_relaxed);
}

inline std::size_t hash_value(const Value& v) {
  return v.hash();
}  // for boost::hash

}  // namespace faultline
