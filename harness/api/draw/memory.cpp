#include "harness/api/draw/memory.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "harness/api/names.hpp"

namespace faultline::api {
namespace {

constexpr std::size_t kMaxExchanges = 100;
constexpr std::size_t kMaxKnownValues = 200;  // of one exchange
constexpr std::size_t kMaxKnownText = 2'000;
constexpr std::size_t kMaxSources = 2'000;

// Returns the words that may say what a field belongs to: those of the field above it, of the part
// of the path before it, or else of the call.
std::vector<std::string> owners_of(const Call& call, const std::string& parent,
                                   const std::string& name) {
  if (!parent.empty() && parent != "body") return words_in(parent);
  const std::string& path = call.route.path;
  const std::size_t place = path.find("/{" + name + "}");
  if (place != std::string::npos && place > 0)
    return words_in(path.substr(0, place).substr(path.rfind('/', place - 1)));
  return words_in(call.name + " " + path.substr(path.rfind('/') + 1));
}

std::string joined_words(const std::string& name) {
  return fmt::format("{}", fmt::join(words_in(name), ""));
}

// Returns "notes" for "/notes/{id}", and the name of the method for gRPC.
std::string collection_of(const Call& call) {
  std::string_view path = call.route.path;
  path = path.substr(0, path.find('?'));
  while (path.ends_with('/') || path.ends_with('}')) path = path.substr(0, path.rfind('/'));
  return std::string(path.substr(path.rfind('/') + 1));
}

// Equal numbers may mean different things, also if they are written as texts.
bool is_distinctive(const std::string& text) {
  return text.find_first_not_of("-0123456789") != std::string::npos || text.size() > 6;
}

// Collects the path of the value and of all its parts.
void collect_fields(const Json& json, const std::string& path, std::set<std::string>& paths) {
  if (json.is_null()) return;
  paths.insert(path);
  if (!json.is_structured()) return;
  for (const auto& [key, part] : json.items())
    collect_fields(part, path + (json.is_array() ? "/*" : pointer_step(key)), paths);
}

}  // namespace

bool is_deletion(const Call& call) {
  const auto deletes = [](const std::string& word) { return word == "delete" || word == "remove"; };
  return std::ranges::any_of(words_in(call.route.method + " " + call.name), deletes);
}

bool is_identifier(const std::string& word) {
  return word == "id" || word == "name" || word == "uuid" || word.empty();
}

std::vector<std::string> keys_of_argument(const Call& call, const std::string& parent,
                                          const std::string& name) {
  const std::vector<std::string> words = words_in(name);
  const std::string whole = joined_words(name);
  std::vector<std::string> keys;
  if (is_identifier(whole)) {
    const std::vector<std::string> owners = owners_of(call, parent, name);
    for (const std::string& owner : owners) keys.push_back(owner + whole);
    // The argument "lease" takes the id of a lease.
    keys.insert(keys.end(), owners.begin(), owners.end());
  }
  keys.push_back(whole);
  if (words.size() > 1) keys.push_back(words.back());
  return keys;
}

bool repeats_parameter(const Call& call, const std::string& parent, const std::string& name,
                       const std::string& parameter) {
  const std::string wanted = joined_words(parameter);
  const std::string whole = joined_words(name);
  if (!is_identifier(whole)) return whole == wanted;
  if (whole == wanted) return call.route.path.ends_with("{" + parameter + "}");
  return std::ranges::any_of(owners_of(call, parent, name),
                             [&](const std::string& owner) { return owner + whole == wanted; });
}

class Memory::ExchangeBuilder {
 public:
  ExchangeBuilder(Memory& memory, const Call& call, const CallOp& done, const Json& drawn)
      : memory_(memory), call_(call), done_(done), drawn_(drawn) {}

  Exchange build() && {
    for_each_leaf(done_.arguments, std::bind_front(&ExchangeBuilder::add_argument, this));
    for_each_leaf(done_.headers, [this](Leaf leaf, const Json& value) {
      leaf.pointer.insert(0, kHeaderStep);
      leaf.path.insert(0, kHeaderStep);
      add_answer(leaf, value);
    });
    for_each_leaf(done_.answer, std::bind_front(&ExchangeBuilder::add_answer, this));
    return std::move(exchange_);
  }

 private:
  bool is_worth_keeping(const Json& value) const {
    const std::size_t size = bare_text(value).size();
    return !value.is_boolean() && size > 0 && size <= kMaxKnownText &&
           exchange_.values.size() < kMaxKnownValues;
  }

