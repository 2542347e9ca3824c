// Reads JSON values that have a few words in front, such as `request_vote {"term":1}`.
#include <charconv>

#include "harness/messages/wire/envelopes.hpp"
#include "harness/messages/wire/value_decoder.hpp"

namespace faultline::messages {
namespace {

constexpr std::size_t kMaxLeadingWords = 4;
constexpr std::size_t kMaxLeadingBytes = 160;

bool is_leading_word_char(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
         c == '-' || c == '.' || c == '/';
}

struct LeadingWords {
  std::vector<std::string_view> words;
  bool has_own_line = false;
};

// Returns nullopt unless the text is a few words on one line. Words on several lines would be
// several messages.
std::optional<LeadingWords> leading_words(std::string_view text) {
  LeadingWords found;
  while (!text.empty()) {
    const std::size_t size = std::ranges::find_if_not(text, is_leading_word_char) - text.begin();
    if (size > 0) {
      if (found.has_own_line || found.words.size() == kMaxLeadingWords) return std::nullopt;
      found.words.push_back(text.substr(0, size));
    } else if (found.words.empty() || std::string_view(" \t:|;,=\r\n").find(text[0]) > 8) {
      return std::nullopt;
    }
    found.has_own_line = found.has_own_line || text[0] == '\n';
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
  return found;
}

// A length in decimal or hexadecimal digits may count the line end after the value.
bool is_written_length(std::string_view word, std::size_t size) {
  // A single digit is a type, as in `2|{}`, and "AE" is a name.
  if (word.size() < 2 || word[0] > '9') return false;
  return std::ranges::any_of(std::array{10, 16}, [&](int base) {
    std::size_t number = 0;
    return std::from_chars(word.data(), word.data() + word.size(), number, base).ptr ==
               word.data() + word.size() &&
           number >= size && number <= size + 2;
  });
}

// The first word is the kind. Later ones are kept in the field "words".
void name_by_words(LeadingWords leading, std::size_t json_bytes, WireMessage& message) {
  auto& words = leading.words;
  if (!words.empty() && words[0] == "Content-Length") words.erase(words.begin());
  if (!words.empty() && is_written_length(words[0], json_bytes)) words.erase(words.begin());
  // A line of its own may also be a greeting, such as "HELLO n1", that precedes plain JSON.
  if (words.empty() || (leading.has_own_line && !kind_in_type_field(message.fields).empty()))
    return;
  const bool is_number = words[0].find_first_not_of("0123456789") == std::string_view::npos;
  if (!is_number) message.kind = kind_word(words[0]);
  if (is_number && words[0].size() <= 2) message.kind = "type-" + std::string(words[0]);
  if (!message.kind.empty()) words.erase(words.begin());
  if (words.empty() || !message.fields.is_object() || message.fields.contains("words")) return;
  Json& later = message.fields["words"];
  for (const std::string_view word : words) later.push_back(std::string(word));
}

class WordedJsonDecoder final : public ValueDecoder {
 public:
  explicit WordedJsonDecoder(bool is_guess) : is_guess_(is_guess) {}

  DecodedValue next(std::string_view bytes) override {
    const std::size_t spaces = std::min(bytes.find_first_not_of(kWireSpaces), bytes.size());
    if (spaces > 0) return {.used = is_guess_ ? 0 : spaces, .is_invalid = is_guess_};
    const std::size_t at = start_of_json(bytes);
    std::optional<LeadingWords> leading = leading_words(bytes.substr(0, at));
    if (!leading || at == kMaxLeadingBytes) return {.is_invalid = true};
    if (at == bytes.size()) return {};
    // One or two characters right before the value may be a type byte and a length.
    if (is_guess_ && (at == 0 || (at <= 2 && is_leading_word_char(bytes[at - 1])))) {
      return {.is_invalid = true};
    }
    DecodedValue decoded = json_->next(bytes.substr(at));
    if (!decoded.message) return decoded;
    is_guess_ = false;
    name_by_words(std::move(*leading), decoded.used, *decoded.message);
    decoded.used += at;
    return decoded;
  }

  Beginning beginning(std::string_view bytes) const override {
    const std::size_t at = start_of_json(bytes);
    return at == bytes.size() ? Beginning::possible : json_->beginning(bytes.substr(at));
  }

 private:
  static std::size_t start_of_json(std::string_view bytes) {
    bytes = bytes.substr(0, kMaxLeadingBytes);
    return std::min(bytes.find_first_of("{["), bytes.size());
  }

  bool is_guess_;
  std::unique_ptr<ValueDecoder> json_ = make_json_decoder();
};

}  // namespace

std::unique_ptr<ValueDecoder> make_worded_json_decoder(bool is_guess) {
  return std::make_unique<WordedJsonDecoder>(is_guess);
}

std::optional<WireMessage> read_worded_json_value(std::string_view bytes) {
  bytes = without_spaces(bytes);
  DecodedValue decoded = WordedJsonDecoder(true).next(bytes);
  return decoded.used == bytes.size() ? std::move(decoded.message) : std::nullopt;
}

}  // namespace faultline::messages
