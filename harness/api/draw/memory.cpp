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

}  // namespace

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

void Memory::add(const Call& call, const CallOp& done) {
  Exchange exchange;
  const auto note = [&](bool is_answer, const Leaf& leaf, const Json& value) {
    const std::string text = bare_text(value);
    if (value.is_boolean() || text.empty() || text.size() > kMaxKnownText ||
        exchange.values.size() == kMaxKnownValues)
      return;
    KnownValue known{value, "", is_answer ? call.name + " " + leaf.path : ""};
    if (is_answer && !done.label.empty()) known.reference = reference_to(done.label, leaf.pointer);
    // Equal numbers may mean different things, also if they are written as texts.
    if (text.find_first_not_of("-0123456789") != std::string::npos || text.size() > 6)
      known.reference = origins_.emplace(text, known.reference).first->second;
    std::set<std::string> keys;
    // The field above may be a mere envelope, such as "result".
    for (const std::string& parent : {leaf.parent, std::string()}) {
      for (std::string& key : keys_of_argument(call, parent, leaf.name))
        keys.insert(std::move(key));
      if (leaf.path.find('*') != std::string::npos) break;
    }
    for (const std::string& key : keys) exchange.by_key.emplace(key, exchange.values.size());
    exchange.values.push_back(std::move(known));
  };
  for_each_leaf(done.arguments, std::bind_front(note, false));
  for_each_leaf(done.answer, std::bind_front(note, true));
  exchanges_.push_front(std::move(exchange));
  if (exchanges_.size() > kMaxExchanges) exchanges_.pop_back();
}

bool Memory::is_data_key(const std::string& key) const {
  const auto digits = std::ranges::count_if(key, [](char c) { return c >= '0' && c <= '9'; });
  return origins_.contains(key) || digits > 3 || digits == std::ssize(key) ||
         key.find_first_of("~./") != std::string::npos;
}

}  // namespace faultline::api
