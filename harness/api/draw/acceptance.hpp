// Acceptance: how often the service has accepted the calls of a run, by the choices that were made
// for their arguments. A refusal counts against the arguments that its text names, or else against
// all. So only a comparison between the choices for one argument means something.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <span>
#include <string>

#include "harness/json/json_value.hpp"

namespace faultline::api {

struct Tries {
  std::int64_t sent = 0;
  std::int64_t accepted = 0;

  // Returns the odds of a success in thousandths. The guess counts like two earlier calls.
  std::int64_t odds(std::int64_t guess = 500) const {
    return (1'000 * accepted + 2 * guess) / (sent + 2);
  }
};

// Returns the words of a text between blanks, in the form in which names_argument() takes them.
std::string as_words(std::string_view text);
// Returns whether a refusal such as "Pet not found" or "pet_id is required" names this argument.
bool names_argument(const std::string& refusal, const std::string& name);

class Acceptance {
 public:
  // The names of the choices. Any other is the source of a value, such as "add /id".
  static constexpr const char* kPresent = "present";
  static constexpr const char* kLiteral = "literal";
  static std::string of_value(const Json& literal);
  static std::string of_state(const std::string& last_write) { return "after " + last_write; }

  static constexpr const char* kAnyWrite = "*";  // a field that stands for all arguments of writes

  // `field` is an argument such as "put /body/size", or "put " for the call as a whole.
  void count(const std::string& field, const std::string& choice, bool is_accepted);
  Tries of(const std::string& field, const std::string& choice = kPresent) const;

  void see_refusal(const std::string& call, std::string words);

  // Returns a weight from 1 to 256 for a value, which falls as long as the value is only refused.
  static std::uint32_t weight_of(const Tries& tries);
  // Returns the tries of these values together.
  Tries of_values(const std::string& field, std::span<const Json> literals) const;
  // Returns in how many of eight calls an optional field should be sent. That is `usual` unless its
  // presence makes a clear difference.
  std::uint32_t eighths_for(const std::string& field, const std::string& above,
                            std::uint32_t usual) const;

 private:
  std::map<std::string, std::map<std::string, Tries>> tries_;
  std::map<std::string, std::deque<std::string>> refusals_;  // the latest few of each call
};

}  // namespace faultline::api