  void add_argument(const Leaf& leaf, const Json& value) {
    if (!is_worth_keeping(value)) return;
    const std::string text = bare_text(value);
    const Json::json_pointer pointer(leaf.pointer);
    const Origin* const passed =
        drawn_.contains(pointer) ? memory_.origin_of(drawn_.at(pointer)) : nullptr;
    Origin origin = passed != nullptr ? *passed : Origin();
    if (is_distinctive(text)) origin = memory_.origins_.emplace(text, origin).first->second;
    KnownValue known{value, origin.reference, origin.source, origin.thing};
    std::set<std::string> keys = keys_of(leaf, "");
    if (origin.source.empty()) {
      known.is_made_up = call_.is_read || is_deletion_;
      if (!known.is_made_up && value.is_string()) keys.insert(key_of_collection(collection_));
    } else if (!call_.is_read) {
      // A deletion of /lists/1/items/2 removes only the item.
      const bool is_above = call_.route.path.find("{" + leaf.name + "}/") != std::string::npos &&
                            call_.route.path.ends_with('}');
      State& state = memory_.states_[origin.thing];
      if (!state.is_deleted && !is_above) state = {call_.name, is_deletion_};
    }
    if (passed != nullptr) passed_.emplace(text + " " + origin.thing);
    add(std::move(known), call_.name + " ?" + leaf.path, std::move(keys));
  }

  void add_answer(const Leaf& leaf, const Json& value) {
    if (!is_worth_keeping(value)) return;
    const std::string text = bare_text(value);
    const std::string field = call_.name + " " + leaf.path;
    const auto type = call_.answer_types.find(leaf.path.substr(0, leaf.path.rfind('/')));
    const std::string type_name = type == call_.answer_types.end() ? "" : type->second;
    Origin origin;
    if (!done_.label.empty())
      origin = {reference_to(done_.label, leaf.pointer), field, thing_of(leaf, type_name, text)};
    if (is_distinctive(text)) {
      const auto [first, is_new] = memory_.origins_.emplace(text, origin);
      origin = first->second;
      if (!call_.is_read && !passed_.contains(text + " " + origin.thing))
        memory_.novelty_[leaf.path] += is_new ? 1 : -1;
    }
    if (!origin.source.empty()) {
      memory_.references_.emplace(origin.reference, origin);
      note_source(origin.source, leaf, type_name, value);
      const auto state = memory_.states_.find(origin.thing);
      if (state != memory_.states_.end()) state->second.misses = 0;
      // A database may give the number of a deleted row to a new one.
      if (!call_.is_read && !is_deletion_ && !passed_.contains(text + " " + origin.thing) &&
          memory_.state_of(origin.thing).is_deleted && !is_distinctive(text))
        memory_.states_.erase(origin.thing);
    }
    // Protocol Buffers show a field that is not set as zero, so that names nothing.
    if (value == 0) return exchange_.values.push_back({value, origin.reference, "", "", field});
    add({value, origin.reference, origin.source, origin.thing, field}, field,
        keys_of(leaf, type_name));
  }

  // The `id` of a Task and a `task_id` are the same thing if they are equal.
  std::string thing_of(const Leaf& leaf, const std::string& type, const std::string& text) const {
    if (is_distinctive(text)) return text;
    const std::string name = joined_words(leaf.name);
    const std::vector<std::string> owner = words_in(!type.empty()         ? type
                                                    : leaf.parent.empty() ? collection_
                                                                          : leaf.parent);
    return (is_identifier(name) && !owner.empty() ? owner.front() : "") + name + " " + text;
  }

  void note_source(const std::string& name, const Leaf& leaf, const std::string& type,
                   const Json& value) {
    if (memory_.sources_.size() == kMaxSources) return;
    const bool is_location = leaf.path.starts_with(std::string(kHeaderStep) + "/location/");
    memory_.sources_.try_emplace(
        name, Source{leaf.name, type, is_location ? leaf.parent : collection_, value, leaf.path});
  }

  // A schema says better what an `id` belongs to than the name of the call does.
  std::set<std::string> keys_of(const Leaf& leaf, const std::string& type) const {
    std::vector<std::string> owners{leaf.parent};
    // The field above may be a mere envelope, such as "result".
    if (leaf.path.find('*') == std::string::npos) owners.emplace_back();
    if (!type.empty()) owners = {type + " " + (leaf.parent.empty() ? collection_ : leaf.parent)};
    std::set<std::string> keys;
    for (const std::string& owner : owners) {
      for (std::string& key : keys_of_argument(call_, owner, leaf.name))
        keys.insert(std::move(key));
    }
    return keys;
  }

