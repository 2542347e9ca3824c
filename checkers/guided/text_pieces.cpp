#include "checkers/guided/text_pieces.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "checkers/guided/guides.hpp"

namespace faultline::guided {
namespace {

const Symbol kGetText = Symbol::of("get");
const Symbol kPutText = Symbol::of("put");
const Symbol kAppendText = Symbol::of("append");

bool is_text_or_absent(const Value* value) {
  return value == nullptr || value->is_text() || value->is_nothing();
}

// Returns the text without the appends that are left out, which is what the reader would have read
// without them. Returns nullopt if that depends on how the text is split, or if the put that it
// begins with may be left out.
std::optional<std::string> kept_part_of(std::string_view text,
                                        const std::vector<TextPieces::Piece>& pieces) {
  std::map<std::size_t, std::string> kept_until = {{0, ""}};
  for (std::size_t i = 0; i < pieces.size(); ++i) {
    const TextPieces::Piece& piece = pieces[i];
    if (piece.left_out && (piece.from == 0 || piece.kept[0] != kNone)) return std::nullopt;
    std::string kept;
    kept.swap(kept_until[piece.from]);
    if (i + 1 < pieces.size() && pieces[i + 1].from == piece.from) kept_until[piece.from] = kept;
    const std::size_t from = std::max<std::size_t>(piece.from, 1);
    if (!piece.left_out) kept += text.substr(from - 1, piece.to - from);
    const auto [known, is_new] = kept_until.try_emplace(piece.to);
    if (!is_new && known->second != kept) return std::nullopt;
    known->second = std::move(kept);
  }
  return kept_until.rbegin()->second;
}

class TextLoosener {
 public:
  TextLoosener(const Value& initial, const TimedCalls& ops, const std::vector<TextAccess>& accesses)
      : ops_(ops), accesses_(accesses), pieces_(initial, ops, accesses) {
    const auto see = [&](const Value* value) {
      if (value == nullptr || !text_of(*value).empty()) return;
      (value->is_text() ? may_be_empty_ : may_be_absent_) = true;
    };
    see(&initial);
    for (const TextAccess& access : accesses) {
      see(access.puts);
      see(access.appends);
    }
  }

  Call loosen(std::uint32_t op) const {
    const Value* puts = accesses_[op].puts;
    if (accesses_[op].reads == nullptr) return *ops_[op].call;
    const std::optional<Value> read = read_without_others(op);
    if (puts == nullptr) return read ? Call{kGetText, {}, *read} : unanswered(kGetText);
    return read ? Call{f::kCas, Value::List{*read, *puts}, {}} : Call{kPutText, *puts, {}};
  }

 private:
  std::optional<Value> read_without_others(std::uint32_t op) const {
    const Value& read = *accesses_[op].reads;
    const auto pieces = pieces_.split(op);
    if (pieces.empty()) return read;  // No linearization has it.
    const auto kept = kept_part_of(text_of(read), pieces);
    if (!kept) return std::nullopt;
    if (read.is_nothing()) return read;
    if (!kept->empty() || !may_be_absent_) return Value(*kept);
    if (may_be_empty_) return std::nullopt;
    return read.text().empty() ? read : Value();
  }

