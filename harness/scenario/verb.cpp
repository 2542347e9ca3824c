#include "harness/scenario/verb.hpp"

#include <utility>
#include <vector>

#include "harness/scenario/language.hpp"

namespace faultline::scenario {
namespace {

// These are in the order of Verb::Known.
const std::vector<std::string>& known_words() {
  static const std::vector<std::string> kWords = words_of(
      "add-member allow await beside call cas compare connect cut demote drop elect expect "
      "fault hand-over heal hold isolate kill lag load maintain name nemesis one-of packet "
      "partition read recover release remove-member repeat restart sleep stand start steps "
      "stop strike trap wait write writes");
  return kWords;
}

}  // namespace

Verb::Verb(Known known) : known_(known), word_(known_words().at(known)) {}

Verb::Verb(std::string word)
    : known_(static_cast<Known>(std::ranges::find(known_words(), word) - known_words().begin())),
      word_(std::move(word)) {}

}  // namespace faultline::scenario