  void add(KnownValue known, const std::string& field, std::set<std::string> keys) {
    if (memory_.fields_.size() < kMaxSources) memory_.fields_.insert(field);
    keys.insert(key_of_field(field));
    if (!known.source.empty()) keys.insert(key_of_source(known.source));
    for (const std::string& key : keys) exchange_.by_key.emplace(key, exchange_.values.size());
    exchange_.values.push_back(std::move(known));
  }

  Memory& memory_;
  const Call& call_;
  const CallOp& done_;
  const Json& drawn_;
  const std::string collection_ = collection_of(call_);
  const bool is_deletion_ = is_deletion(call_);
  std::set<std::string> passed_;  // the things among the arguments
  Exchange exchange_;
};

void Memory::add(const Call& call, const CallOp& done, const Json& drawn) {
  exchanges_.push_front(ExchangeBuilder(*this, call, done, drawn).build());
  if (exchanges_.size() > kMaxExchanges) exchanges_.pop_back();
}

const Memory::Origin* Memory::origin_of(const Json& drawn) const {
  const auto found = drawn.is_string() ? references_.find(drawn) : references_.end();
  return found == references_.end() ? nullptr : &found->second;
}

void Memory::see_outcome(const Call& call, const CallOp& done, const Json& drawn,
                         bool is_accepted) {
  std::set<std::string> fields;
  collect_fields(drawn, call.name + " ", fields);
  for (const std::string& field : fields)
    acceptance_.count(field, Acceptance::kPresent, is_accepted);
  const std::string refusal = is_accepted ? "" : as_words(bare_text(done.answer));
  if (!is_accepted) acceptance_.see_refusal(call.name, refusal);
  // A status that says what is missing is about the things in the call, and not about their data.
  const bool is_missing = done.status == "404" || done.status == "NOT_FOUND";
  const auto is_suspect = [&](const Leaf& leaf, const Json& value) {
    return names_argument(refusal, leaf.name) ||
           (is_missing && (leaf.parent.empty() || origin_of(value) != nullptr));
  };
  bool is_any_named = false;
  bool is_any_suspect = false;
  for_each_leaf(drawn, [&](const Leaf& leaf, const Json& value) {
    is_any_named |= names_argument(refusal, leaf.name);
    is_any_suspect |= is_suspect(leaf, value);
  });
  for_each_leaf(drawn, [&](const Leaf& leaf, const Json& value) {
    if (is_any_named ? names_argument(refusal, leaf.name)
                     : !is_any_suspect || is_suspect(leaf, value))
      count_choice(call, leaf.path, value, is_accepted, is_missing);
  });
}

void Memory::count_choice(const Call& call, const std::string& path, const Json& value,
                          bool is_accepted, bool is_missing) {
  const std::string field = call.name + " " + path;
  const Origin* const origin = origin_of(value);
  if (origin == nullptr) {
    acceptance_.count(field, Acceptance::kLiteral, is_accepted);
    return acceptance_.count(field, Acceptance::of_value(value), is_accepted);
  }
  State& state = states_[origin->thing];
  const bool is_right_kind = acceptance_.of(field, origin->source).accepted > 0;
  // A thing may have gone together with another one.
  if (is_missing && is_right_kind && !state.is_deleted) {
    ++state.misses;
    return;
  }
  acceptance_.count(field, Acceptance::of_state(state.last_write), is_accepted);
  if (!call.is_read && (is_right_kind || is_accepted))
    acceptance_.count(Acceptance::kAnyWrite, Acceptance::of_state(state.last_write), is_accepted);
  if (is_accepted || !state.is_deleted) acceptance_.count(field, origin->source, is_accepted);
  const auto source = sources_.find(origin->source);
  if (is_accepted && source != sources_.end()) source->second.is_accepted = true;
}

bool Memory::mostly_repeats(const std::string& path) const {
  const auto found = novelty_.find(path);
  return found != novelty_.end() && found->second <= 0;
}

Memory::State Memory::state_of(const std::string& thing) const {
  const auto found = states_.find(thing);
  return found == states_.end() ? State() : found->second;
}

bool Memory::is_data_key(const std::string& key) const {
  const auto digits = std::ranges::count_if(key, [](char c) { return c >= '0' && c <= '9'; });
  return origins_.contains(key) || digits > 3 || digits == std::ssize(key) ||
         key.find_first_of("~./") != std::string::npos;
}

}  // namespace faultline::api
