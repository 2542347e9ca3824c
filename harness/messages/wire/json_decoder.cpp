// Reads JSON objects and arrays that follow each other, with or without white space between them.
#include "harness/messages/wire/value_decoder.hpp"

namespace faultline::messages {
namespace {

// Builds a value from the parser's events. The library's own builder searches all earlier keys
// for each new one, and has no limit of depth.
class LinearJsonBuilder {
 public:
  bool null() { return add(nullptr); }
  bool boolean(bool value) { return add(value); }
  bool number_integer(std::int64_t value) { return add(value); }
  bool number_unsigned(std::uint64_t value) { return add(value); }
  bool number_float(double value, const std::string& /*text*/) { return add(value); }
  bool string(std::string& value) { return add(value); }
  static bool binary(Json::binary_t& /*value*/) { return false; }
  bool start_object(std::size_t /*size*/) { return open(nullptr); }
  bool start_array(std::size_t /*size*/) { return open(Json::array()); }
  bool key(std::string& name) {
    open_.back().members.emplace_back(name, nullptr);
    return true;
  }
  bool end_object() { return close(object_of(std::move(open_.back().members))); }
  bool end_array() { return close(std::move(open_.back().items)); }
  bool parse_error(std::size_t at, const std::string& /*token*/, const std::exception& /*error*/) {
    error_at = at;
    return false;
  }

  std::optional<Json> result;
  std::size_t error_at = 0;  // It counts from 1.

 private:
  struct Container {
    Json items;  // It is null for an object.
    WireMembers members;
  };

  bool open(Json items) {
    open_.push_back({std::move(items), {}});
    return open_.size() <= kMaxWireDepth;
  }
  bool close(Json value) {
    open_.pop_back();
    return add(std::move(value));
  }
  bool add(Json value) {
    if (open_.empty()) {
      result = std::move(value);
    } else if (open_.back().items.is_array()) {
      open_.back().items.push_back(std::move(value));
    } else {
      open_.back().members.back().second = std::move(value);
    }
    return ++values_ <= kMaxWireValues;
  }

  std::vector<Container> open_;
  std::size_t values_ = 0;
};

class JsonStreamDecoder final : public ValueDecoder {
 public:
  DecodedValue next(std::string_view bytes) override {
    if (at_ == 0) {
      const std::size_t spaces = std::min(bytes.find_first_not_of(kWireSpaces), bytes.size());
      if (spaces > 0) return {.used = spaces};
    }
    while (at_ < bytes.size()) {
      if (!scan(static_cast<unsigned char>(bytes[at_++]))) return {.is_invalid = true};
      if (depth_ > 0) continue;
      const std::size_t size = std::exchange(at_, 0);
      auto message = read_encoded(WireEncoding::json, bytes.substr(0, size), nullptr);
      if (!message) return {.is_invalid = true};
      return {size, std::move(message)};
    }
    return {};
  }

  Beginning beginning(std::string_view bytes) const override {
    LinearJsonBuilder builder;
    Json::sax_parse(bytes.begin(), bytes.end(), &builder);
    return builder.error_at > bytes.size() ? Beginning::certain : Beginning::impossible;
  }

 private:
  // Follows strings and brackets. Returns false for a byte that cannot stand here.
  bool scan(unsigned char c) {
    if (is_in_string_) {
      is_in_string_ = is_escaped_ || c != '"';
      is_escaped_ = !is_escaped_ && c == '\\';
      return c >= ' ';
    }
    if (c == ' ' || c == '\n' || c == '\r' || c == '\t') return true;
    if (std::exchange(needs_key_, c == '{') && c != '"' && c != '}') return false;
    if (c == '{' || c == '[') return ++depth_ <= kMaxWireDepth;
    if (depth_ == 0) return false;
    if (c == '}' || c == ']') --depth_;
    is_in_string_ = c == '"';
    return c > ' ' && c <= '~';
  }

  std::size_t at_ = 0;
  int depth_ = 0;
  bool is_in_string_ = false;
  bool is_escaped_ = false;
  bool needs_key_ = false;
};

}  // namespace

std::optional<Json> read_json_value(std::string_view bytes) {
  LinearJsonBuilder builder;
  // The parser would take a zero byte for the end of the input.
  if (bytes.find('\0') != std::string_view::npos) return std::nullopt;
  if (!Json::sax_parse(bytes.begin(), bytes.end(), &builder)) return std::nullopt;
  return std::move(builder.result);
}

std::unique_ptr<ValueDecoder> make_json_decoder() {
  return std::make_unique<JsonStreamDecoder>();
}

}  // namespace faultline::messages
