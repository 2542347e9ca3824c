// Reads Go's encoding/gob, in which a stream defines each type before its first value.
#include <bit>
#include <map>

#include "harness/messages/wire/envelopes.hpp"
#include "harness/messages/wire/value_decoder.hpp"

namespace faultline::messages {
namespace {

constexpr std::size_t kMaxGobTypes = 4096;
constexpr std::size_t kMaxGobNameBytes = 256;
constexpr int kMaxGobParts = 64;
// Omitted fields take no bytes, so each byte of the stream pays for this many values.
constexpr std::size_t kGobValuesPerByte = 32;

// The format fixes these numbers.
enum GobBuiltin : std::uint8_t {
  kGobBool = 1,
  kGobInt,
  kGobUint,
  kGobFloat,
  kGobBytes,
  kGobString,
  kGobComplex,
  kGobInterface
};

struct GobType {
  // The order is that of the fields of Go's wireType, whose last three are all opaque.
  enum class Shape : std::uint8_t { array, slice, structure, map, opaque };
  Shape shape = Shape::opaque;
  std::int64_t key = 0;
  std::int64_t element = 0;
  std::vector<std::pair<std::string, std::int64_t>> fields;
};

std::uint64_t gob_uint(WireCursor& in) {
  const unsigned first = in.byte();
  if (first < 0x80) return first;
  if (first >= 0xf8) return in.big_endian(256 - first);
  in.fail();
  return 0;
}

std::int64_t gob_int(WireCursor& in) {
  const std::uint64_t bits = gob_uint(in);
  return static_cast<std::int64_t>((bits & 1) != 0 ? ~(bits >> 1) : bits >> 1);
}

class GobStreamDecoder final : public ValueDecoder {
 public:
  DecodedValue next(std::string_view bytes) override {
    if (bytes.size() < needed_) return {};
    stream_ = WireCursor(bytes);
    stream_size_ = bytes.size();
    parts_ = 0;
    credit_ = saved_credit_;
    next_part();
    std::optional<WireMessage> message;
    if (const std::int64_t id = gob_int(in_); id < 0) {
      define(static_cast<std::uint64_t>(~id) + 1);
    } else {
      names_.clear();
      message = WireMessage{.fields = whole_value(id, 0)};
      message->kind = kind_by_type(id, message->fields);
    }
    if (stream_.is_short()) return {};
    if (!in_.is_ok() || in_.has_more()) return {.is_invalid = true};
    needed_ = 0;
    saved_credit_ = credit_;
    return {bytes.size() - stream_.rest().size(), std::move(message)};
  }

 private:
  // A struct with one interface in it is mostly an envelope, unless it names its own kind.
  std::string kind_by_type(std::int64_t id, const Json& fields) const {
    if (names_.size() != 1 || !fields.is_object()) return "";
    if (id != kGobInterface && !kind_in_type_field(fields).empty()) return "";
    return kind_word(names_[0].substr(names_[0].rfind('.') + 1));
  }

  // A value goes on in another part after an interface has defined a type. If that part has not
  // arrived, the value is read again later.
  void next_part() {
    const std::uint64_t size = gob_uint(stream_);
    if (size > kMaxMessageBytes || ++parts_ > kMaxGobParts || !stream_.is_ok()) return in_.fail();
    if (types_.empty() && !could_begin_stream(stream_.rest().substr(0, size))) return in_.fail();
    needed_ = types_.empty() && stream_.rest().size() < 4
                  ? 0
                  : stream_size_ - stream_.rest().size() + size;
    in_ = WireCursor(stream_.take(size));
    credit_ = std::min(credit_ + size * kGobValuesPerByte, kMaxWireValues);
  }

  // A stream begins with a builtin value or with the definition of a type of 64 or more.
  static bool could_begin_stream(std::string_view bytes) {
    WireCursor in(bytes);
    const std::int64_t id = gob_int(in);
    if (!in.is_ok()) return in.is_short();
    return (id <= -64 && id > -65536) || (id > 0 && id <= kGobInterface && in.byte() == 0);
  }

  // Calls `read_field` with the index of each field of a struct that was sent.
  template <class ReadField>
  void each_field(std::size_t count, ReadField read_field) {
    for (std::uint64_t after = 0; in_.is_ok();) {
      const std::uint64_t step = gob_uint(in_);
      if (step == 0) return;
      if (step > count - after) return in_.fail();
      after += step;
      read_field(after - 1);
    }
  }

  std::pair<std::string, std::int64_t> name_and_id() {
    std::pair<std::string, std::int64_t> pair;
    each_field(2, [&](std::size_t index) {
      if (index == 0) pair.first = key_text(text_or_binary(sized().substr(0, kMaxGobNameBytes)));
      if (index == 1) pair.second = gob_int(in_);
    });
    return pair;
  }

  void define(std::uint64_t id) {
    using Shape = GobType::Shape;
    GobType type;
    each_field(7, [&](std::size_t shape) {
      type.shape = static_cast<Shape>(std::min<std::size_t>(shape, 4));
      each_field(3, [&](std::size_t index) {
        if (index == 0) {
          name_and_id();
        } else if (type.shape == Shape::structure) {
          for (auto n = count(); n > 0 && in_.is_ok(); --n) type.fields.push_back(name_and_id());
        } else if (type.shape == Shape::map) {
          (index == 1 ? type.key : type.element) = gob_int(in_);
        } else if (const std::int64_t number = gob_int(in_); index == 1) {
          type.element = number;
        }
      });
    });
    if (id < 64 || types_.size() >= kMaxGobTypes) in_.fail();
    if (in_.is_ok()) types_.emplace(static_cast<std::int64_t>(id), std::move(type));
  }

