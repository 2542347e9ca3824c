#include "harness/api/draw/candidates.hpp"

#include <algorithm>
#include <set>

#include "harness/api/draw/allowed_values.hpp"
#include "harness/api/draw/pool_values.hpp"
#include "harness/core/tools/trimmed.hpp"

namespace faultline::api {
namespace {

// These are guesses of the odds, in thousandths.
constexpr std::int64_t kLinked = 900;
constexpr std::int64_t kNamed = 700;
constexpr std::int64_t kRelatedId = 600;
constexpr std::int64_t kLooselyNamed = 400;
constexpr std::int64_t kRelated = 250;
constexpr std::int64_t kAnyId = 150;
constexpr std::int64_t kAnything = 60;

constexpr std::int64_t kRefusalsBeforeTrying = 3;

bool ends_like_id(const std::string& name) {
  const std::vector<std::string> words = words_in(name);
  return !words.empty() && is_identifier(words.back());
}

std::string as_word(const std::string& name) {
  return std::string(trimmed(as_words(name)));
}

// A sentence, an address or a time such as "2026-01-01T00:00:19Z" names nothing.
bool may_be_key(const Json& sample) {
  const std::string text = sample.is_string() ? sample.get<std::string>() : " ";
  const bool is_date = text.size() >= 10 && text[4] == '-' && text[7] == '-';
  return text.find(' ') == std::string::npos && !is_date && !has_address(sample);
}

class CandidateFinder {
 public:
  CandidateFinder(const Call& call, const Shape& shape, const Slot& slot, const Memory& memory)
      : call_(call), shape_(shape), slot_(slot), memory_(memory) {
    const auto form = call.forms.find(slot.path());
    if (form != call.forms.end()) form_ = form->second;
  }

  Candidates find(Rng rng) {
    add_linked();
    add_named();
    const Tries own = acceptance_.of(slot_.field, Acceptance::kLiteral);
    const bool tries_any = is_stuck_ && own.sent > 1 && may_be_id() && rng.chance(1, 2);
    add_sources(tries_any);
    if (found_.empty() && is_in_path_) {
      for (const std::string& one : collections_) add(key_of_collection(one), kRelated);
    }
    // Now and then the answers are ignored, so that calls also meet things that are gone.
    const bool is_blind = rng.chance(1, 8);
    std::int64_t best = 1;
    for (auto& [place, odds] : found_) {
      if (!is_blind) odds = corrected(value_at(place), odds);
      best = std::max(best, odds);
    }
    Candidates candidates;
    const std::int64_t bar = rng.between(1, best * best);
    for (const auto& [place, odds] : found_) {
      if (odds * odds >= bar) candidates.by_age[place.first].push_back(&value_at(place));
    }
    candidates.are_spared =
        (!is_blind && own.accepted > 0 && own.odds() > 3 * best) ||
        ((is_deletion(call_) || is_final(call_.name)) && are_few_left(candidates));
    return candidates;
  }

 private:
  using Position = std::pair<std::size_t, std::size_t>;  // the age, and the place in that exchange

  const KnownValue& value_at(const Position& place) const {
    return memory_.exchanges()[place.first].values[place.second];
  }

  // After such a write, as after one that closes an account, all writes refuse the thing.
  bool is_final(const std::string& write) const {
    constexpr std::int64_t kMinTries = 6;
    const Tries later = acceptance_.of(Acceptance::kAnyWrite, Acceptance::of_state(write));
    return later.sent >= kMinTries && 8 * later.accepted < later.sent;
  }

  // Other calls need these things, and so do those that depend on them.
  bool are_few_left(const Candidates& candidates) const {
    constexpr std::size_t kEnough = 3;
    std::set<std::string> things;
    for (const auto& [age, values] : candidates.by_age) {
      for (const KnownValue* const known : values) {
        const Memory::State state = memory_.state_of(known->thing);
        if (!known->thing.empty() && !state.is_deleted && state.misses == 0 &&
            state.last_write != call_.name)
          things.insert(known->thing);
      }
    }
    const bool is_above = is_in_path_ && !is_last_in_path();
    return !things.empty() && things.size() < kEnough && !is_above;
  }

  bool fits(const Json& value) const {
    if (!form_.empty()) return has_form(bare_text(value), form_);
    // A URL has no types.
    return (shape_.kind == Shape::Kind::text && is_in_path_) || can_hold(shape_, value);
  }

  // Returns whether there was a value that has not merely been made up.
  bool add(const std::string& key, std::int64_t guess) {
    bool has_real_one = false;
    for (std::size_t age = 0; guess > 0 && age < memory_.exchanges().size(); ++age) {
      const Exchange& exchange = memory_.exchanges()[age];
      for (auto [at, end] = exchange.by_key.equal_range(key); at != end; ++at) {
        const KnownValue& known = exchange.values[at->second];
        if (!fits(known.value)) continue;
        std::int64_t& odds = found_[{age, at->second}];
        odds = std::max(odds, known.is_made_up ? guess / 3 : guess);
        has_real_one |= !known.is_made_up && !memory_.state_of(known.thing).is_deleted;
      }
    }
    has_good_one_ |= has_real_one && guess >= kNamed;
    return has_real_one;
  }

  // Beside a good hint, a weak one counts only if that has led to nothing but refusals.
  std::int64_t weak(std::int64_t guess) const {
    if (!has_good_one_) return guess;
    return is_stuck_ ? guess / 5 : 0;
  }

  void add_linked() {
    for (const Link& link : call_.links) {
      if (link.argument != slot_.path()) continue;
      for (const std::string& field : memory_.fields()) {
        if (names_field(link.field, field)) add(key_of_field(field), kLinked);
      }
    }
  }

