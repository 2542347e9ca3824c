// This is the guide for a text that is put, appended to and read.
//
// A state is the beginning of some texts that were read, or it is hidden: no pending operation can
// read it, or what appends make of it. All hidden states have the same future, so they are one.
//
// A write is pinned if every way to split a completed read has one piece that only this write can
// have written. Then it happened before that read returned, and led to that beginning of the text.
// A write is unseen if it is no piece of any read. Nobody reads between it and the next put, so it
// leads to the hidden state. It can therefore move to any earlier place with a hidden state, and if
// it crashed, it can be dropped.
#include <algorithm>
#include <utility>

#include "checkers/guided/guide.hpp"
#include "checkers/guided/guides.hpp"
#include "checkers/guided/text_pieces.hpp"

namespace faultline::guided {
namespace {

class TextGuide final : public Guide {
 public:
  TextGuide(const ObjectHistory& object, const TimedCalls& ops, std::vector<TextAccess> accesses)
      : Guide(object), accesses_(std::move(accesses)), notes_(size()), shared_(size()) {
    rank_texts();
    const TextPieces pieces(object.initial, ops, accesses_);
    for (std::uint32_t op = 0; op < size() && conflict.empty(); ++op) {
      if (accesses_[op].reads == nullptr) continue;
      if (const auto put = pieces.last_put_before(op); put != kNone) sources[op].push_back(put);
      study(op, ops[op].returned, pieces.split(op));
    }
    index();
    path_.push_back(starting_with(object.initial));
  }

  // It looks at the next readers. Each must be able to see the present text before a put replaces
  // it, or else needs a pending put that its own text begins with.
  std::optional<Fingerprint> look(const Pending& pending) override {
    constexpr int kMaxReaders = 64;  // Any number is sound.
    State& state = path_.back();
    const std::uint32_t replaced = lists_.first(kPutsByEnd)->time;
    const auto* reader = lists_.first(kReaders);
    bool is_seen = false;
    for (int i = 0; i < kMaxReaders && reader->op != kNone; ++i, reader = lists_.next(reader)) {
      if (reader->time < replaced && state.has(notes_[reader->op].rank)) {
        is_seen = true;
      } else if (tasks[reader->op].required() && !has_pending_put(reader->op)) {
        blame(reader->op, pending);
        return std::nullopt;
      }
    }
    if (!is_seen && reader->time >= replaced) state = State();
    if (state.is_hidden()) return Fingerprint();
    return Fingerprint().toggle(state.first, state.is_absent ? 0 : state.length + 1);
  }

  Move judge(std::uint32_t op, const Pending& pending) override {
    const TextAccess& access = accesses_[op];
    const Note& note = notes_[op];
    const State& state = path_.back();
    if (access.reads != nullptr && !is_read_by(op, state)) return Move::refused();
    if (!writes(op) || (!note.is_seen && state.is_hidden())) return Move::forced();
    const State next = after(op);
    if (note.witness != kNone &&
        (next.length != note.length || !next.has(notes_[note.witness].rank))) {
      blame(note.witness, pending);
      return Move::refused();
    }
    if (!tasks[op].required()) return next.is_hidden() ? Move::refused() : Move::as_last_resort(0);
    return Move::at(tasks[op].end + (next.is_hidden() ? std::uint64_t{kNone} : 0));
  }

  void take(std::uint32_t op) override {
    path_.push_back(after(op));
    lists_.remove(op);
  }

  void undo(std::uint32_t op) override {
    path_.pop_back();
    lists_.restore(op);
  }

 private:
  // The state is what the texts from `first` to before `last` have in common, up to `length`.
  struct State {
    std::uint32_t first = 0;
    std::uint32_t last = 0;
    std::size_t length = 0;
    bool is_absent = false;
    bool is_hidden() const { return first == last; }
    bool has(std::uint32_t rank) const { return first <= rank && rank < last; }
  };
  struct Note {
    std::uint32_t rank = 0;           // The text that it read is there in `texts_`.
    std::vector<std::uint32_t> puts;  // That text may begin with these words.
    std::uint32_t word = 0;           // This is the first operation that writes the same.
    bool is_seen = false;
    std::uint32_t witness = kNone;   // This reader pins it.
    std::size_t length = 0;          // The text then has this length after it.
    std::uint32_t previous = kNone;  // It then follows this write, if that is known.
  };
  // The lists from kPutsOfWord on have the puts of each word.
  enum List : std::uint32_t { kReaders, kPutsByEnd, kPutsOfWord };

  bool writes(std::uint32_t op) const {
    return accesses_[op].puts != nullptr || accesses_[op].appends != nullptr;
  }

  void rank_texts() {
    std::vector<std::pair<std::string_view, std::uint32_t>> reads;
    boost::unordered_flat_map<std::pair<bool, std::string_view>, std::uint32_t> words;
    for (std::uint32_t op = 0; op < size(); ++op) {
      const TextAccess& access = accesses_[op];
      if (access.reads != nullptr) reads.emplace_back(text_of(*access.reads), op);
      if (!writes(op)) continue;
      const bool puts = access.puts != nullptr;
      const std::string_view text = text_of(puts ? *access.puts : *access.appends);
      notes_[op].word = words.try_emplace({puts, text}, op).first->second;
      notes_[op].is_seen = !puts && text.empty();  // It is no piece, but it hides nothing.
    }
    std::ranges::sort(reads);
    for (const auto& [text, op] : reads) {
      if (texts_.empty() || texts_.back() != text) texts_.push_back(text);
      notes_[op].rank = static_cast<std::uint32_t>(texts_.size() - 1);
    }
  }

