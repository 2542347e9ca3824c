// A text that was read consists of pieces: first what a put left, or the initial text, and then
// what each append added. TextPieces finds all ways to split it so, with the writes that real time
// allows (visibility.hpp). An absent key counts as the empty text here. It is immutable.
#pragma once

#include <optional>
#include <string_view>

#include "checkers/guided/visibility.hpp"

namespace faultline::guided {

// This is what a call of the models kv and kv-append does. The pointers lead into the call.
struct TextAccess {
  const Value* reads = nullptr;
  const Value* puts = nullptr;
  const Value* appends = nullptr;
};

// Returns nullopt if a value is no text, or if a call only says what the key did not hold.
std::optional<std::vector<TextAccess>> text_accesses(const Value& initial,
                                                     const std::vector<TimedCall>& ops);

inline std::string_view text_of(const Value& value) {
  return value.is_text() ? std::string_view(value.text()) : std::string_view();
}

class TextPieces {
 public:
  struct Piece {
    // Places in a text count from 1 here. So a first piece begins at 0, and is never empty.
    std::size_t from = 0;
    std::size_t to = 0;
    std::array<std::uint32_t, 2> kept = {kNone, kNone};  // These two may have written it.
    bool left_out = false;                               // An operation that is left out may have.
    bool initial = false;                                // It may be the initial text.
  };

  // All arguments must outlive it.
  TextPieces(const Value& initial, const std::vector<TimedCall>& ops,
             const std::vector<TextAccess>& accesses);

  // Returns the pieces that are part of some way to split what `reader` read, sorted by `from`.
  std::vector<Piece> split(std::uint32_t reader) const;
  // Returns the put that hides earlier writes from `reader`, or kNone.
  std::uint32_t last_put_before(std::uint32_t reader) const;

 private:
  struct Word {
    std::string_view text;
    std::uint32_t prefix = kNone;  // This is the longest other word with which it begins.
    Overlaps kept = {};
    Overlaps left_out = {};
  };
  using Words = std::vector<Word>;  // They are sorted.

  Words words_of(const Value* TextAccess::*written) const;
  static void add_pieces(const Words& words, std::string_view text, std::size_t from,
                         Interval visible, std::vector<Piece>& pieces);

  const Value& initial_;
  const std::vector<TimedCall>& ops_;
  const std::vector<TextAccess>& accesses_;
  const Words puts_;
  const Words appends_;
  Predecessors kept_puts_;
};

}  // namespace faultline::guided