  const TimedCalls& ops_;
  const std::vector<TextAccess>& accesses_;
  const TextPieces pieces_;
  bool may_be_absent_ = false;
  bool may_be_empty_ = false;
};

}  // namespace

std::optional<std::vector<TextAccess>> text_accesses(const Value& initial, const TimedCalls& ops) {
  if (!is_text_or_absent(&initial)) return std::nullopt;
  std::vector<TextAccess> accesses;
  for (const TimedCall& op : ops) {
    const Call& call = *op.call;
    TextAccess& access = accesses.emplace_back();
    if (call.f == kGetText) {
      if (call.outcome == Outcome::ok) access.reads = &call.result;
    } else if (call.outcome == Outcome::mismatch || !call.result.is_nothing()) {
      return std::nullopt;
    } else if (call.f == f::kCas && call.argument.is_list()) {
      access.reads = &call.argument.list().front();
      access.puts = &call.argument.list().back();
    } else {
      (call.f == kAppendText ? access.appends : access.puts) = &call.argument;
    }
    if (!is_text_or_absent(access.reads) || !is_text_or_absent(access.puts)) return std::nullopt;
  }
  return accesses;
}

TextPieces::TextPieces(const Value& initial, const TimedCalls& ops,
                       const std::vector<TextAccess>& accesses)
    : initial_(initial),
      ops_(ops),
      accesses_(accesses),
      puts_(words_of(&TextAccess::puts)),
      appends_(words_of(&TextAccess::appends)) {
  for (std::uint32_t op = 0; op < ops.size(); ++op) {
    if (!ops[op].kept || accesses[op].puts == nullptr) continue;
    kept_puts_.add({op, ops[op].invoked, ops[op].returned});
  }
}

TextPieces::Words TextPieces::words_of(const Value* TextAccess::*written) const {
  std::vector<std::pair<std::string_view, std::uint32_t>> writes;
  for (std::uint32_t op = 0; op < ops_.size(); ++op) {
    if (const Value* value = accesses_[op].*written) writes.emplace_back(text_of(*value), op);
  }
  std::ranges::sort(writes);
  Words words;
  for (const auto& [text, op] : writes) {
    if (words.empty() || words.back().text != text) {
      std::uint32_t prefix = static_cast<std::uint32_t>(words.size()) - 1;  // It may be kNone.
      while (prefix != kNone && !text.starts_with(words[prefix].text))
        prefix = words[prefix].prefix;
      words.push_back({text, prefix});
    }
    Overlaps& writers = ops_[op].kept ? words.back().kept : words.back().left_out;
    writers.add({op, ops_[op].invoked, ops_[op].returned});
  }
  return words;
}

// Each word with which a text begins is also the beginning of the last word that sorts before it.
void TextPieces::add_pieces(const Words& words, std::string_view text, std::size_t from,
                            Interval visible, std::vector<Piece>& pieces) {
  const std::size_t place = std::max<std::size_t>(from, 1);
  text.remove_prefix(place - 1);
  const auto after = std::ranges::upper_bound(words, text, {}, &Word::text) - words.begin();
  for (auto i = static_cast<std::uint32_t>(after - 1); i != kNone; i = words[i].prefix) {
    const Word& word = words[i];
    if (!text.starts_with(word.text)) continue;
    const Piece piece{from, place + word.text.size(),
                      word.kept.two_between(visible.invoked, visible.returned),
                      word.left_out.any_between(visible.invoked, visible.returned)};
    if (piece.to > from && (piece.left_out || piece.kept[0] != kNone)) pieces.push_back(piece);
  }
}

std::vector<TextPieces::Piece> TextPieces::split(std::uint32_t reader) const {
  const std::string_view text = text_of(*accesses_[reader].reads);
  Interval visible = kept_puts_.last_before(ops_[reader].invoked);
  visible.returned = ops_[reader].returned;
  std::vector<Piece> pieces;
  if (visible.op == kNone && text.starts_with(text_of(initial_))) {
    pieces.push_back({.to = text_of(initial_).size() + 1, .initial = true});
  }
  add_pieces(puts_, text, 0, visible, pieces);
  std::vector<std::uint8_t> marked(text.size() + 2, 0);
  for (std::size_t from = 1, known = 0; from <= text.size(); ++from) {
    for (; known < pieces.size(); ++known) marked[pieces[known].to] = 1;
    if (marked[from] != 0) add_pieces(appends_, text, from, visible, pieces);
  }
  // Only those stay from which the end of the text can be reached.
  std::ranges::fill(marked, 0);
  marked.back() = 1;
  for (std::size_t i = pieces.size(); i-- > 0;) marked[pieces[i].from] |= marked[pieces[i].to];
  std::erase_if(pieces, [&](const Piece& piece) { return marked[piece.to] == 0; });
  return pieces;
}

std::uint32_t TextPieces::last_put_before(std::uint32_t reader) const {
  return kept_puts_.last_before(ops_[reader].invoked).op;
}

Loosened loosen_text(const Value& initial, const TimedCalls& ops) {
  const auto accesses = text_accesses(initial, ops);
  if (!accesses) return std::nullopt;
  const TextLoosener loosener(initial, ops, *accesses);
  std::vector<Call> calls;
  for (std::uint32_t op = 0; op < ops.size(); ++op) {
    if (ops[op].kept) calls.push_back(loosener.loosen(op));
  }
  return calls;
}

}  // namespace faultline::guided