  void study(std::uint32_t reader, std::uint32_t returned,
             const std::vector<TextPieces::Piece>& pieces) {
    if (pieces.empty() && returned != kNone) conflict = {reader};
    std::size_t covered = 0;
    std::uint32_t previous = kNone;
    for (std::size_t i = 0; i < pieces.size() && conflict.empty(); ++i) {
      const TextPieces::Piece& piece = pieces[i];
      const bool overlaps =
          covered > piece.from || (i + 1 < pieces.size() && pieces[i + 1].from < piece.to);
      covered = std::max(covered, piece.to);
      if (piece.initial) continue;
      const auto [writer, other] = piece.kept;
      notes_[writer].is_seen = true;
      if (other != kNone) shared_[notes_[writer].word] = true;
      if (piece.from == 0) {
        notes_[reader].puts.push_back(notes_[writer].word);
        sources[reader].push_back(writer);
      }
      const bool pins = !overlaps && other == kNone && returned != kNone;
      if (pins) pin(writer, reader, piece.to - 1, previous);
      previous = pins ? writer : kNone;
    }
  }

  void pin(std::uint32_t writer, std::uint32_t reader, std::size_t length, std::uint32_t previous) {
    Note& note = notes_[writer];
    tasks[writer].end = std::min(tasks[writer].end, tasks[reader].end);
    if (note.witness == kNone) {
      note.witness = reader;
      note.length = length;
      note.previous = previous;
      give_own_kind(writer);
      if (previous != kNone) sources[writer].push_back(previous);
    }
    const bool follows_other =
        previous != note.previous && previous != kNone && note.previous != kNone;
    if (length == note.length && !follows_other) return;
    conflict = {reader, writer, note.witness};
    if (previous != kNone) conflict.push_back(previous);
  }

  void index() {
    std::vector<OpLists::Entry> entries;
    for (std::uint32_t op = 0; op < size(); ++op) {
      Note& note = notes_[op];
      Task& task = tasks[op];
      note.is_seen = note.is_seen || (writes(op) && shared_[note.word]);
      task.useless = !task.required() && !note.is_seen;
      if (task.useless) continue;
      if (accesses_[op].reads != nullptr) {
        entries.push_back({kReaders, task.begin, op});
        give_own_kind(op);
      } else if (writes(op) && !note.is_seen) {
        task.kind = spare_kind();
      }
      if (writes(op) && (accesses_[op].puts != nullptr || !note.is_seen)) {
        entries.push_back({kPutsByEnd, task.end, op});
      }
      if (accesses_[op].puts != nullptr) {
        entries.push_back({kPutsOfWord + note.word, task.begin, op});
      }
    }
    lists_ = {std::size_t{kPutsOfWord} + size(), size(), std::move(entries)};
  }

  bool has_pending_put(std::uint32_t reader) const {
    return std::ranges::any_of(notes_[reader].puts, [&](std::uint32_t word) {
      return lists_.first(kPutsOfWord + word)->time < tasks[reader].end;
    });
  }

  bool is_read_by(std::uint32_t op, const State& state) const {
    return state.has(notes_[op].rank) && state.length == texts_[notes_[op].rank].size() &&
           state.is_absent == accesses_[op].reads->is_nothing();
  }

  State after(std::uint32_t op) const {
    if (!writes(op)) return path_.back();
    if (!notes_[op].is_seen) return {};
    if (accesses_[op].puts != nullptr) return starting_with(*accesses_[op].puts);
    return extended(path_.back(), accesses_[op].appends->text());
  }

  State starting_with(const Value& value) const {
    State state = extended({0, static_cast<std::uint32_t>(texts_.size())}, text_of(value));
    state.is_absent = value.is_nothing();
    return state;
  }

  State extended(const State& state, std::string_view added) const {
    const auto there = [&](std::string_view text) {
      return text.substr(state.length, added.size());
    };
    const auto end = texts_.begin() + state.last;
    const auto first =
        std::ranges::lower_bound(texts_.begin() + state.first, end, added, {}, there);
    const auto last = std::ranges::upper_bound(first, end, added, {}, there);
    return {static_cast<std::uint32_t>(first - texts_.begin()),
            static_cast<std::uint32_t>(last - texts_.begin()), state.length + added.size()};
  }

  const std::vector<TextAccess> accesses_;
  std::vector<std::string_view> texts_;  // These were read. They are sorted, and all differ.
  std::vector<Note> notes_;
  std::vector<bool> shared_;  // A word is shared if some piece may be from several of its writes.
  OpLists lists_;
  std::vector<State> path_;
};

}  // namespace

std::unique_ptr<Guide> guide_text(const ObjectHistory& object, const Model&) {
  const TimedCalls ops = timed_calls_of(object);
  auto accesses = text_accesses(object.initial, ops);
  if (!accesses) return nullptr;
  return std::make_unique<TextGuide>(object, ops, std::move(*accesses));
}

}  // namespace faultline::guided