  std::string_view sized() { return in_.take(gob_uint(in_)); }

  std::uint64_t spend(std::uint64_t values) {
    if (values > credit_) in_.fail();
    if (!in_.is_ok()) return 0;
    credit_ -= values;
    return values;
  }
  std::uint64_t count() { return spend(gob_uint(in_)); }

  const GobType* find(std::int64_t id) const {
    const auto type = types_.find(id);
    return type == types_.end() ? nullptr : &type->second;
  }

  // A value that is not a struct is sent like the only field of one.
  Json whole_value(std::int64_t id, int depth) {
    const GobType* type = find(id);
    const bool is_struct = type != nullptr && type->shape == GobType::Shape::structure;
    if (!is_struct && gob_uint(in_) != 0) in_.fail();
    return value(id, depth);
  }

  Json interface_value(int depth) {
    const std::string_view name = sized();
    if (name.empty()) return nullptr;
    while (in_.is_ok()) {
      const std::int64_t id = gob_int(in_);
      if (id >= 0) {
        gob_uint(in_);  // This is the size of the value.
        Json inner = whole_value(id, depth + 1);
        // Only the outermost interface counts, if it is the message or one of its own fields.
        if (depth <= 1 && inner.is_object()) names_.push_back(name);
        return inner;
      }
      define(static_cast<std::uint64_t>(~id) + 1);
      if (in_.has_more()) {
        gob_uint(in_);  // Inside another interface, the size of the next part is inline.
      } else if (in_.is_ok()) {
        next_part();
      }
    }
    return nullptr;
  }

  double next_float() { return std::bit_cast<double>(__builtin_bswap64(gob_uint(in_))); }

  Json value(std::int64_t id, int depth) {
    if (depth > kMaxWireDepth) in_.fail();
    if (!in_.is_ok()) return nullptr;
    switch (id) {
      case kGobBool: return gob_uint(in_) != 0;
      case kGobInt: {
        const std::int64_t number = gob_int(in_);
        return number < 0 ? Json(number) : Json(static_cast<std::uint64_t>(number));
      }
      case kGobUint: return gob_uint(in_);
      case kGobFloat: return next_float();
      case kGobBytes: return binary_of(sized());
      case kGobString: return text_or_binary(sized());
      case kGobComplex: return Json::array({next_float(), next_float()});
      case kGobInterface: return interface_value(depth);
      default: break;
    }
    if (const GobType* type = find(id)) return composite(*type, depth + 1);
    in_.fail();
    return nullptr;
  }

  Json composite(const GobType& type, int depth) {
    if (type.shape == GobType::Shape::opaque) return binary_of(sized());
    WireMembers members;
    if (type.shape == GobType::Shape::structure) {
      if (spend(type.fields.size()) != type.fields.size()) return nullptr;
      members.reserve(type.fields.size());
      for (const auto& [name, id] : type.fields) members.emplace_back(name, zero(id));
      each_field(members.size(),
                 [&](std::size_t i) { members[i].second = value(type.fields[i].second, depth); });
    } else if (type.shape == GobType::Shape::map) {
      for (auto n = count(); n > 0 && in_.is_ok(); --n) {
        std::string key = key_text(value(type.key, depth));
        members.emplace_back(std::move(key), value(type.element, depth));
      }
    } else {
      Json items = Json::array();
      for (auto n = count(); n > 0 && in_.is_ok(); --n) items.push_back(value(type.element, depth));
      return items;
    }
    return object_of(std::move(members));
  }

  // Go omits a struct only if it is behind a nil pointer, so that one becomes null.
  Json zero(std::int64_t id) const {
    if (id == kGobBool) return false;
    if (id == kGobInt || id == kGobUint) return 0U;
    if (id == kGobFloat) return 0.0;
    if (id == kGobBytes) return binary_of({});
    if (id == kGobString) return "";
    if (id == kGobComplex) return Json::array({0.0, 0.0});
    const GobType* type = find(id);
    if (type == nullptr || type->shape == GobType::Shape::structure) return nullptr;
    if (type->shape == GobType::Shape::opaque) return binary_of({});
    return type->shape == GobType::Shape::map ? Json::object() : Json::array();
  }

  std::map<std::int64_t, GobType> types_;
  std::vector<std::string_view> names_;  // These are types in the current value, as "main.Accept".
  WireCursor stream_{{}};
  WireCursor in_{{}};  // It reads the current part.
  std::size_t stream_size_ = 0;
  std::size_t needed_ = 0;
  int parts_ = 0;
  std::size_t credit_ = 0;
  std::size_t saved_credit_ = 0;
};

}  // namespace

std::optional<WireMessage> read_gob_value(std::string_view bytes) {
  GobStreamDecoder decoder;
  while (true) {
    DecodedValue decoded = decoder.next(bytes);
    bytes.remove_prefix(decoded.used);
    if (decoded.message && bytes.empty()) return std::move(decoded.message);
    if (decoded.message || decoded.used == 0) return std::nullopt;
  }
}

std::unique_ptr<ValueDecoder> make_gob_decoder() {
  return std::make_unique<GobStreamDecoder>();
}

}  // namespace faultline::messages