  void add_named() {
    const std::vector<std::string> keys = keys_of_argument(call_, slot_.parent, slot_.name);
    for (std::size_t i = 0; i < keys.size(); ++i) {
      const bool is_last_word = i > 0 && i + 1 == keys.size();
      const bool is_loose = is_identifier(keys[i]) || is_last_word;
      add(keys[i], weak(is_loose ? kLooselyNamed : kNamed));
    }
  }

  bool may_be_id() const {
    const bool is_plain = shape_.format.empty() || shape_.format.starts_with("uuid") ||
                          shape_.format.find("int") != std::string::npos;
    if (is_in_path_ || ends_like_id(slot_.name)) return shape_.format != "range";
    return shape_.kind == Shape::Kind::text && is_plain && shape_.values.empty();
  }

  // `/notes/{ref}` takes what `POST /notes` has returned, or a field of the schema that it returns.
  bool is_related(const Source& source) const {
    const auto type = call_.answer_types.find("");
    const bool is_top =
        slot_.parent.empty() && (is_in_path_ ? is_last_in_path() : is_id_argument());
    return std::ranges::count(collections_, source.collection) > 0 ||
           (is_top && type != call_.answer_types.end() && type->second == source.type);
  }
  // `source_account_id` takes the id of an Account.
  bool names_type(const std::string& type) const {
    const std::vector<std::string> words = words_in(type);
    return !words.empty() && slot_words_.ends_with(as_words(words.front() + "_id"));
  }
  bool is_id_argument() const { return call_.route.method.empty() && ends_like_id(slot_.name); }
  bool is_last_in_path() const { return call_.route.path.rfind('{') == place_in_path_; }

  void add_sources(bool tries_any) {
    const bool takes_ours = acceptance_.of(slot_.field, Acceptance::kLiteral).accepted > 0;
    std::vector<std::pair<const std::string*, std::int64_t>> hints;
    for (const auto& [name, source] : memory_.sources()) {
      const bool is_id = ends_like_id(source.name);
      if (!form_.empty()) {
        if (fits(source.sample)) add(key_of_source(name), kLinked);
      } else if (!takes_ours && acceptance_.of(slot_.field, name).accepted > 0) {
        add(key_of_source(name), kNamed);
      } else if (is_identifier(as_word(source.name)) && names_type(source.type)) {
        add(key_of_source(name), kNamed);
      } else if (!is_id && (!may_be_key(source.sample) || memory_.mostly_repeats(source.path))) {
        continue;
      } else if (is_related(source) && (is_id || !takes_ours)) {
        hints.emplace_back(&name, is_identifier(as_word(source.name)) ? kRelatedId : kRelated);
      } else if (tries_any) {
        hints.emplace_back(&name, is_id || source.is_accepted ? kAnyId : kAnything);
      }
    }
    for (const auto& [name, guess] : hints) add(key_of_source(*name), weak(guess));
  }

  std::int64_t corrected(const KnownValue& known, std::int64_t guess) const {
    if (known.source.empty())
      return std::min(guess, 2 * acceptance_.of(slot_.field, Acceptance::kLiteral).odds());
    const Memory::State state = memory_.state_of(known.thing);
    const Tries in_state = acceptance_.of(slot_.field, Acceptance::of_state(state.last_write));
    const bool is_gone = state.is_deleted || (!call_.is_read && !state.last_write.empty() &&
                                              is_final(state.last_write));
    const std::int64_t factor = std::min(in_state.odds(is_gone ? 100 : 500), 600L);
    return acceptance_.of(slot_.field, known.source).odds(guess) * factor / 500 /
           (1 + 2 * state.misses);
  }

  // Returns the fixed segments between this parameter and the one before it.
  std::vector<std::string> collections_in_path() const {
    std::vector<std::string> all;
    if (!is_in_path_) return all;
    std::string_view path = std::string_view(call_.route.path).substr(0, place_in_path_);
    path.remove_prefix(path.rfind('}') + 1);
    for (std::size_t end = 0; !path.empty(); path.remove_prefix(std::min(end + 1, path.size()))) {
      end = std::min(path.find('/'), path.size());
      if (end > 0) all.emplace_back(path.substr(0, end));
    }
    return all;
  }

  const Call& call_;
  const Shape& shape_;
  const Slot& slot_;
  const Memory& memory_;
  const Acceptance& acceptance_ = memory_.acceptance();
  const Tries of_call_ = acceptance_.of(call_.name + " ");
  const bool is_stuck_ = of_call_.accepted == 0 && of_call_.sent >= kRefusalsBeforeTrying;
  const std::size_t place_in_path_ = call_.route.path.find("{" + slot_.name + "}");
  const bool is_in_path_ = slot_.parent.empty() && place_in_path_ != std::string::npos;
  const std::vector<std::string> collections_ = collections_in_path();
  const std::string slot_words_ = as_words(slot_.name);
  std::string form_;
  std::map<Position, std::int64_t> found_;  // with their odds
  bool has_good_one_ = false;
};

Candidates declared_answers(const Shape& shape, const Memory& memory) {
  Candidates found;
  for (std::size_t age = 0; age < memory.exchanges().size(); ++age) {
    for (const KnownValue& known : memory.exchanges()[age].values) {
      if (!known.field.empty() && names_field(shape.format, known.field))
        found.by_age[age].push_back(&known);
    }
  }
  return found;
}

}  // namespace

Candidates candidates_for(const Call& call, const Shape& shape, const Slot& slot,
                          const Memory& memory, Rng rng) {
  if (shape.kind == Shape::Kind::answer) return declared_answers(shape, memory);
  if (shape.kind == Shape::Kind::constant && shape.values.size() < 2) return {};
  return CandidateFinder(call, shape, slot, memory).find(rng);
}

}  // namespace faultline::api
